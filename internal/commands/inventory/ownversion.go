package inventory

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"

	"lockchaos/internal/commands/inventory/manifests"
	catalogue "lockchaos/internal/engine/libraries"
	"lockchaos/internal/engine/lockspec"
)

// WithVersion adds to the name of a library the version that the code in a folder uses. Options may follow the
// name, as in redisson:kind=fair. A file in place of the folder overrides the others beside it.
func WithVersion(lock, folder string) (string, error) {
	spec, _ := lockspec.Parse(lock) // a wrong text names no library
	all := catalogue.Installable()
	i := slices.IndexFunc(all, func(l catalogue.Library) bool { return l.Name == spec.Release() })
	if i < 0 {
		return "", fmt.Errorf("the lock %q is not the bare name of a library: write only the name, such as redis-py", lock)
	}
	root, inside, err := repositoryOf(folder)
	if err != nil {
		return "", err
	}
	l := all[i]
	l.Packages = append([]string{l.PackageOf(spec.Settings.Value(lockspec.Kind))}, l.Packages[1:]...)
	tree := manifests.New(os.DirFS(root))
	info, err := os.Stat(folder)
	isFile := err == nil && !info.IsDir()
	if isFile {
		tree.Prefer(path.Join(inside, info.Name()), l.Ecosystem)
	}
	v := tree.Version(inside+"/code", l.Ecosystem, l.Packages)
	if err := tree.Err(); err != nil {
		return "", fmt.Errorf("in %s: %w", root, err)
	}
	switch v.Precision {
	case manifests.Exact, manifests.Declared: // the result names the version that was tested
		return spec.WithVersion(v.Text).String(), nil
	case manifests.NotFound:
		if isFile {
			return "", fmt.Errorf("%s does not name the package %s: name the manifest that does, or its folder", folder, l.Packages[0])
		}
		return "", fmt.Errorf("no manifest in %s or above it names the package %s: name the folder of the module that uses it", folder, l.Packages[0])
	}
	return "", fmt.Errorf("the version of %s in %s is not exact (%s): pin it, or commit a lock file", l.Packages[0], folder, v.Text)
}

// repositoryOf returns the top of the git repository of a folder, and the way from there. Without one, the folder is the top.
func repositoryOf(folder string) (root, inside string, err error) {
	folder, err = filepath.Abs(folder)
	if err != nil {
		return "", "", err
	}
	info, err := os.Stat(folder)
	if err != nil {
		return "", "", err
	}
	if !info.IsDir() {
		folder = filepath.Dir(folder)
	}
	for root = folder; root != filepath.Dir(root); root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, ".git")); err == nil {
			inside, err = filepath.Rel(root, folder)
			return root, filepath.ToSlash(inside), err
		}
	}
	return folder, ".", nil
}
