//go:build !js

package measured

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Text reads a whole file as UTF-8 with plain line ends.
func Text(r io.Reader) (string, error) {
	b, err := io.ReadAll(io.LimitReader(r, MaxBytes+1))
	if err != nil {
		return "", err
	}
	if len(b) > MaxBytes {
		return "", fmt.Errorf("the file is larger than %d MiB: export a shorter period, or a histogram", MaxBytes>>20)
	}
	text := decode(b)
	if strings.Contains(text, "\x00") {
		return "", errors.New("this is no text file: unpack it, or save it as CSV")
	}
	return text, nil
}

// decode accepts UTF-8, UTF-16 with a byte-order mark, and Windows-1252, with any line ends.
func decode(b []byte) string {
	if !utf8.Valid(b) {
		b, _, _ = transform.Bytes(unicode.BOMOverride(charmap.Windows1252.NewDecoder()), b) // these decoders replace bad bytes
	}
	text := string(bytes.TrimRight(b, "\x1a"))
	for _, pair := range [][2]string{{"\r\n", "\n"}, {"\r", "\n"}, {"\ufeff", ""}, {"\u200b", ""}, {"\u00a0", " "}, {"\u202f", " "}} {
		text = strings.ReplaceAll(text, pair[0], pair[1])
	}
	return text
}
