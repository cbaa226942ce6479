package rediscmd

import (
	"slices"
	"strconv"
	"strings"
)

// Command is one command with its arguments.
type Command struct {
	Name   string // in upper case
	Action Action
	// Keys are the indexes of the keys among the words. The table does not know the keys of the
	// actions Unknown and OtherWrite, nor those of most reads.
	Keys    []int
	Fields  []string // fields of a hash, or members of a sorted set
	Values  []string // one for each field, or else one for each key; the two ends of a range
	If      Condition
	AndIf   Condition // an earlier option with another condition, as in "XX LT"
	Compare string    // the value or digest that If compares with
	Expiry  Expiry
	// TwoExpiries is set if the options give two kinds of expiry. No server accepts that.
	TwoExpiries bool
	Get         bool // the reply is the old value, so it does not show whether the command had an effect
	// Unclear is set if arguments are missing, or if an option is unknown. The other fields may then
	// be incomplete.
	Unclear bool
}

// Condition says when a command has an effect. The empty Condition means always.
type Condition string

// The conditions. With the actions Expire and ExpireFields, they are about the present expiry.
const (
	IfAbsent        Condition = "NX"
	IfPresent       Condition = "XX"
	IfFieldsAbsent  Condition = "FNX"
	IfFieldsPresent Condition = "FXX"
	IfLater         Condition = "GT"
	IfEarlier       Condition = "LT"
	IfEqual         Condition = "IFEQ"
	IfNotEqual      Condition = "IFNE"
	IfDigest        Condition = "IFDEQ"
	IfNotDigest     Condition = "IFDNE"
)

// Unit says how a command gives an expiry. It is empty if the command gives none.
type Unit string

// The units.
const (
	Seconds       Unit = "EX"
	Milliseconds  Unit = "PX"
	AtSecond      Unit = "EXAT"
	AtMillisecond Unit = "PXAT"
	Keep          Unit = "KEEPTTL"
	Persist       Unit = "PERSIST"
)

// Expiry is the expiry that a command gives to its keys or fields.
type Expiry struct {
	Unit Unit
	Time int64
}

// Relative reports whether the time counts from the moment when the command runs.
func (e Expiry) Relative() bool { return e.Unit == Seconds || e.Unit == Milliseconds }

// Timed reports whether the command names a time.
func (e Expiry) Timed() bool { return e.Relative() || e.Unit == AtSecond || e.Unit == AtMillisecond }

// Until returns the expiry after a command that runs at now, if the expiry was old before. All three
// are Unix milliseconds, and 0 means no expiry.
func (e Expiry) Until(now, old int64) int64 {
	switch e.Unit {
	case Seconds:
		return now + 1000*e.Time
	case Milliseconds:
		return now + e.Time
	case AtSecond:
		return 1000 * e.Time
	case AtMillisecond:
		return e.Time
	case Keep:
		return old
	}
	return 0
}

// Takes reports whether the command sets a key or field only if it is free, as an acquire does.
func (c Command) Takes() bool {
	return (c.Action == SetValue || c.Action == SetFields) && (c.If == IfAbsent || c.If == IfFieldsAbsent)
}

// Compares reports whether the command has an effect only while the key has a given value.
func (c Command) Compares() bool { return c.If == IfEqual || c.If == IfDigest }

// Replaces reports whether the conditions of an Expire or ExpireFields let it replace the expiry old by
// next. Both are Unix milliseconds, and an old of 0 means no expiry.
func (c Command) Replaces(old, next int64) bool {
	return c.If.allows(old, next) && c.AndIf.allows(old, next)
}

func (c Condition) allows(old, next int64) bool {
	switch c {
	case IfAbsent:
		return old == 0
	case IfPresent:
		return old != 0
	case IfLater:
		return old != 0 && next > old
	case IfEarlier:
		return old == 0 || next < old
	}
	return true
}

// Parse reads a command, whose name is the first word. It accepts some commands that a server
// refuses, such as a SET with two expiries.
func Parse(words []string) Command {
	if len(words) == 0 {
		return Command{}
	}
	p := parser{Command: Named(words[0]), words: words, at: 1, fields: -1}
	for _, part := range table[p.Name].syntax {
		p.read(part)
	}
	return p.Command
}

type parser struct {
	Command
	words  []string
	at     int
	fields int // the count after FIELDS, or -1
}

// read reads one part of row.syntax.
func (p *parser) read(part rune) {
	switch part {
	case 'k':
		if p.word(); !p.Unclear {
			p.Keys = append(p.Keys, p.at-1)
		}
	case 'v':
		p.Values = append(p.Values, p.word())
	case 'c':
		p.Compare = p.word()
	case 't':
		p.Expiry.Time = p.number()
	case '-':
		p.word()
	case 'K':
		p.repeat(-1, func() { p.read('k') })
	case 'B':
		p.repeat(max(0, len(p.words)-p.at-1), func() { p.read('k') })
	case 'n':
		p.repeat(p.count(), func() { p.read('k') })
	case 'P':
		p.repeat(-1, func() { p.read('k'); p.read('v') })
	case 'N':
		p.repeat(p.count(), func() { p.read('k'); p.read('v') })
	case '#':
		if !strings.EqualFold(p.word(), "FIELDS") {
			p.Unclear = true
		}
		p.fields = p.count()
	case 'f', 'F':
		p.repeat(p.fields, func() {
			if p.Fields = append(p.Fields, p.word()); part == 'F' {
				p.read('v')
			}
		})
		p.Unclear = p.Unclear || len(p.Fields) == 0
		p.read('o') // newer servers also accept options after the fields
	case 'o':
		for p.at < len(p.words) && !strings.EqualFold(p.words[p.at], "FIELDS") {
			p.option(strings.ToUpper(p.word()))
		}
	}
}

func (p *parser) option(name string) {
	only, expiry := Condition(name), Expiry{Unit: Unit(name)}
	switch {
	case name == "GET":
		p.Get = true
	case expiry.Timed():
		p.setExpiry(Expiry{expiry.Unit, p.number()})
	case expiry.Unit == Keep, expiry.Unit == Persist:
		p.setExpiry(expiry)
	case slices.Contains([]Condition{IfEqual, IfNotEqual, IfDigest, IfNotDigest}, only):
		p.addCondition(only)
		p.Compare = p.word()
	case slices.Contains([]Condition{IfAbsent, IfPresent, IfFieldsAbsent, IfFieldsPresent, IfLater, IfEarlier}, only):
		p.addCondition(only)
	default:
		p.Unclear = true
	}
}

func (p *parser) setExpiry(e Expiry) {
	p.TwoExpiries = p.TwoExpiries || p.Expiry.Unit != "" && p.Expiry.Unit != e.Unit
	p.Expiry = e
}

func (p *parser) addCondition(c Condition) {
	if c != p.If {
		p.If, p.AndIf = c, p.If
	}
}

// repeat calls read so many times, or up to the last word if times is negative.
func (p *parser) repeat(times int, read func()) {
	for i := 0; !p.Unclear && (i < times || times < 0 && p.at < len(p.words)); i++ {
		read()
	}
}

func (p *parser) word() string {
	if p.at == len(p.words) {
		p.Unclear = true
		return ""
	}
	p.at++
	return p.words[p.at-1]
}

func (p *parser) number() int64 {
	n, err := strconv.ParseInt(p.word(), 10, 64)
	p.Unclear = p.Unclear || err != nil
	return n
}

func (p *parser) count() int {
	n := p.number()
	p.Unclear = p.Unclear || n < 0
	return int(min(n, int64(len(p.words))))
}
