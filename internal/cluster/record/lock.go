// Package record tracks a lock. It reads the commands that a Redis server sends to its
// replicas for every change: SET lock w1 PXAT …, PEXPIREAT …, DEL.
package record

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/cluster/witness"
	"lockchaos/internal/history"
	"lockchaos/internal/protocol/rediscmd"
)

// Lock is the state of one lock at a server. Apply keeps it up to date.
type Lock struct {
	Key    string
	Held   bool
	Owner  string // the value of the key; for a hash, see witness.HashOwner
	field  string // the field of a hash that names the owner
	sorted bool   // the key is a sorted set: libraries remove the owner at the expiry time, so Until is 1 ms earlier
	// writes and ends count the changes that Apply has seen. They are needed because a change can
	// leave all other fields as they were. For example, the lock was deleted, and the same owner
	// took it again.
	writes, ends int
	unknown      bool     // the state of the lock cannot be known
	score        float64  // the owner's score, if the key is a sorted set
	members      *members // set if the key is a sorted set with several members
	expiries     expiries // set if the owner's field has a TTL of its own
	// Until is the last millisecond of the lease by the server's clock; 0: it has no end.
	Until int64
}

// expiries are the last milliseconds of a hash and of one of its fields; 0 means no expiry.
type expiries struct{ key, field int64 }

// Seen returns the lock that a look at its key shows.
func Seen(key string, look witness.Look) Lock {
	l := Lock{Key: key, Held: look.Held, Owner: look.Value, field: look.Field}
	switch until := look.At.Add(look.Left).UnixMilli(); {
	case look.FieldEnds:
		l.expireAt(0, until)
	case look.Ends:
		l.Until = until
	}
	return l
}

// members describes a sorted set with several members. The set can be a queue or a lock for several
// holders. It can also be a normal lock: a second host has added itself, and removes itself when it
// sees that the lock is taken. The holder is unknown until one member is left.
type members struct {
	scores map[string]float64
	single Lock // the lock before the second member joined
}

// Apply handles one command of the stream. now is a time by the server's clock in milliseconds:
// when the command ran, or later. how is a Change constant of package history, or "" if the lock
// did not change. owner is the owner of the lock, or its last owner if the lock was removed.
func (l *Lock) Apply(command []string, now int64) (how, owner string) {
	c := rediscmd.Parse(command)
	at := slices.IndexFunc(c.Keys, func(i int) bool { return command[i] == l.Key })
	switch {
	case c.Action == rediscmd.Flush:
		return l.remove(now)
	case c.Action == rediscmd.Unknown && slices.Index(command, l.Key) > 0,
		c.Action == rediscmd.OtherWrite && slices.Index(command, l.Key) == 1,
		c.Unclear && at >= 0:
		return l.markUnknown()
	case at < 0:
		return "", ""
	}
	// A server passes on only commands that had an effect, so their conditions do not matter.
	switch c.Action {
	case rediscmd.SetValue:
		until := c.Expiry.Until(now, l.keyUntil())
		l.expiries = expiries{}
		return l.take(c.Values[at], until)
	case rediscmd.Increment: // the first INCR takes the lock
		if !l.Held {
			return l.take("1", 0)
		}
	case rediscmd.Expire:
		return l.extend(c.Expiry.Until(now, 0))
	case rediscmd.Delete:
		return l.remove(now)
	case rediscmd.SetFields:
		return l.setFields(c, now)
	case rediscmd.ExpireFields:
		// Valkey also names the fields for which the condition was false.
		until := c.Expiry.Until(now, 0)
		if l.Held && slices.Contains(c.Fields, l.field) && c.Replaces(l.expiries.field, until) {
			l.expireAt(l.keyUntil(), until)
			return l.take(l.Owner, l.Until)
		}
	case rediscmd.DeleteFields:
		if slices.Contains(c.Fields, l.field) {
			return l.remove(now)
		}
	case rediscmd.AddMembers:
		return l.addMembers(command[1:])
	case rediscmd.DeleteMembers:
		return l.removeMembers(now, func(member string, _ float64) bool { return slices.Contains(c.Fields, member) })
	case rediscmd.DeleteRanks, rediscmd.DeleteScores: // these remove all members, or the members whose time is over
		all := slices.Contains([]string{"0 -1", "-inf +inf"}, strings.Join(c.Values, " "))
		if !all && c.Action == rediscmd.DeleteRanks {
			return l.markUnknown()
		}
		return l.removeMembers(now, func(_ string, score float64) bool { return all || score <= scoreOf(c.Values, 1) })
	case rediscmd.Rename, rediscmd.Copy:
		if at > 0 {
			return l.markUnknown()
		}
		if c.Action == rediscmd.Rename {
			return l.remove(now)
		}
	case rediscmd.Restore:
		return l.markUnknown()
	}
	return "", ""
}

func (l *Lock) setFields(c rediscmd.Command, now int64) (how, owner string) {
	field, owner := witness.HashOwner(c.Fields, c.Values)
	if l.Held && !slices.Contains(c.Fields, l.field) && certainty(field, owner) < certainty(l.field, l.Owner) {
		return l.take(l.Owner, l.Until) // the command set other fields, such as a deadline
	}
	old := l.expiries.field
	if field != l.field {
		old = 0
	}
	l.field = field
	l.expireAt(l.keyUntil(), c.Expiry.Until(now, old))
	return l.take(owner, l.Until)
}

