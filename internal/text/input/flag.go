package input

import (
	"fmt"
	"strings"
)

// FlagError is a wrong value of a flag. A suite reports it at the key of the same name.
type FlagError struct {
	Name    string // without dashes
	Problem error  // it begins with the value, if it quotes one
	quotes  bool
}

// BadValue returns the error of a flag. The text begins with the value: "0: expected more than 0".
func BadValue(flag, format string, args ...any) error {
	return &FlagError{flag, fmt.Errorf(format, args...), true}
}

// BadFlag blames a flag for an error. It returns nil for nil.
func BadFlag(flag string, err error) error {
	if err == nil {
		return nil
	}
	return &FlagError{Name: flag, Problem: err}
}

func (e *FlagError) Error() string {
	if e.quotes {
		return "--" + e.Name + " " + e.Problem.Error()
	}
	return "--" + e.Name + ": " + e.Problem.Error()
}

func (e *FlagError) Unwrap() error { return e.Problem }

// WithoutFlag returns the problem in the saved text of a FlagError.
func WithoutFlag(flag, text string) string {
	return strings.TrimLeft(strings.TrimPrefix(text, "--"+flag), ": ")
}
