package scenario

import "errors"

// A browser cannot run a library, so the playground is built without the catalogue.

func libraryNames() []string { return nil }

func namesLibrary(string) bool { return false }

func parseLibrary(string, map[string]any) (Lock, error) { return Lock{}, errors.ErrUnsupported }

// WithOptions returns the text unchanged.
func WithOptions(text string, _ map[string]any) (with string, ok bool) { return text, false }

func (l *Lock) expandLibrary() *problem { return nil }

// Title returns "".
func (l Lock) Title() string { return "" }

func (l Lock) hasSessionForm() bool { return false }

func scenarioOfBug(string) []byte { return nil }
