package sources

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/text/input"
)

const nodeModules = "node_modules"

// installed returns the entries of a node_modules. A scoped package has two parts in its name, and so has a program.
func installed(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // Node cannot read them either
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), "@") && e.Name() != ".bin" {
			names = append(names, e.Name())
			continue
		}
		for _, inner := range installed(filepath.Join(dir, e.Name())) {
			names = append(names, path.Join(e.Name(), inner))
		}
	}
	return names
}

// mirror writes a node_modules with a link for each package of the receiver. Those of the project's own packages lead
// into the tree. top is the folder of the receiver that stands for the top of the tree.
func (t *Tree) mirror(root *os.Root, name, own, top string) error {
	if err := root.Mkdir(name, 0o700); err != nil {
		return err
	}
	var borrowed, redirected []string
	for _, pkg := range installed(own) {
		link, to := path.Join(name, pkg), filepath.Join(own, pkg)
		if next, err := os.Readlink(to); err == nil && path.Dir(pkg) == ".bin" { // it leads to a package of the same node_modules
			to = next
		} else if dir := t.ownPackage(pkg, to, resolved(top)); dir != "" {
			redirected = append(redirected, pkg)
			to = t.path(dir)
		} else {
			borrowed = append(borrowed, pkg)
		}
		if err := root.MkdirAll(path.Dir(link), 0o700); err != nil {
			return err
		}
		if err := root.Symlink(to, link); err != nil {
			return err
		}
	}
	t.checkDependents(own, borrowed, redirected)
	return nil
}

// ownPackage returns the folder of the tree that must replace an installed package, or "".
func (t *Tree) ownPackage(pkg, file, top string) string {
	js, target := t.jsProject(), resolved(file)
	name, isOwn := inside(top, target)
	_, isLocal := js.local[pkg]
	isCopy, dir := slices.Contains(strings.Split(target, "/"), nodeModules), js.folderOf(pkg)
	switch {
	case strings.HasPrefix(pkg, "."):
	case !isCopy && isOwn && t.Tracks(name):
		return name
	case dir != "" && t.Tracks(dir) && input.IsFolder(t.path(dir)) && (!isCopy || isLocal && !t.isCopyOf(dir, target)):
		return dir
	case !js.imported[pkg]:
	case isCopy && dir != "" && (slices.Contains(t.Changed, dir) || t.Tracks(dir) && !t.isCopyOf(dir, target)):
		t.doubtCode("your installed %s may differ from %s of the sender", pkg, dir)
	case !isCopy && (isOwn && t.Clone != "" && len(t.Changed) > 0 || js.folders[pkg] != nil):
		t.doubtCode("the package %s is a link to %s, which is not the sender's", pkg, target)
	case !isCopy:
		t.doubtDependencies("the package %s is a link to %s, which the sender's files lack", pkg, target)
	}
	return ""
}

// Tracks reports whether the sender has a file at or below a name. A submodule does not count.
func (t *Tree) Tracks(name string) bool {
	return t.has(name) && slices.ContainsFunc(t.Files, func(file string) bool { return isAtOrBelow(name, file) })
}

// isCopyOf reports whether the code in another folder is that of a folder of the tree. A copy may lack files, such as tests.
func (t *Tree) isCopyOf(dir, other string) bool {
	if !input.IsFolder(t.path(dir)) { // an archive
		return true
	}
	same := true
	_ = fs.WalkDir(os.DirFS(other), ".", func(name string, d fs.DirEntry, err error) error { // an unreadable file cannot run
		switch {
		case err != nil:
		case d.Name() == nodeModules && d.IsDir():
			return fs.SkipDir
		case slices.Contains(jsEndings, path.Ext(name)) && text(filepath.Join(other, name)) != text(t.path(path.Join(dir, name))):
			same = false
			return fs.SkipAll
		}
		return nil
	})
	return same
}

// checkDependents doubts an installed package that needs one of the project's own. Node looks for that beside the real
// place of the installed one, and so in the receiver's node_modules.
func (t *Tree) checkDependents(own string, borrowed, redirected []string) {
	js := t.jsProject()
	differs := func(pkg, file string) bool {
		dir := js.folderOf(pkg)
		if dir == "" {
			dir, _ = inside(t.Clone, resolved(file))
		}
		return input.Exists(file) && (len(t.Changed) > 0 && slices.ContainsFunc(t.Changed, func(name string) bool { return isAtOrBelow(dir, name) }) || !t.isCopyOf(dir, file))
	}
	for _, pkg := range borrowed {
		target := resolved(filepath.Join(own, pkg))
		neighbours := strings.TrimSuffix(target, "/"+pkg) // pnpm has a node_modules for each package
		for needed := range readPackage(target).needs() {
			_, isLocal := js.local[needed]
			if (isLocal || slices.Contains(redirected, needed)) && differs(needed, filepath.Join(neighbours, needed)) {
				t.doubtCode("the installed package %s loads your own copy of %s, which differs from the sender's", pkg, needed)
			}
		}
	}
}

// inspectPackages is mirror for a working tree that we must not change. Its links may lead to another working tree.
func (t *Tree) inspectPackages(name, own string) {
	js := t.jsProject()
	for _, pkg := range installed(own) {
		dir, target := js.folderOf(pkg), resolved(filepath.Join(own, pkg))
		switch {
		case !js.imported[pkg]:
		case dir != "" && t.Tracks(dir) && target != t.path(dir) && !t.isCopyOf(dir, target):
			t.doubtCode("%s leads to %s, which differs from %s of the sender", path.Join(name, pkg), target, dir)
		case dir == "" && !strings.Contains(target, "/"+nodeModules+"/") && !strings.HasPrefix(target, t.Dir+"/"):
			t.doubtDependencies("the package %s is a link to %s, which the sender's files lack", pkg, target)
		}
	}
}

// inspectOuterPackages inspects the packages that Node finds outside the working tree. It looks above a git worktree that
// has none of its own, and in NODE_PATH.
func (t *Tree) inspectOuterPackages() {
	dirs := filepath.SplitList(os.Getenv("NODE_PATH"))
	if t.isInPlace() {
		dirs = append(dirs, above(t.path(t.Folder), nodeModules))
	}
	for _, dir := range dirs {
		if _, isOwn := inside(t.Clone, resolved(dir)); filepath.IsAbs(dir) && !isOwn {
			t.inspectPackages(dir, dir)
		}
	}
}
