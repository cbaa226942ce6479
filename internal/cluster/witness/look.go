package witness

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/internal/protocol/resp"
)

// Look is the state of a key at one time.
type Look struct {
	At        time.Time // by the server's clock
	Value     string    // for a hash, its owner as in HashOwner; for a sorted set, its last member
	Marks     []string  // texts that may name the owner: the value, all fields and values of a hash, or the first ten members of a set
	Held      bool      // the key exists
	Left      time.Duration
	Ends      bool   // the key expires, after Left
	Field     string // the field of a hash that names the owner
	FieldEnds bool   // Left is the TTL of Field, which expires before the key; Ends is then set, too
	// Took is the uncertainty of Left: the server may have read it later than At, by up to this
	// time.
	Took time.Duration
}

// id matches a UUID, or at least 16 hexadecimal digits.
var id = regexp.MustCompile(`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{16}`)

// HasID reports whether a text contains an id. A number is no id, because it may be a time.
func HasID(text string) bool { return id.MatchString(text) && !isNumber(text) }

func isNumber(text string) bool {
	_, err := strconv.ParseFloat(text, 64)
	return err == nil
}

// HashOwner returns the owner that a hash names, and its field. The owner is the first field or
// value with an id, as in {mode: write, ID: 1}. Without an id, it is the last value that is not a
// number, as in {owner: w1, count: 1}. If all values are numbers, as in {w1: 1}, it is the name of
// the last field.
func HashOwner(fields, values []string) (field, owner string) {
	for i, f := range fields {
		switch {
		case HasID(values[i]):
			return f, values[i]
		case HasID(f):
			return f, f
		}
	}
	for i, v := range slices.Backward(values) {
		if !isNumber(v) {
			return fields[i], v
		}
	}
	last := fields[len(fields)-1]
	return last, last
}

// commandsPerLook returns the number of commands in one look.
func (o *Order) commandsPerLook() int {
	if o.FieldTTLs {
		return 7
	}
	return 6
}

// commandsPerSide returns the number of commands before the client's command, and also after it.
func (o *Order) commandsPerSide() int {
	n := len(o.Keys) * o.commandsPerLook()
	if o.Around != nil {
		n++
	}
	return n
}

// appendLooks appends the commands for one Look at each key. Commands that do not fit the type of
// the key fail.
func (o *Order) appendLooks(out []byte) []byte {
	for _, k := range o.Keys {
		out = resp.Append(out, "GET", k)
		out = resp.Append(out, "HGETALL", k)
		out = resp.Append(out, "ZRANGE", k, "0", "9")
		out = append(out, "*1\r\n$4\r\nTIME\r\n"...)
		out = resp.Append(out, "PTTL", k)
		if o.FieldTTLs {
			out = resp.Append(out, "EVAL", fieldTTLs, "1", k)
		}
		out = append(out, "*1\r\n$4\r\nTIME\r\n"...)
	}
	if o.Around != nil {
		out = resp.Append(out, o.Around.Command...)
	}
	return out
}

// parseLooks reads the replies to looks at several keys.
func (o *Order) parseLooks(replies [][]byte) []Look {
	list := make([]Look, len(o.Keys))
	for i := range list {
		list[i] = o.parseLook(replies[i*o.commandsPerLook():])
	}
	return list
}

func (o *Order) parseLook(replies [][]byte) Look {
	var l Look
	l.At = clock(replies[3])
	l.Took = clock(replies[o.commandsPerLook()-1]).Sub(l.At)
	if replies[0][0] == '$' && replies[0][1] != '-' {
		l.Held, l.Value = true, resp.Text(replies[0])
		l.Marks = []string{l.Value}
	}
	if hash := resp.Elements(replies[1]); len(hash) > 1 {
		var fields, values []string
		for i := 1; i < len(hash); i += 2 {
			fields, values = append(fields, resp.Text(hash[i-1])), append(values, resp.Text(hash[i]))
		}
		l.Held, l.Marks = true, slices.Concat(fields, values)
		l.Field, l.Value = HashOwner(fields, values)
	}
	for _, m := range resp.Elements(replies[2]) {
		l.Held, l.Marks = true, append(l.Marks, resp.Text(m))
		if !strings.HasPrefix(resp.Text(m), "__") { // such as the mark "__write__" of symfony/lock
			l.Value = resp.Text(m)
		}
	}
	if ms, _ := strconv.ParseInt(resp.Text(replies[4]), 10, 64); l.Held && ms >= 0 {
		l.Ends, l.Left = true, time.Duration(ms)*time.Millisecond
	}
	if o.FieldTTLs {
		l.readFieldTTLs(replies[5])
	}
	return l
}

func clock(reply []byte) time.Time {
	t := resp.Elements(reply)
	if len(t) != 2 {
		return time.Time{}
	}
	s, _ := strconv.ParseInt(resp.Text(t[0]), 10, 64)
	us, _ := strconv.ParseInt(resp.Text(t[1]), 10, 64)
	return time.Unix(s, us*int64(time.Microsecond))
}
