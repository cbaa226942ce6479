package input

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decoded removes a byte-order mark, and converts the UTF-16 that such a mark announces. All other bytes pass
// unchanged, so the caller must check them.
func Decoded(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// CheckLine refuses a decoded line that is no text. Its errors quote nothing, because the line may hold a secret.
func CheckLine(line []byte) error {
	switch {
	case bytes.IndexByte(line, 0) >= 0:
		return errors.New("a zero byte: expected a text file in UTF-8, or in UTF-16 with a byte-order mark")
	case !utf8.Valid(line):
		return errors.New("not UTF-8: save the file as UTF-8, not as Windows-1252 or another code page")
	}
	return nil
}

// EncodingError names the first line of a file that is no text.
type EncodingError struct {
	File string // "" if the caller names the file
	Line int
	Err  error
}

func (e *EncodingError) Error() string {
	if e.File == "" {
		return fmt.Sprintf("line %d: %v", e.Line, e.Err)
	}
	return fmt.Sprintf("%s:%d: %v", e.File, e.Line, e.Err)
}

// Checked returns a decoded text without the end-of-file mark of DOS, and an *EncodingError if it is no text.
func Checked(decoded []byte, file string) ([]byte, error) {
	text, number := bytes.TrimRight(decoded, "\x1a"), 0
	for line := range bytes.Lines(text) {
		number++
		if err := CheckLine(line); err != nil {
			return text, &EncodingError{file, number, err}
		}
	}
	return text, nil
}

// UTF8 returns the content of a file, Decoded and Checked.
func UTF8(b []byte, file string) ([]byte, error) {
	text := bytes.NewBuffer(make([]byte, 0, len(b)+bytes.MinRead))
	_, _ = text.ReadFrom(Decoded(bytes.NewReader(b))) // neither the reader nor the decoder can fail
	return Checked(text.Bytes(), file)
}

// Text is like UTF8, and makes \n the only line end.
func Text(b []byte, file string) ([]byte, error) {
	b, err := UTF8(b, file)
	if bytes.IndexByte(b, '\r') >= 0 {
		b = bytes.ReplaceAll(bytes.ReplaceAll(b, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
	}
	return b, err
}

// ReadText returns the Text of a file, a pipe or a device.
func (l Limit) ReadText(path string) ([]byte, error) {
	b, err := l.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return Text(b, path)
}
