package prose

import (
	"strings"

	"github.com/mitchellh/go-wordwrap"
)

// Wrap breaks a text into lines of at most some columns, with one space between words. A longer word stays whole.
func Wrap(text string, columns int) []string {
	words := strings.Fields(text)
	if len(words) == 0 {
		return nil
	}
	return strings.Split(wordwrap.WrapString(strings.Join(words, " "), uint(max(columns, 2))), "\n") // below 2, it breaks no line
}
