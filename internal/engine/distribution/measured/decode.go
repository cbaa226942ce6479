//go:build !js

package measured

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"
	"unsafe"

	"golang.org/x/text/encoding/charmap"

	"lockchaos/internal/text/input"
)

// Text reads a whole file as UTF-8 with plain line ends. It accepts UTF-8, UTF-16 with a byte-order
// mark, and Windows-1252, with any line ends.
func Text(r io.Reader) (string, error) {
	b, err := readLines(r)
	if err == nil {
		b, err = plain(input.UTF8(b))
	}
	if errors.Is(err, input.TooLarge(input.Times)) {
		err = fmt.Errorf("%w: %s", err, exportLess)
	}
	return unsafe.String(unsafe.SliceData(b), len(b)), err // nobody else has b, and a copy would double the memory
}

func plain(b []byte) (_ []byte, err error) {
	if _, err := (&lineCheck{begun: true}).Write(b); err != nil { // the bytes of UTF-16 can hide a long line
		return nil, err
	}
	if !utf8.Valid(b) {
		b, err = fromWindows(b)
		if err != nil {
			return nil, err
		}
	}
	for _, pair := range [][2]string{{"\r\n", "\n"}, {"\r", "\n"}, {"\ufeff", ""}, {"\u200b", ""}, {"\u00a0", " "}, {"\u202f", " "}} {
		b = shorten(b, []byte(pair[0]), pair[1])
	}
	return b, nil
}

func fromWindows(b []byte) ([]byte, error) {
	var sizes [256]uint8
	for c := range sizes {
		sizes[c] = uint8(utf8.RuneLen(charmap.Windows1252.DecodeByte(byte(c))))
	}
	size := 0
	for _, c := range b {
		size += int(sizes[c])
	}
	if size > int(input.Times) {
		return nil, input.TooLarge(input.Times)
	}
	text := make([]byte, 0, size)
	for _, c := range b {
		text = utf8.AppendRune(text, charmap.Windows1252.DecodeByte(c))
	}
	return text, nil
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
