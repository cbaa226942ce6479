//go:build !js

package measured

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"lockchaos/internal/text/input"
)

// maxLines leaves room for an empty line after each value.
const maxLines = 2*MaxValues + 1000

// lineCheck takes a file piece by piece, and refuses it as early as possible.
type lineCheck struct {
	begun, utf16   bool
	feeds, returns int
	length         int // of the last line so far
}

func (c *lineCheck) Write(b []byte) (int, error) {
	if !c.begun && len(b) > 0 {
		c.begun, c.utf16 = true, b[0] >= 0xfe
	}
	for rest := b; len(rest) > 0; {
		piece := rest[:min(len(rest), MaxLine+1-c.length)]
		rest = rest[len(piece):]
		c.feeds, c.returns = c.feeds+bytes.Count(piece, []byte("\n")), c.returns+bytes.Count(piece, []byte("\r"))
		c.length += len(piece)
		if end := bytes.LastIndexAny(piece, "\r\n"); end >= 0 {
			c.length = len(piece) - end - 1
		}
		switch lines := max(c.feeds, c.returns); {
		case !c.utf16 && bytes.IndexByte(piece, 0) >= 0:
			return 0, errors.New("this is no text file: unpack it, or save it as CSV")
		case c.length > MaxLine:
			return 0, fmt.Errorf("line %d is longer than %d MiB: expected one time in each line", lines+1, MaxLine>>20)
		case lines > maxLines:
			return 0, fmt.Errorf("the file has more than %d lines: %s", maxLines, exportLess)
		}
	}
	return len(b), nil
}

// readLines checks a stream while it reads it. It checks a regular file first, which needs no memory.
func readLines(r io.Reader) ([]byte, error) {
	f, ok := r.(interface {
		fs.File
		io.ReaderAt
	})
	if !ok || input.Size(f) == 0 {
		return input.Times.Read(io.TeeReader(r, &lineCheck{}))
	}
	if size := input.Size(f); size <= int64(input.Times) {
		if _, err := io.Copy(&lineCheck{}, io.NewSectionReader(f, 0, size)); err != nil {
			return nil, err
		}
	}
	return input.Times.Read(f)
}
