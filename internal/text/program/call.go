package program

import (
	"slices"
	"strings"

	"github.com/google/shlex"

	"lockchaos/internal/text/lazy"
)

// Call is a saved line that repeats a call of this program. Each word keeps its quotes. Results store only that line,
// so this type is the one place that reads it back.
type Call []string

// quotedWord matches a word as Quote writes it, also if its last quotation mark is missing.
var quotedWord = lazy.Compile(`(?:'[^']*(?:'|$)|\\.|[^\s'])+`)

// ParseCall reads a line whose words Quote has written.
func ParseCall(line string) Call { return quotedWord.FindAllString(line, -1) }

func (c Call) String() string { return strings.Join(c, " ") }

// Word returns a word without its quotes, or "" if the call is shorter. Word 0 is the program.
func (c Call) Word(i int) string {
	if i >= len(c) {
		return ""
	}
	words, _ := shlex.Split(c[i]) // a damaged word is empty
	return strings.Join(words, " ")
}

// Values returns the values of a flag, which may be written --NAME VALUE or --NAME=VALUE.
func (c Call) Values(flag string) (all []string) {
	c.Without(flag, func(value string) bool {
		all = append(all, value)
		return false
	})
	return all
}

// Without removes a flag wherever its value matches. A nil matches stands for any value.
func (c Call) Without(flag string, matches func(value string) bool) (rest Call) {
	for i := 0; i < len(c); i++ {
		first := i
		name, value, hasValue := strings.Cut(c.Word(i), "=")
		if name == "--"+flag && !hasValue && i+1 < len(c) {
			i++
			value = c.Word(i)
		}
		if name != "--"+flag || matches != nil && !matches(value) {
			rest = append(rest, c[first:i+1]...)
		}
	}
	return rest
}

// With adds a flag at the end.
func (c Call) With(flag, value string) Call { return slices.Concat(c, Call{"--" + flag, Quote(value)}) }
