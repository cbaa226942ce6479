package yamlfile

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/goccy/go-yaml/token"
)

// Text from a browser or a chat often has characters that look like a space or like nothing. YAML takes
// them for letters.
var invisibleNames = map[rune]string{
	0xa0: "no-break space", 0xad: "soft hyphen", 0x2007: "figure space", 0x2009: "thin space",
	0x200b: "zero-width space", 0x200c: "zero-width non-joiner", 0x200d: "zero-width joiner",
	0x200e: "left-to-right mark", 0x200f: "right-to-left mark", 0x2028: "line separator",
	0x2029: "paragraph separator", 0x202f: "narrow no-break space", 0x2060: "word joiner",
	0x2800: "blank Braille pattern", 0x3000: "ideographic space", 0x3164: "Hangul filler", 0xfeff: "byte-order mark",
}

func isInvisible(r rune) bool {
	return r != '\t' && r != '\n' && (!unicode.IsPrint(r) || invisibleNames[r] != "")
}

// invisible is such a character in a file.
type invisible struct {
	char          rune
	line          int
	before, after string // the rest of its line
}

// invisibles finds the characters outside of comments.
func invisibles(source []byte) iter.Seq[invisible] {
	return func(yield func(invisible) bool) {
		for n, line := range strings.Split(string(source), "\n") {
			for i, r := range line {
				if r == '#' && (i == 0 || line[i-1] == ' ' || line[i-1] == '\t') {
					break
				}
				if isInvisible(r) && !yield(invisible{r, n + 1, line[:i], line[i+utf8.RuneLen(r):]}) {
					return
				}
			}
		}
	}
}

// touchesSyntax reports whether the character is at an end of its line, or next to a sign of YAML.
func (c invisible) touchesSyntax() bool {
	const signs = ":-,[]{}#"
	before, after := strings.TrimRight(c.before, " "), strings.TrimLeft(c.after, " ")
	return before == "" || after == "" || strings.ContainsAny(before[len(before)-1:]+after[:1], signs)
}

// errorIn does not show the line, because it may have a secret.
func (c invisible) errorIn(file string) error {
	advice := "delete it"
	if unicode.IsSpace(c.char) {
		advice = "replace it with a plain space"
	}
	return &Error{File: file, Line: c.line, Message: fmt.Sprintf("column %d has the invisible character U+%04X (%s): %s",
		1+utf8.RuneCountInString(c.before), c.char, cmp.Or(invisibleNames[c.char], kindOf(c.char)), advice)}
}

func kindOf(r rune) string {
	if unicode.IsSpace(r) {
		return "a special space"
	}
	return "a control character"
}

// checkKeys refuses a key with an invisible character. In a mapping that takes any key, it would
// silently be another key.
func checkKeys(tokens token.Tokens, source []byte, file string) error {
	for _, t := range tokens {
		if t.NextType() != token.MappingValueType || !strings.ContainsFunc(t.Value, isInvisible) {
			continue
		}
		for c := range invisibles(source) {
			if c.line >= t.Position.Line && strings.ContainsRune(t.Value, c.char) {
				return c.errorIn(file)
			}
		}
	}
	return nil
}

// blameInvisible replaces an error by the invisible character that has probably caused it, if there is one.
func blameInvisible(err error, source []byte, file string) error {
	if err == nil {
		return nil
	}
	first, _ := errors.AsType[*Error](err)
	for c := range invisibles(source) {
		if c.touchesSyntax() || first != nil && first.Line == c.line {
			return c.errorIn(file)
		}
	}
	return err
}
