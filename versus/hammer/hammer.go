// Package hammer has the released names of lockchaos/hammer. New code imports that package.
package hammer

import (
	"context"
	"io"

	"lockchaos/hammer"
	"lockchaos/results"
	"lockchaos/runner"
)

// The folder of a hammer has it as JSON in File, and as HTML in Page.
const (
	File = hammer.File
	Page = hammer.Page
)

// These types are no aliases, so that they keep their released package, also for reflection.
type (
	// Call is first a plan, and after Run also its result.
	Call hammer.Call
	// Options describe a hammer. Start from Defaults.
	Options hammer.Options
)

// Defaults returns the options of a bare call.
func Defaults() Options { return Options(hammer.Defaults()) }

// Plan checks the options. Its errors are the user's.
func Plan(o Options) (*Call, error) {
	c, err := hammer.Plan(hammer.Options(o))
	return (*Call)(c), err
}

func (c *Call) moved() *hammer.Call { return (*hammer.Call)(c) }

// Batch calls [hammer.Call.Batch].
func (c *Call) Batch() (batch runner.Batch, needed []string) { return c.moved().Batch() }

// Run calls [hammer.Call.Run].
func (c *Call) Run(ctx context.Context, batch runner.Batch, progress io.Writer, columns int) (done bool, err error) {
	return c.moved().Run(ctx, batch, progress, columns)
}

// Write calls [hammer.Call.Write].
func (c *Call) Write(w io.Writer, format, dir string, columns int) error {
	return c.moved().Write(w, format, dir, columns)
}

// Describe calls [hammer.Call.Describe].
func (c *Call) Describe() *results.Result { return c.moved().Describe() }

// UnmarshalJSON calls [hammer.Call.UnmarshalJSON].
func (c *Call) UnmarshalJSON(text []byte) error { return c.moved().UnmarshalJSON(text) }
