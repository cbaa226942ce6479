package remote

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"
)

// PasswordVariable is the environment variable from which redis-cli takes its password, and so does a Target.
const PasswordVariable = "REDISCLI_AUTH"

// Target is a plain server that a URL names. Neither its text nor its errors contain the password.
type Target struct {
	Plain
	password string
	database int
}

var errURL = errors.New("expected redis://HOST:PORT, or rediss:// for TLS, optionally with USER:PASSWORD@ before the host and /DATABASE after it")

var hostForm = regexp.MustCompile(`^[A-Za-z0-9_.:%-]+$`)

// ParseTarget reads a URL as redis-cli does. files has the settings that a URL lacks: PasswordFile, CA, Cert and Key.
func ParseTarget(text string, files Plain) (t Target, err error) {
	t.Plain = files
	scheme, rest, hasScheme := strings.Cut(strings.TrimSpace(text), "://")
	if !hasScheme {
		scheme, rest = "redis", scheme
	}
	switch strings.ToLower(scheme) {
	case "redis", "valkey":
	case "rediss", "valkeys":
		t.TLS = true
	default:
		return t, errURL
	}
	if at := strings.LastIndexByte(rest, '@'); at >= 0 { // a password may contain any character
		t.readLogin(rest[:at])
		rest = rest[at+1:]
	}
	if strings.ContainsAny(rest, "?#") {
		return t, errors.New("the URL has options after ? or #: remove them. For TLS, use rediss:// and --redis-ca")
	}
	if err := t.readAddress(rest); err != nil {
		return t, err
	}
	return t, t.findPassword()
}

// readLogin reads USER:PASSWORD. A single word is the password.
func (t *Target) readLogin(login string) {
	unescaped := func(text string) string {
		plain, _ := url.PathUnescape(text) // a stray % stands for itself
		return cmp.Or(plain, text)
	}
	user, password, hasBoth := strings.Cut(login, ":")
	if !hasBoth {
		user, password = "", user
	}
	t.User, t.password = unescaped(user), unescaped(password)
}

func (t *Target) readAddress(text string) (err error) {
	address, database, _ := strings.Cut(text, "/")
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		host, port = strings.Trim(address, "[]"), "6379"
	}
	t.Server = net.JoinHostPort(host, port)
	isName := !strings.Contains(host, ":") || net.ParseIP(host) != nil
	if !hostForm.MatchString(host) || !isName || CheckAddress(t.Server) != nil {
		return errURL
	}
	if t.database, err = strconv.Atoi(cmp.Or(database, "0")); err != nil || t.database < 0 {
		return errURL
	}
	return nil
}

func (t *Target) findPassword() error {
	if t.password == "" && t.PasswordFile == "" && os.Getenv(PasswordVariable) != "" {
		t.PasswordEnv = PasswordVariable
	}
	switch {
	case t.password != "" && t.PasswordFile != "":
		return errors.New("the URL has a password, and so has --password-file. For a user alone, write USER:@HOST")
	case t.User != "" && t.password+t.PasswordFile+t.PasswordEnv == "":
		return fmt.Errorf("the user %q needs a password: set %s, or use --password-file", t.User, PasswordVariable)
	case !t.TLS && t.CA+t.Cert+t.Key != "":
		return errors.New("--redis-ca, --redis-cert and --redis-key need a URL with rediss://")
	case (t.Cert == "") != (t.Key == ""):
		return errors.New("use --redis-cert and --redis-key together")
	}
	return nil
}

// String returns the URL without its password.
func (t Target) String() string {
	u := url.URL{Scheme: "redis", Host: t.Server}
	if t.TLS {
		u.Scheme = "rediss"
	}
	if t.User != "" {
		u.User = url.UserPassword(t.User, "")
	}
	if t.database > 0 {
		u.Path = fmt.Sprint("/", t.database)
	}
	return u.String()
}

func (t Target) dialer() (*dialer, error) {
	password, err := t.secret()
	if err != nil {
		return nil, err
	}
	d, err := t.dialerWith(cmp.Or(t.password, password))
	if t.database > 0 {
		d.greeting = append(d.greeting, []string{"SELECT", strconv.Itoa(t.database)})
	}
	return d, err
}

// forget also removes a password that the URL has replaced, because child processes would inherit it.
func (Target) forget() { Plain{PasswordEnv: PasswordVariable}.forget() }
