package lockspec

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/protocol/redisconf"
	"lockchaos/internal/text/nearest"
)

// The names of settings. Any other name is a setting of Redis, or an option of the client.
const (
	Nodes    = "nodes"
	Replicas = "replicas"
	Kind     = "kind"
	Watchdog = "watchdog"

	Hardened     = "hardened"
	Persistence  = "persistence"
	RestartDelay = "restart_delay"
	MinReplicas  = "min_replicas"
	DownAfter    = "down_after"
	PauseWrites  = "pause_writes"
	Gap          = "gap"
	Lag          = "lag"
	NoWait       = "no_wait"

	Stock  = "stock"
	Config = "config"
	Master = "master"
)

// Managed is the value of nodes for a primary and a replica behind one address.
const Managed = "managed"

var onManaged = Set(Nodes, Managed)

// Setting is one NAME=VALUE after a colon, or a word such as hardened.
type Setting struct {
	Name, Value string
	lacksEquals bool
}

// Set returns the setting NAME=VALUE.
func Set(name string, value any) Setting { return Setting{Name: name, Value: fmt.Sprint(value)} }

// A colon in a setting must not begin another setting.
var (
	escape   = strings.NewReplacer("%25", "%2525", "%3A", "%253A", ":", "%3A").Replace
	unescape = strings.NewReplacer("%25", "%", "%3A", ":").Replace
)

func parseSetting(text string) Setting {
	name, value, hasEquals := strings.Cut(text, "=")
	return Setting{unescape(name), unescape(value), !hasEquals}
}

func (s Setting) String() string {
	if s.lacksEquals {
		return escape(s.Name)
	}
	return escape(s.Name) + "=" + escape(s.Value)
}

// Bool reads the value of a switch.
func (s Setting) Bool() (bool, error) {
	on, err := strconv.ParseBool(s.Value)
	if err != nil {
		return false, errors.New("expected true or false")
	}
	return on, nil
}

// Typed returns a number as a float64, a switch as a bool, and a time or a word as a string.
func (s Setting) Typed() (value any) {
	if json.Unmarshal([]byte(s.Value), &value) != nil || value == nil {
		return s.Value
	}
	return value
}

// key returns the name, with today's name for an old one of Redis.
func (s Setting) key() string { return cmp.Or(redisconf.Name(s.Name), s.Name) }

func (s Setting) isWord() bool { return s.Name == Hardened || s.Name == Stock }

// DescribesRedis reports whether a setting makes the servers start from the defaults of Redis.
func (s Setting) DescribesRedis() bool {
	return s.Name == Stock || s.Name == Config || s.Name == Master || redisconf.Name(s.Name) != ""
}

// ChangesServers reports whether a setting configures the servers. Their number is no such setting.
func (s Setting) ChangesServers() bool {
	own := []string{Hardened, Persistence, RestartDelay, MinReplicas, DownAfter, PauseWrites, Gap, Lag, NoWait}
	return slices.Contains(own, s.Name) || s.DescribesRedis()
}

// isOfServers reports whether neither a library nor an adapter gets the setting.
func (s Setting) isOfServers() bool {
	return s.ChangesServers() || s.Name == Replicas || s == onManaged
}

var ownNames = map[string]string{
	redisconf.AppendOnly: Persistence, redisconf.AppendFsync: Persistence, redisconf.NoSyncOnRewrite: Persistence,
	redisconf.MinReplicas: MinReplicas, redisconf.DownAfter: DownAfter, redisconf.Replicas: Replicas,
}

// OwnName returns our setting that stands for a setting of Redis, or "".
func OwnName(ofRedis string) string { return ownNames[ofRedis] }

// Settings are in the order of the text.
type Settings []Setting

// ParseSettings reads texts that each have one setting, or several with colons between them.
func ParseSettings(texts ...string) (all Settings) {
	for _, text := range texts {
		for part := range strings.SplitSeq(text, ":") {
			all = append(all, parseSetting(part))
		}
	}
	return all
}

// Strings returns the text of each setting.
func (all Settings) Strings() (texts []string) {
	for _, s := range all {
		texts = append(texts, s.String())
	}
	return texts
}

func (all Settings) String() string { return strings.Join(all.Strings(), ":") }

// Has reports whether a setting is given, also under a name of Redis.
func (all Settings) Has(name string) bool {
	return slices.ContainsFunc(all, func(s Setting) bool { return s.key() == name || ownNames[s.key()] == name })
}

// Values returns each value that is given for exactly this name.
func (all Settings) Values(name string) (values []string) {
	for _, s := range all {
		if s.key() == name {
			values = append(values, s.Value)
		}
	}
	return values
}

// Value returns the value of a setting, or "".
func (all Settings) Value(name string) string { return cmp.Or(all.Values(name)...) }

// With adds settings at the end, and removes those that set the same.
func (all Settings) With(more ...Setting) Settings {
	all = slices.Clone(all)
	for _, s := range more {
		all = slices.DeleteFunc(all, func(old Setting) bool { return old.key() == s.key() || old.key() == ownNames[s.key()] })
		all = append(all, s)
	}
	return all
}

// Split separates the settings of the servers from the options that a library or a built-in client gets.
func (all Settings) Split() (servers, options Settings) {
	for _, s := range all {
		if s.isOfServers() {
			servers = append(servers, s)
		} else {
			options = append(options, s)
		}
	}
	return servers, options
}

// CheckNames refuses a setting that is not known, and then calls Check.
func (all Settings) CheckNames(known []string) error {
	for _, s := range all {
		if !slices.Contains(known, s.key()) {
			return fmt.Errorf("unknown setting %q%s", s.key(), nearest.Instead(s.key(), known))
		}
	}
	return all.Check()
}

// Check refuses a setting that lacks its value, or that is given twice.
func (all Settings) Check() error {
	for i, s := range all {
		switch name, earlier := s.key(), all[:i]; {
		case s.isWord() && s.Value != "":
			return fmt.Errorf("%s: expected no value", s)
		case !s.isWord() && s.Value == "" && name != redisconf.Save:
			return fmt.Errorf("%s: expected NAME=VALUE", s)
		case name != Config && earlier.Has(name), earlier.Values(ownNames[name]) != nil:
			return fmt.Errorf("%s is given twice", name)
		}
	}
	return nil
}
