package app

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/protocol/rediscmd"
	"lockchaos/internal/text/redact"
)

// command is one command of a Redis client.
type command struct {
	rediscmd.Command
	words   []string
	script  string // the script or function that it runs
	guarded bool   // the command is in a transaction after WATCH
	// onHeldLock means that a script names the holder of one of its keys. Other keys that it sets are
	// then no locks, such as the mark with which Redisson confirms a release.
	onHeldLock bool
	from       *sender
	front      *redisFront
	db         int
	sent       time.Time
}

// commands are the commands that have keys or write, by their names in upper and in lower case.
type commands map[string]*keySpec

// keySpec says which words of a command are keys. A command that writes has only the keys that it changes.
type keySpec struct {
	keys        rediscmd.Places
	read        bool     // the command changes nothing
	fetches     bool     // the command returns the value of its first key
	keyless     *keySpec // replaces this one if the command names none of the keys, as SORT without STORE
	subcommands commands // replace this one
}

// newCommands converts the reply to the Redis command COMMAND.
func newCommands(reply []any) commands {
	all := commands{}
	for _, info := range rediscmd.Infos(reply) {
		action := rediscmd.Named(info.Name).Action
		s := &keySpec{keys: info.Keys, read: !info.Writes && action != rediscmd.Script, fetches: slices.Contains([]string{"GET", "MGET", "HGET"}, info.Name)}
		if info.Sources != nil {
			s.keyless = &keySpec{keys: info.Sources, read: true}
		}
		switch name, subcommand, nested := strings.Cut(info.Name, "|"); {
		case s.read && s.keys == nil, action == rediscmd.Flush:
		case nested:
			all.add(name, cmp.Or(all[name], &keySpec{subcommands: commands{}}))
			if parent := all[name]; parent.subcommands != nil {
				parent.subcommands.add(subcommand, s)
			}
		default:
			all.add(name, s)
		}
	}
	return all
}

func (all commands) add(name string, s *keySpec) { all[name], all[strings.ToLower(name)] = s, s }

// find returns nil for a command that has no keys and does not write, and for a flush.
func (all commands) find(words [][]byte) *keySpec {
	if len(words) == 0 {
		return nil
	}
	s := all[string(words[0])]
	if s == nil {
		s = all[strings.ToUpper(string(words[0]))]
	}
	switch {
	case s == nil:
	case s.subcommands != nil:
		return s.subcommands.find(words[1:])
	case s.keyless != nil && s.keys.In(words) == nil:
		return s.keyless
	}
	return s
}

// parse reads a command. A script may have no keys.
func (s *keySpec) parse(raw [][]byte) *command {
	c := &command{words: make([]string, len(raw))}
	for i, w := range raw {
		c.words[i] = string(w)
	}
	redact.Sent(c.words...)
	c.Command = rediscmd.Parse(c.words)
	if c.Action == rediscmd.Script && !c.Unclear {
		c.script = strings.ToLower(c.words[1])
		if c.Name == "EVAL" {
			c.script = rediscmd.Digest(raw[1])
		}
	}
	if len(c.Keys) == 0 {
		c.Keys = s.keys.In(raw)
	}
	return c
}

// keyName returns the name under which a key is recorded. It includes the number of a database other
// than 0, and the field of a lock in a hash.
func keyName(db int, key, field string) string {
	if field != "" {
		key += "#" + field
	}
	if db == 0 {
		return key
	}
	return "db" + strconv.Itoa(db) + ":" + key
}

// form is the same for all commands that one line of a lock library sends.
func (c *command) form() string {
	return cmp.Or(c.script, c.Name+string(c.If)+string(c.Expiry.Unit))
}

// arguments returns the words that may name an owner.
func (c *command) arguments() []string {
	if c.script != "" {
		return c.words[3:]
	}
	return append(slices.Clip(c.Values), c.Fields...)
}

// tokenLength is the length from which a text does not appear in a command by chance.
const tokenLength = 8

// names reports whether the command contains an owner, or the token that a script made it from.
func (c *command) names(owner string) bool {
	return c.Compares() && c.Compare == owner || slices.ContainsFunc(c.arguments(), func(w string) bool {
		return w == owner || len(w) >= 2*tokenLength && strings.Contains(owner, w)
	})
}

// deletes reports whether the command removes a key or a field.
func (c *command) deletes() bool {
	return c.Action == rediscmd.Delete || c.Action == rediscmd.DeleteFields
}

// lease returns the time to live that the command gives.
func (c *command) lease() (left time.Duration, ends bool) {
	if !c.Expiry.Timed() {
		return 0, false
	}
	now := c.sent.UnixMilli()
	return time.Duration(c.Expiry.Until(now, 0)-now) * time.Millisecond, true
}

// write describes the change of a key like an SQL statement, with a text and values. key is 0
// for a command without keys.
func (c *command) write(key int) *Write {
	name := c.Name
	if c.script != "" {
		name = "script " + c.script[:min(8, len(c.script))]
	}
	w := &Write{Text: name, script: c.script, from: c.from}
	if key > 0 {
		w.Text, w.Values, w.key = name+" "+keyPattern(c.words[key]), valuesOf(c.words[key]), keyName(c.db, c.words[key], "")
		w.tables, w.words = []string{c.front.table(w.key)}, c.words[key:]
	}
	return w
}

// part returns the entry of a key in Trial.parts.
func (c *command) part(key int) string {
	return keyPattern(c.front.table(keyName(c.db, c.words[key], "")))
}

// readStep describes a command that reads keys other than locks.
func (c *command) readStep() verdict.Step {
	s := verdict.Step{Kind: verdict.Read, Text: c.Name + " " + keyPattern(c.words[c.Keys[0]]), Class: "read " + c.Name, Reads: true}
	for _, i := range c.Keys {
		s.Tables = append(s.Tables, c.front.table(keyName(c.db, c.words[i], "")))
	}
	return s
}

// hadEffect derives from the reply whether a command that is not a script changed its key.
func (c *command) hadEffect(reply []byte) bool {
	switch string(reply) {
	case "*-1\r\n": // the transaction did not run
		return false
	case "$-1\r\n", "_\r\n":
		return c.Get && c.Action == rediscmd.SetValue && (c.If == "" || c.Takes())
	case ":0\r\n":
		return c.If == "" && !c.deletes() && c.Action != rediscmd.Expire && !slices.Contains([]string{"SADD", "SREM", "ZREM", "LREM"}, c.Name)
	}
	return reply[0] != '-' && !(c.Get && c.Takes())
}
