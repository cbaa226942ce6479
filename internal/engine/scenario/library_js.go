package scenario

import (
	"errors"

	"lockchaos/internal/engine/lockspec"
)

// A browser cannot run a library, so the playground is built without the catalogue.

func libraryLock(lockspec.Spec) (Lock, error) { return Lock{}, errors.ErrUnsupported }

func (l *Lock) expandLibrary() *problem { return nil }

// Title returns "".
func (l Lock) Title() string { return "" }

func (l Lock) hasSessionForm() bool { return false }

func scenarioOfBug(string) []byte { return nil }
