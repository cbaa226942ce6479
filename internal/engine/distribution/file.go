//go:build !js

package distribution

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"time"

	"lockchaos/internal/engine/distribution/measured"
)

// FileText returns the content of a file of measured values.
func FileText(path string) (string, error) {
	f, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return "", fmt.Errorf("no file has this name; expected %s", Forms)
	}
	if err != nil {
		return "", err
	}
	defer f.Close()
	return measured.Text(f)
}

// file reads measured values.
func file(path string) (Law, error) {
	text, err := FileText(path)
	if err != nil {
		return Law{}, err
	}
	t, err := measured.Parse(text, measured.Options{})
	if err != nil {
		return Law{}, err
	}
	return Of(t)
}

// Read reads a list or a table of times with units. It skips empty lines and lines that start with #.
func Read(r io.Reader) ([]time.Duration, error) {
	text, err := measured.Text(r)
	if err != nil {
		return nil, err
	}
	t, err := measured.Parse(text, measured.Options{})
	if err != nil {
		return nil, err
	}
	var values []time.Duration
	for _, v := range t.Values {
		values = append(values, time.Duration(math.Round(v*float64(time.Second))))
	}
	return values, nil
}
