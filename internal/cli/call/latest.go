package call

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"lockchaos/internal/engine/results"
)

// Latest is the argument for the newest results. DIR/latest means the newest results in DIR.
const Latest = "latest"

// ResolveLatest returns the path that an argument stands for. newest chooses the result for latest.
func ResolveLatest(arg string, newest func(root string) (string, error)) (string, error) {
	if _, err := os.Stat(arg); !errors.Is(err, os.ErrNotExist) {
		return arg, nil
	}
	arg = filepath.Clean(arg)
	if filepath.Base(arg) != Latest {
		return "", fmt.Errorf("%s does not exist; %s stands for the newest results", arg, Latest)
	}
	root := results.DefaultRoot
	if arg != Latest {
		root = filepath.Dir(arg)
	}
	dir, err := newest(root)
	if errors.Is(err, os.ErrNotExist) {
		err = fmt.Errorf("there is no directory %s; chaos run writes results into %s", root, results.DefaultRoot)
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", arg, err)
	}
	return dir, nil
}

// CheckRoot returns an error if the directory for new results has the name "latest".
func CheckRoot(dir string) error {
	if filepath.Base(dir) == Latest {
		return fmt.Errorf("--results %s: %s stands for the newest results, so choose another name", dir, Latest)
	}
	return nil
}
