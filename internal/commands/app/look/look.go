// Package look reads keys of Redis. The work of the server does not grow with the size of a key: a
// large key is read only in part.
package look

import (
	_ "embed"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/cluster/witness"
	"lockchaos/internal/protocol/resp"
)

//go:embed look.lua
var source string

// script is sent often, so it has no comments and no indentation.
var script = regexp.MustCompile(`(?m)^ *(--.*\n)?`).ReplaceAllString(source, "")

// Limits is the size up to which a key is read whole.
type Limits struct {
	Members, Bytes int
	FieldTTLs      bool // fields of hashes can expire
	Changes        bool // also read the server's count of changes
}

// Key is the state of a key. Only a string, a hash and a sorted set are Held, because only they can
// name an owner.
type Key struct {
	witness.Look
	// Partial means that the key is too large, or of a type that is not read.
	Partial   bool
	Unsized   bool // it is a partial hash or sorted set, and the server does not tell its size in bytes
	Permanent bool // the key exists, and has no TTL

	content []string                 // equal for equal values, as far as they were read
	ttls    map[string]time.Duration // of the fields that expire
}

// Keys is the state of some keys.
type Keys struct {
	List    []Key
	changes string // the server's count of all changes; empty if it is not known
}

// Of converts what a witness has read from the server into Keys. The count of changes stays unknown.
func Of(looks []witness.Look) (k Keys) {
	for _, l := range looks {
		k.List = append(k.List, Key{Look: l, Permanent: l.Held && !l.Ends, content: l.Marks})
	}
	return k
}

// Wrote reports whether the server has changed any key until a later state. counted is false if that
// is not known.
func (k Keys) Wrote(later Keys) (wrote, counted bool) {
	return k.changes != later.changes, k.changes != "" && later.changes != ""
}

// Differs reports whether two states certainly have different values.
func (k Key) Differs(other Key) bool { return !slices.Equal(k.content, other.content) }

// Field narrows the state of a hash to one field.
func (k Key) Field(name string) witness.Look {
	half := len(k.Marks) / 2
	i := slices.Index(k.Marks[:half], name)
	if i < 0 {
		return witness.Look{}
	}
	l := k.Look
	l.Value, l.Marks = k.Marks[half+i], k.Marks[half+i:][:1]
	if left, ok := k.ttls[name]; ok && (!l.Ends || left < l.Left) {
		l.Ends, l.Left = true, left
	}
	return l
}

// Command returns the command that reads keys. Of a hash that is too large, it reads the first of the
// given fields.
func (l Limits) Command(keys, fields []string) []string {
	words := slices.Concat([]string{"EVAL", script, strconv.Itoa(len(keys))}, keys,
		[]string{strconv.Itoa(l.Members), strconv.Itoa(l.Bytes), strconv.FormatBool(l.FieldTTLs), strconv.FormatBool(l.Changes)})
	most := len(words) + l.Members
	for _, f := range fields {
		if len(words) < most && len(f) <= l.Bytes {
			words = append(words, f)
		}
	}
	return words
}

// ParseReply reads the reply to a Command with n keys.
func ParseReply(reply []byte, n int) (Keys, error) {
	if reply[0] == '-' {
		return Keys{}, errors.New(resp.Text(reply))
	}
	var words []string
	for _, e := range resp.Elements(reply) {
		words = append(words, resp.Text(e))
	}
	return parse(words, n)
}

func parse(words []string, n int) (Keys, error) {
	const headerLength = 5
	keys := make([]Key, n)
	for i := range keys {
		count := -1
		if len(words) >= headerLength {
			count, _ = strconv.Atoi(words[headerLength-1]) // the script has written the number
		}
		if count < 0 || headerLength+count > len(words) {
			return Keys{}, fmt.Errorf("the server describes %d of %d keys", i, n)
		}
		kind, ttl, size, whole := words[0], words[1], words[2], words[3]
		k := &keys[i]
		k.Partial, k.Permanent = whole != "1", ttl == "-1"
		k.Unsized = whole == "?"
		k.Left, k.Ends = milliseconds(ttl)
		k.read(kind, words[headerLength:][:count])
		k.content = append(k.content, kind, size)
		words = words[headerLength+count:]
	}
	return Keys{keys, strings.Join(words, "")}, nil
}

func (k *Key) read(kind string, items []string) {
	k.Held, k.content = kind == "string" || kind == "hash" || kind == "zset", slices.Clone(items)
	switch {
	case !k.Held:
		k.Left, k.Ends = 0, false
		if kind == "set" {
			slices.Sort(k.content)
		}
	case len(items) == 0:
	case kind == "string":
		k.Value, k.Marks = items[0], items
	case kind == "hash":
		k.readHash(items)
	default:
		for pair := range slices.Chunk(items, 2) {
			k.Marks = append(k.Marks, pair[0])
			if !strings.HasPrefix(pair[0], "__") { // such as the mark "__write__" of symfony/lock
				k.Value = pair[0]
			}
		}
	}
}

func (k *Key) readHash(items []string) {
	var fields, values []string
	k.content, k.ttls = nil, map[string]time.Duration{}
	for i := 0; i+2 < len(items); i += 3 {
		field, value := items[i], items[i+1]
		fields, values, k.content = append(fields, field), append(values, value), append(k.content, strconv.Quote(field)+value)
		if left, ends := milliseconds(items[i+2]); ends {
			k.ttls[field] = left
		}
	}
	slices.Sort(k.content) // the order of a hash may change by itself
	k.Marks = slices.Concat(fields, values)
	if !k.Partial && len(fields) > 0 {
		k.Look.Field, k.Value = witness.HashOwner(fields, values)
	}
}

// Whole returns the state of a lock that is the whole key. Its lease ends with the owner's field, if
// that is earlier.
func (k Key) Whole() witness.Look {
	l, field := k.Look, k.Field(k.Look.Field)
	if len(k.ttls) > 0 && field.Ends {
		l.Left, l.Ends = field.Left, true
	}
	return l
}

func milliseconds(ttl string) (left time.Duration, ends bool) {
	ms, err := strconv.ParseInt(ttl, 10, 64)
	if err != nil || ms < 0 {
		return 0, false
	}
	const century = 100 * 365 * 24 * 3600 * 1000 // a longer time would overflow
	return time.Duration(min(ms, century)) * time.Millisecond, true
}
