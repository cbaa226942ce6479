package prose

import (
	"strings"
	"unicode/utf8"
)

// Capital makes the first letter of a text upper case.
func Capital(text string) string {
	_, size := utf8.DecodeRuneInString(text)
	return strings.ToUpper(text[:size]) + text[size:]
}
