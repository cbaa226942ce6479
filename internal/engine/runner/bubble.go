package runner

import (
	"context"
	"fmt"
	"io"

	"lockchaos/internal/sys/standstill"
)

// DoIn is like Do, in a bubble of virtual time. If the clock stands still, the error names the run, and the caller must
// not read r.Keep.
func (r Run) DoIn(bubble func(func()), w World, out io.Writer) error {
	var err error
	do := func() { err = r.Do(context.Background(), w, out) }
	if still := standstill.Catch(func() { bubble(do) }); still != nil {
		return fmt.Errorf("%s, seed %d: %w", r.Name, r.Seed, still)
	}
	return err
}
