//go:build !linux || !amd64

package wallclock

import (
	"errors"
	"time"
)

func shift(int, time.Duration) error {
	return errors.New("the clock of this server can be set only on Linux with amd64")
}
