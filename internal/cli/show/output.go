package show

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"golang.org/x/term"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/clean"
)

// Save writes a file atomically, or to out if file is "".
func Save(out io.Writer, file string, write func(io.Writer) error) error {
	if file == "" {
		if err := write(out); err != nil {
			return exit.Harness(err)
		}
		return nil
	}
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return exit.Harness(fmt.Errorf("write %s: %w", file, err))
	}
	err := results.SaveBytes(filepath.Dir(file), filepath.Base(file), b.Bytes())
	switch {
	case errors.Is(err, os.ErrNotExist):
		return exit.Usage(fmt.Errorf("cannot write %s: there is no directory %s", file, filepath.Dir(file)))
	case err != nil:
		return exit.Harness(err)
	}
	return nil
}

// baseOf returns the directory of a report, or "" for standard output.
func baseOf(file string) string {
	if file == "" {
		return ""
	}
	return filepath.Dir(file)
}

// Columns returns the width of a terminal, or 0 for any other output.
func Columns(out io.Writer) int {
	width, live := Terminal(out)
	if !live {
		return 0
	}
	return width
}

// Terminal returns the width of the output. live is set if the output is a terminal.
func Terminal(out io.Writer) (width int, live bool) {
	const unknown = 120
	if s, ok := out.(*clean.Screen); ok {
		out = s.To
	}
	f, ok := out.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return unknown, false
	}
	width, _, err := term.GetSize(int(f.Fd()))
	if err != nil || width < 40 {
		return unknown, true
	}
	return width, true
}
