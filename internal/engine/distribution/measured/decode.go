//go:build !js

package measured

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"unsafe"

	"lockchaos/internal/text/input"
)

// Text reads a whole file as UTF-8 with plain spaces and line ends.
func Text(r io.Reader) (string, error) {
	b, err := readLines(r)
	if errors.Is(err, input.TooLarge(input.Times)) {
		return "", fmt.Errorf("%w: %s", err, exportLess)
	}
	if err == nil {
		b, err = input.Checked(b, "")
	}
	if err != nil {
		return "", err
	}
	for _, pair := range [][2]string{{"\r\n", "\n"}, {"\r", "\n"}, {"\ufeff", ""}, {"\u200b", ""}, {"\u00a0", " "}, {"\u202f", " "}} {
		b = shorten(b, []byte(pair[0]), pair[1])
	}
	return unsafe.String(unsafe.SliceData(b), len(b)), nil // nobody else has b, and a copy would double the memory
}

// shorten replaces a text by one that is not longer, in place.
func shorten(b, old []byte, by string) []byte {
	first := bytes.Index(b, old)
	if first < 0 {
		return b
	}
	done := b[:first]
	for part := range bytes.SplitSeq(b[first+len(old):], old) {
		done = append(append(done, by...), part...)
	}
	return done
}
