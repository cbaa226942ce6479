package pair

import (
	"fmt"

	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/engine/results"
)

// SidesOf resolves latest in the arguments of compare. It then means a result of the same kind as the other one.
func SidesOf(first, second string) (old, now string, err error) {
	a, unknown := resultstore.Gather(first) // after an error, it is latest, or compare reports the error
	newest := func(root string) (string, error) {
		r, err := resultstore.Newest(root, func(r *results.Result) bool { return !isRepeat(r) && (unknown != nil || r.Kind == a.Kind) })
		if r == nil || err != nil {
			return results.Latest(root)
		}
		return r.Dir, nil
	}
	now, err = call.ResolveLatest(second, newest)
	if err != nil {
		return "", "", err
	}
	old, err = call.ResolveLatest(first, func(root string) (string, error) { return baseline(root, now) })
	return old, now, err
}

// baseline returns the best result in root to compare another one with.
func baseline(root, other string) (string, error) {
	b, err := resultstore.Gather(other)
	if err != nil {
		return "", err
	}
	for _, fits := range b.Baselines() {
		a, err := resultstore.Newest(root, func(a *results.Result) bool { return fits(a) && !call.SameFolder(a.Dir, b.Dir) })
		if err != nil {
			return "", err
		}
		if a != nil {
			return a.Dir, nil
		}
	}
	return "", fmt.Errorf("%s has no result to compare with %s (%s)", root, other, b.Title())
}

// isRepeat reports whether a result comes from chaos run --failed on a suite with parts.
func isRepeat(r *results.Result) bool { return r.Parts != nil && r.Subject == "" }
