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
	"lockchaos/internal/report/progress"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/redact"
)

// Save writes a file atomically, or to out if file is "".
func Save(out io.Writer, file string, write func(io.Writer) error) error {
	if file == "" {
		return exit.Harness(write(out))
	}
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return exit.Harness(fmt.Errorf("write %s: %w", file, err))
	}
	return SaveBytes(file, b.Bytes())
}

// Answer writes the answer of a hammer or a comparison. Their JSON is the data of the result, which has the values.
func Answer(out io.Writer, format string, write func(io.Writer) error) error {
	if format != "json" {
		return write(out)
	}
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return err
	}
	public, err := redact.File(".json", b.Bytes())
	if err == nil {
		_, err = out.Write(public)
	}
	return err
}

// SaveBytes writes a file atomically.
func SaveBytes(file string, data []byte) error {
	err := results.SaveBytes(filepath.Dir(file), filepath.Base(file), data)
	if errors.Is(err, os.ErrNotExist) {
		return exit.Usage(fmt.Errorf("cannot write %s: there is no directory %s", file, filepath.Dir(file)))
	}
	return exit.Harness(err)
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
	const unknown = 120
	f, ok := clean.Behind(out).(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return 0
	}
	width, _, err := term.GetSize(int(f.Fd()))
	if err != nil || width < 40 {
		return unknown
	}
	return width
}

// Progress returns a display for work that is counted, such as runs.
func Progress(out io.Writer) *progress.Display {
	return progress.New(out, Columns(out), progress.Counted)
}
