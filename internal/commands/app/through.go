package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/commands/app/relay"
	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/redact"
)

// service is a TCP service other than Redis and PostgreSQL, behind a relay.
type service struct {
	*relay.Relay
	name string
	url  url.URL // as the user gave it; without a scheme for host:port
}

var (
	variableName = lazy.Compile(`^[A-Za-z_][A-Za-z0-9_]*$`)
	usualPorts   = map[string]string{"http": "80", "https": "443", "mysql": "3306", "mariadb": "3306"}
)

// readService reads NAME=ADDRESS. addr is host:port.
func readService(text string) (s service, addr string, err error) {
	name, place, _ := strings.Cut(text, "=")
	if !variableName.MatchString(name) || place == "" {
		return s, "", input.BadFlag("through", errors.New("use NAME=host:port or NAME=URL. NAME is the variable in which the command gets the address"))
	}
	if !strings.Contains(place, "://") {
		place = "//" + place
	}
	u, err := url.Parse(place)
	if err != nil {
		return s, "", input.BadValue("through", "%s: cannot read the address: %w", name, errors.Unwrap(err)) // err itself contains the password
	}
	port := cmp.Or(u.Port(), usualPorts[u.Scheme])
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 || u.Hostname() == "" {
		return s, "", input.BadValue("through", "%s: %q needs a host, and a port between 1 and 65535", name, u.Host)
	}
	return service{name: name, url: *u}, net.JoinHostPort(u.Hostname(), port), nil
}

// CheckThrough returns an *input.FlagError for the first value of Through that is wrong.
func (s *Servers) CheckThrough() error {
	for _, text := range s.Through {
		if _, _, err := readService(text); err != nil {
			return err
		}
	}
	return nil
}

func (lab *Lab) openRelays(ctx context.Context, through []string) error {
	host := "127.0.0.1"
	if len(lab.servers.Listen) > 0 { // a container reaches all servers at one host
		if chosen, _, err := net.SplitHostPort(lab.servers.Listen[0]); err == nil {
			host = chosen
		}
	}
	for _, text := range through {
		s, addr, err := readService(text)
		if err != nil {
			return settingError("%w", err)
		}
		if slices.ContainsFunc(lab.relays, func(other service) bool { return other.name == s.name }) {
			return settingError("--through %s: this name is given twice", s.name)
		}
		s.Relay, err = relay.Open(ctx, host, addr, s.url.Scheme == "https", func(client net.Addr) relay.Hook {
			t := lab.current.Load()
			return t.relayed(s.name, t.newSender(client))
		})
		if err != nil {
			return err
		}
		lab.relays = append(lab.relays, s)
	}
	return nil
}

// environment returns the variables that lead a client to the relay.
func (s service) environment() []string {
	u := s.url
	u.Host = s.Addr()
	if u.Scheme == "https" {
		u.Scheme = "http"
	}
	return []string{s.name + "=" + strings.TrimPrefix(u.String(), "//"), s.name + "_HOST=" + u.Hostname(), s.name + "_PORT=" + u.Port()}
}

// readable matches the start of an SQL statement, up to its first string. Other bytes of a message
// are not shown, because they may be a password.
var readable = lazy.Compile(`(?is)^.{0,8}?((?:(?:SELECT|INSERT|UPDATE|DELETE|REPLACE|CALL)\s|COMMIT)[ !#-&(-~]{0,100})`)

// unreadable begins the text of all other messages.
const unreadable = "a message to "

var apiVersion = lazy.Compile(`^v\d\d?(\.\d+)?((alpha|beta)\d*)?$`)

// pathPattern replaces the numbers and ids in the path of a request, but keeps the version of the API.
func pathPattern(path string) string {
	parts := strings.Split(path, "/")
	for i, part := range parts {
		if !apiVersion.MatchString(part) {
			parts[i] = withoutRandomWords(part)
		}
	}
	return strings.Join(parts, "/")
}

// relayed returns the hook for one connection to a service.
func (o *observer) relayed(name string, from *sender) relay.Hook {
	return func(ctx context.Context, request *relay.Request, start []byte) relay.Done {
		o.seen.Add(1)
		w := &Write{Text: unreadable + name, service: name, from: from, opaque: request == nil}
		if request != nil {
			w.Text, w.Values = request.Method+" "+pathPattern(request.URL.Path), valuesOf(request.URL.RequestURI())
			w.tables = []string{request.Method + " " + request.URL.Path}
			w.words = []string{request.URL.RequestURI(), fmt.Sprint(request.Header), string(request.Body)}
		} else if m := readable.FindSubmatch(start); m != nil {
			w.Text, w.Values = name+": "+keyPattern(string(m[1])), valuesOf(string(m[1]))
		}
		redact.Sent(append([]string{w.Text}, w.words...)...)
		step := w.step()
		if request == nil || request.Changes() {
			o.write(ctx, w)
		} else {
			step = verdict.Step{Text: w.Text, Class: name + " " + request.Method, Tables: []string{"PUT " + request.URL.Path}, Reads: true}
			o.user.beforeStep(ctx, step)
		}
		o.mu.Lock()
		defer o.mu.Unlock()
		replied := o.request()
		record := func(hasReply bool) (beforeBreak func()) {
			o.mu.Lock()
			defer o.mu.Unlock()
			replied()
			w.Unknown = request != nil && request.Unclear()
			if request == nil || request.Accepted() {
				o.accept(w.Sent, w)
			}
			if request != nil && o.job {
				o.requests = append(o.requests, *request)
			}
			if !hasReply { // a client's farewell has none that could be lost
				return nil
			}
			return o.user.executed(step, from)
		}
		return func(hasReply bool) bool {
			beforeBreak := record(hasReply)
			if beforeBreak != nil {
				beforeBreak()
			}
			return beforeBreak != nil
		}
	}
}
