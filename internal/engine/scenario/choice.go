package scenario

import (
	"slices"
	"strings"

	"lockchaos/internal/text/input"
)

// Choice is the parsed value of --lock, together with --option and --nodes.
type Choice struct {
	Lock
	// Text names the same lock for ParseLock. Manifests and repeat commands store it.
	Text      string
	IsLibrary bool
}

// Choose reads the values of --lock, --option and --nodes. The last two may be empty. Only a library takes the
// options, so the caller must apply or refuse those of another lock.
func Choose(lock string, options map[string]any, nodes string) (c Choice, err error) {
	c.Text, c.IsLibrary = WithOptions(lock, options)
	c.Lock, err = ParseLock(c.Text)
	if err != nil || nodes == "" {
		return c, err
	}
	text, err := OnNodes(c.Text, nodes)
	if err != nil {
		return c, input.BadFlag("nodes", err)
	}
	return Choose(text, nil, "")
}

// PreferNodes returns the lock on these nodes, or unchanged if it has its own.
func (c Choice) PreferNodes(nodes string) Choice {
	if with, err := Choose(c.Text, nil, nodes); err == nil {
		return with
	}
	return c
}

// PreferKind returns this kind of a library. It returns the lock unchanged if that names a kind, or lacks this one.
func (c Choice) PreferKind(kind string) Choice {
	if with, err := Choose(c.Text, map[string]any{"kind": kind}, ""); err == nil {
		return with
	}
	return c
}

// Set returns a library with another value for an option.
func (c Choice) Set(option, value string) (Choice, error) {
	others := slices.DeleteFunc(strings.Split(c.Text, ":"), func(part string) bool { return strings.HasPrefix(part, option+"=") })
	return Choose(strings.Join(others, ":"), map[string]any{option: value}, "")
}
