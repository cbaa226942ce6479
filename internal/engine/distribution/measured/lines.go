//go:build !js

package measured

import (
	"bytes"
	"fmt"
	"io"

	"lockchaos/internal/text/input"
)

// maxLines leaves room for an empty line after each value.
const maxLines = 2*MaxValues + 1000

// lineCheck takes a file piece by piece, and refuses it as early as possible.
type lineCheck struct {
	feeds, returns int
	length         int // of the last line so far
}

func (c *lineCheck) Write(b []byte) (int, error) {
	for rest := b; len(rest) > 0; {
		piece := rest[:min(len(rest), MaxLine+1-c.length)]
		rest = rest[len(piece):]
		if before, _, isBinary := bytes.Cut(piece, []byte{0}); isBinary { // it may have no line ends
			return 0, &input.EncodingError{Line: c.feeds + bytes.Count(before, []byte("\n")) + 1, Err: input.CheckLine(piece)}
		}
		c.feeds, c.returns = c.feeds+bytes.Count(piece, []byte("\n")), c.returns+bytes.Count(piece, []byte("\r"))
		c.length += len(piece)
		if end := bytes.LastIndexAny(piece, "\r\n"); end >= 0 {
			c.length = len(piece) - end - 1
		}
		switch lines := max(c.feeds, c.returns); {
		case c.length > MaxLine:
			return 0, fmt.Errorf("line %d is longer than %d MiB: expected one time in each line", lines+1, MaxLine>>20)
		case lines > maxLines:
			return 0, fmt.Errorf("the file has more than %d lines: %s", maxLines, exportLess)
		}
	}
	return len(b), nil
}

// readLines checks the decoded text while it reads it.
func readLines(r io.Reader) ([]byte, error) {
	if input.Size(r) > int64(input.Times) {
		return nil, input.TooLarge(input.Times)
	}
	return input.Times.Read(io.TeeReader(input.Decoded(r), &lineCheck{}))
}
