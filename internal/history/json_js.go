package history

import (
	"encoding/json"
	"errors"
	"io"
)

// The faster library would add a seventh to the playground's download.

type encoder = json.Encoder

func newEncoder(w io.Writer) *encoder { return json.NewEncoder(w) }

// strict reads nothing, because a browser has no saved histories.
func strict([]byte, any) error { return errors.ErrUnsupported }
