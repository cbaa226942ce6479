package resp

import (
	"fmt"
	"testing"
)

func TestInline(t *testing.T) {
	for line, want := range map[string]string{
		"PING\r\n":                       `["PING"]`,
		" GET  a\n":                      `["GET" "a"]`,
		`SET "my lock" 'a b'` + "\r\n":   `["SET" "my lock" "a b"]`,
		`SET "\x41\n\"" '\n\''` + "\r\n": `["SET" "A\n\"" "\\n'"]`,
		`SET "" ''` + "\r\n":             `["SET" "" ""]`,
	} {
		words, n, err := Command([]byte(line), nil)
		if got := fmt.Sprintf("%q", words); got != want || n != len(line) || err != nil {
			t.Errorf("%q: %s, %d, %v, want %s", line, got, n, err, want)
		}
	}
}
