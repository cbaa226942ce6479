package gate

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"lockchaos/internal/text/input"
)

// Saved results cannot prove who has made them. So the user's cache has an empty file for each command that
// the user has started. Its name is a hash of the command, of its working folder, and of the folder of results.

// Remember notes that the admitted commands have saved results below a folder. If that fails, the user is only
// asked once more.
func Remember(results string) {
	state.Lock()
	defer state.Unlock()
	for _, command := range state.admitted {
		note, err := noteOf(command, results)
		if err == nil && os.MkdirAll(filepath.Dir(note), 0o700) == nil {
			_ = os.WriteFile(note, nil, 0o600)
		}
	}
}

// Remembers reports whether the user has started a command in the working folder before, and has saved its
// results above this path.
func Remembers(command []string, saved string) bool {
	at, err := input.RealPath(saved)
	for ; err == nil; at = filepath.Dir(at) {
		note, _ := noteOf(command, at) // after an error, it names no file
		if _, err := os.Stat(note); err == nil {
			return true
		}
		if at == filepath.Dir(at) {
			break
		}
	}
	return false
}

func noteOf(command []string, results string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	working, err := input.RealPath(".")
	if err != nil {
		return "", err
	}
	results, err = input.RealPath(results)
	if err != nil {
		return "", err
	}
	hash := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", command, working, results))
	return filepath.Join(cache, "lockchaos", "started", fmt.Sprintf("%x", hash)), nil
}
