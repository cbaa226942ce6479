// Package plainjson reads the lines that our own programs write, about ten times as fast as encoding/json.
//
// It knows only one spelling: no white space, no escapes, and the fields in the order in which the caller asks for
// them. A caller passes each other line on to encoding/json, which also words the errors.
package plainjson

import (
	"bytes"
	"strconv"
	"unicode/utf8"
)

// Object reads one object. An absent field has its zero value. The values mean nothing unless Done returns true.
type Object struct {
	rest   []byte
	before byte // what comes before the next name
}

// Open begins to read a line.
func Open(line []byte) Object { return Object{rest: line, before: '{'} }

// Done reports whether the fields that were asked for are the whole line.
func (o *Object) Done() bool {
	o.Leave()
	return o.before == ',' && (len(o.rest) == 0 || string(o.rest) == "\n")
}

// Enter steps into the object in a field, if that comes next. Leave steps out again.
func (o *Object) Enter(name string) bool {
	if !o.has(name) {
		return false
	}
	o.before = '{'
	return true
}

func (o *Object) Leave() {
	if o.before != ',' || !o.skip("}") {
		o.fail()
	}
}

// Text returns a part of the line.
func (o *Object) Text(name string) []byte {
	if !o.has(name) {
		return nil
	}
	if o.skip(`"`) {
		for i, c := range o.rest {
			if c == '"' {
				text := o.rest[:i]
				o.rest = o.rest[i+1:]
				return text
			}
			if c < ' ' || c >= utf8.RuneSelf || c == '\\' {
				break
			}
		}
	}
	o.fail()
	return nil
}

func (o *Object) Bool(name string) bool {
	if !o.has(name) || o.skip("false") {
		return false
	}
	if !o.skip("true") {
		o.fail()
	}
	return true
}

func (o *Object) Int(name string) int64 {
	if !o.has(name) {
		return 0
	}
	n, err := strconv.ParseInt(string(o.number()), 10, 64)
	if err != nil {
		o.fail()
	}
	return n
}

func (o *Object) Float(name string) float64 {
	if !o.has(name) {
		return 0
	}
	n, err := strconv.ParseFloat(string(o.number()), 64)
	if err != nil {
		o.fail()
	}
	return n
}

// number takes a number without an exponent. It returns nil for what JSON forbids, such as 01 or a point at the end.
func (o *Object) number() []byte {
	all := o.rest
	o.skip("-")
	whole := o.digits()
	if len(whole) == 0 || len(whole) > 1 && whole[0] == '0' {
		return nil
	}
	if o.skip(".") && len(o.digits()) == 0 {
		return nil
	}
	return all[:len(all)-len(o.rest)]
}

func (o *Object) digits() []byte {
	n := 0
	for n < len(o.rest) && '0' <= o.rest[n] && o.rest[n] <= '9' {
		n++
	}
	digits := o.rest[:n]
	o.rest = o.rest[n:]
	return digits
}

// has takes the name of a field, if that comes next.
func (o *Object) has(name string) bool {
	b, end := o.rest, len(name)+2
	if len(b) < end+2 || b[end] != '"' || b[end+1] != ':' || b[0] != o.before || b[1] != '"' || string(b[2:end]) != name {
		return false
	}
	o.rest, o.before = b[end+2:], ','
	return true
}

func (o *Object) skip(text string) (found bool) {
	o.rest, found = bytes.CutPrefix(o.rest, []byte(text))
	return found
}

func (o *Object) fail() { o.rest, o.before = nil, 0 }
