package history

import "errors"

// The playground reads no history, and the JSON library would add a seventh to its download.
func strict([]byte, any) error { return errors.ErrUnsupported }
