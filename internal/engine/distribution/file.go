//go:build !js

package distribution

import (
	"errors"
	"fmt"
	"os"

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