// keyUntil returns the expiry of the key itself.
func (l *Lock) keyUntil() int64 {
	if l.expiries.field != 0 {
		return l.expiries.key
	}
	return l.Until
}

// expireAt sets the expiries of the key and of the owner's field. The earlier one ends the lease.
func (l *Lock) expireAt(key, field int64) {
	l.Until, l.expiries = key, expiries{}
	if field != 0 {
		l.Until, l.expiries = min(field, cmp.Or(key, field)), expiries{key, field}
	}
}

// certainty returns how surely a field of a hash names the owner. A higher value is surer.
func certainty(field, owner string) int {
	switch {
	case witness.HasID(owner):
		return 2
	case field != owner: // the owner is the value of the field, not its name
		return 1
	}
	return 0
}

// joinOptions are the options of ZADD. They come before the first score.
var joinOptions = []string{"NX", "XX", "GT", "LT", "CH", "INCR"}

// addMembers handles new members of a sorted set. A normal lock has one member. Marks such as
// "__write__" of symfony/lock do not count. With several members, the holder is unknown.
func (l *Lock) addMembers(args []string) (how, owner string) {
	score, update := 1, false // skip the key and the options
	for ; score < len(args) && slices.Contains(joinOptions, strings.ToUpper(args[score])); score++ {
		update = update || strings.EqualFold(args[score], "XX")
	}
	for i := score + 1; i < len(args); i += 2 {
		switch member := args[i]; {
		case strings.HasPrefix(member, "__"), update && member != l.Owner: // ZADD with XX adds no member
		case l.members != nil:
			l.members.scores[member] = scoreOf(args, i-1)
		case l.Held && member != l.Owner:
			c := &members{map[string]float64{l.Owner: l.score, member: scoreOf(args, i-1)}, *l}
			how, owner = l.markUnknown()
			l.members = c
		default:
			how, owner = l.take(member, l.Until)
			l.sorted, l.score = true, scoreOf(args, i-1)
		}
	}
	return how, owner
}

// removeMembers removes members of a sorted set.
func (l *Lock) removeMembers(now int64, gone func(member string, score float64) bool) (how, owner string) {
	switch {
	case l.members == nil && gone(l.Owner, l.score):
		return l.remove(now)
	case l.members == nil:
		return "", ""
	}
	c := l.members
	maps.DeleteFunc(c.scores, gone)
	if len(c.scores) > 1 {
		return "", ""
	}
	*l = Lock{Key: l.Key, ends: c.single.ends + 1}
	for member, score := range c.scores {
		*l = c.single
		if member != l.Owner {
			l.Owner, l.score, l.writes = member, score, l.writes+1
		}
	}
	return history.ChangeFound, l.Owner
}

// markUnknown handles a command that may have changed the lock in an unknown way.
func (l *Lock) markUnknown() (how, owner string) {
	*l = Lock{Key: l.Key, unknown: true}
	return history.ChangeBlind, ""
}

// Step is one change of a lock. How is a Change constant of package history. Owner is the owner
// after the change, or the last owner if the lock was removed.
type Step struct{ How, Owner string }

// Observe updates the lock to an observed state, for example if there is no stream. It returns the
// changes since the last known state: at most the end of one lease and the start of the next. now
// is the time by the server's clock.
func (l *Lock) Observe(found Lock, now int64) []Step {
	before := *l
	*l = found
	over := before.Held && before.Until != 0 && now > before.Until
	again := over && found.ends > before.ends
	switch {
	case !before.Held && !found.Held, before == found:
		return nil
	case found.Held && before.Held && before.Owner == found.Owner && !again:
		return []Step{{history.ChangeExtend, found.Owner}}
	}
	var steps []Step
	switch {
	case over:
		steps = append(steps, Step{history.ChangeExpire, before.Owner})
	case before.Held && !found.Held:
		steps = append(steps, Step{history.ChangeDelete, before.Owner})
	}
	if found.Held {
		steps = append(steps, Step{history.ChangeSet, found.Owner})
	}
	return steps
}

func (l *Lock) take(owner string, until int64) (string, string) {
	how := history.ChangeSet
	if l.Held && l.Owner == owner {
		how = history.ChangeExtend
	}
	l.Held, l.Owner, l.Until = true, owner, until
	l.writes++
	l.unknown = false
	return how, l.Owner
}

func (l *Lock) extend(until int64) (how, owner string) {
	if (l.sorted || l.members != nil) && until > 0 {
		until--
	}
	if l.members != nil {
		l.members.single.Until = until
	}
	if !l.Held {
		return "", ""
	}
	l.expireAt(until, l.expiries.field)
	l.writes++
	return history.ChangeExtend, l.Owner
}

func (l *Lock) remove(now int64) (how, owner string) {
	if !l.Held {
		l.members, l.unknown = nil, false
		return "", ""
	}
	how, owner = history.ChangeDelete, l.Owner
	if l.Until != 0 && now > l.Until {
		how = history.ChangeExpire
	}
	*l = Lock{Key: l.Key, ends: l.ends + 1}
	return how, owner
}

func scoreOf(args []string, i int) float64 {
	if i >= len(args) {
		return 0
	}
	text, below := strings.CutPrefix(args[i], "(")
	f, _ := strconv.ParseFloat(text, 64) // the server has checked this number
	if below {
		return math.Nextafter(f, math.Inf(-1))
	}
	return f
}
