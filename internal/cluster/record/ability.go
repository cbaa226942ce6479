package record

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"lockchaos/internal/history"
	"lockchaos/internal/protocol/rediscmd"
)

// ability is what a command can do to a lock.
type ability struct {
	set, extend, delete bool
	// relative is set if the command sets the remaining time of the lock. If this time is 0 or
	// less, the command deletes the lock.
	relative bool
	// compares is set if the command names an owner, and extends or deletes the lock only if that
	// owner holds it.
	compares bool
}

var anything = ability{set: true, extend: true, delete: true}

// can reports whether a command with this ability can cause a kind of change, such as
// history.ChangeSet.
func (a ability) can(how string) bool {
	switch how {
	case history.ChangeSet:
		return a.set
	case history.ChangeExtend:
		return a.extend || a.set
	}
	return a.delete
}

func (a ability) any() bool { return a.set || a.extend || a.delete }

// abilityOf returns what a command can do to a lock among its keys.
func abilityOf(c rediscmd.Command) ability {
	a := ability{compares: c.If == rediscmd.IfEqual}
	switch c.Action {
	case rediscmd.Read, rediscmd.OtherWrite:
	case rediscmd.SetValue, rediscmd.Increment, rediscmd.SetFields, rediscmd.AddMembers:
		a.set = true
	case rediscmd.Expire, rediscmd.ExpireFields:
		a.extend, a.relative = true, c.Expiry.Relative()
		a.delete = !a.relative && c.Expiry.Unit != rediscmd.Persist // a time in the past deletes
	case rediscmd.Delete, rediscmd.DeleteFields, rediscmd.DeleteMembers, rediscmd.DeleteRanks, rediscmd.DeleteScores, rediscmd.Flush:
		a.delete = true
	default:
		return anything
	}
	return a
}

// or returns the ability of a script with both abilities.
func (a ability) or(b ability) ability {
	return ability{a.set || b.set, a.extend || b.extend, a.delete || b.delete, a.relative || b.relative, a.compares || b.compares}
}

// Scripts remembers the scripts that clients have sent, because clients later call them by their
// hash.
type Scripts struct {
	mu  sync.Mutex
	all map[string]script
}

type script struct {
	can  ability
	text string
}

func (s *Scripts) byHash(hash []byte) (known script, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	known, ok = s.all[strings.ToLower(string(hash))]
	return known, ok
}

// names reports whether a command names the key of the lock. A script may also have the key in its text, or
// build it from the name of the lock.
func (s *Server) names(name string, args [][]byte) bool {
	isScript := name == "EVAL" || name == "EVALSHA" || name == "FCALL"
	for _, arg := range args[1:] {
		if string(arg) == s.Key || isScript && strings.Contains(s.Key, string(arg)) && strings.Contains(string(arg), s.Lock) {
			return true
		}
	}
	switch {
	case len(args) < 2:
	case name == "EVAL":
		return strings.Contains(string(args[1]), s.Key)
	case name == "EVALSHA":
		known, _ := s.Scripts.byHash(args[1])
		return strings.Contains(known.text, s.Key)
	}
	return false
}

// ability returns what a command can do to a lock that it names. For a script, this depends on the
// words in its text.
func (s *Scripts) ability(name string, args [][]byte) ability {
	a, first := s.lookup(name, args)
	if a.relative && !a.delete {
		a.delete = len(args) > first && slices.ContainsFunc(args[first:], func(arg []byte) bool {
			n, err := strconv.Atoi(string(arg))
			return err == nil && n <= 0
		})
	}
	return a
}

// lookup returns the ability of a command without regard to its arguments. If one of them is a time
// to live, its index in args is first or higher.
func (s *Scripts) lookup(name string, args [][]byte) (a ability, first int) {
	if len(args) > 1 {
		switch name {
		case "EVAL":
			return s.scriptAbility(args[1]), 3
		case "EVALSHA":
			if known, ok := s.byHash(args[1]); ok {
				return known.can, 3
			}
		}
	}
	return abilityOf(rediscmd.Parse(texts(args))), 2
}

// CanChange reports whether a command names the lock, and can change it.
func (s *Server) CanChange(command [][]byte) bool {
	name := strings.ToUpper(string(command[0]))
	return s.names(name, command) && s.Scripts.ability(name, command).any()
}

// readsOwner matches the calls with which a script reads the owner of a lock.
var readsOwner = regexp.MustCompile(`(?i)call\(\s*["'](get|hget|hexists|zscore)["']|["']ifeq["']`)

// deletesByExpiry matches a call that sets a time to live of 0 or less. Such a call deletes the
// key.
var deletesByExpiry = regexp.MustCompile(`(?i)expire["']\s*,[^,]+,\s*["']?(0|-\d+)\b`)

// dynamic matches a call whose command is not a constant, for example an argument of the script.
var dynamic = regexp.MustCompile(`(?i)call\(\s*[^"'\s]`)

func (s *Scripts) scriptAbility(text []byte) ability {
	key := rediscmd.Digest(text)
	s.mu.Lock()
	defer s.mu.Unlock()
	known, ok := s.all[key]
	if !ok {
		known = script{readScript(text), string(text)}
		if s.all == nil {
			s.all = map[string]script{}
		}
		s.all[key] = known
	}
	return known.can
}

// word matches a word of a script. Its first group is set if the script calls the word as a command.
var word = regexp.MustCompile(`(?i)(p?call\(\s*["'])?([a-z_]+)`)

// readScript returns the abilities of all commands that a script mentions. They need not stand in a
// call, because scripts may give redis.call another name.
func readScript(text []byte) ability {
	a := ability{delete: deletesByExpiry.Match(text), compares: readsOwner.Match(text)}
	for _, m := range word.FindAllSubmatch(text, -1) {
		c, called := rediscmd.Named(string(m[2])), m[1] != nil
		if called || c.Action.Writes() {
			a = a.or(abilityOf(c))
		}
		a.set = a.set || called && c.Action == rediscmd.OtherWrite // it may create the key, as INCRBY does
	}
	if dynamic.Match(text) {
		a = a.or(anything)
	}
	return a
}

func texts(words [][]byte) []string {
	list := make([]string, len(words))
	for i, w := range words {
		list[i] = string(w)
	}
	return list
}
