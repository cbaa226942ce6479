// Package hammer has the released names of lockchaos/hammer. New code imports that package.
package hammer

import "lockchaos/hammer"

// The folder of a hammer has it as JSON in File, and as HTML in Page.
const (
	File = hammer.File
	Page = hammer.Page
)

type (
	// Call is first a plan, and after Run also its result.
	Call = hammer.Call
	// Options describe a hammer. Start from Defaults.
	Options = hammer.Options
)

// Defaults returns the options of a bare call.
func Defaults() Options { return hammer.Defaults() }

// Plan checks the options. Its errors are the user's.
func Plan(o Options) (*Call, error) { return hammer.Plan(o) }
