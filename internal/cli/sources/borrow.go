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

// Borrow gives the tree a file or a folder of the receiver. It fails if the name is taken. root is that of Dir.
//
// Node and Python follow a link before they look for the neighbours of a file, so code gets a copy.
func (t *Tree) Borrow(root *os.Root, name, own string) error {
	if _, err := root.Lstat(name); err == nil {
		return fs.ErrExist
	}
	target, isOwn := inside(t.Clone, resolved(own))
	switch {
	case path.Base(name) == nodeModules && t.mayRun(node) && input.IsFolder(own):
		return t.mirror(root, name, own, strings.TrimSuffix(own, "/"+name))
	case isOwn && target != name && isLink(own) && t.has(target):
		return root.Symlink(t.path(target), name)
	case input.IsFolder(own) && t.mayRun(node) && t.jsProject().loads(name):
		return t.copyFolder(root, name, own)
	case !input.IsFolder(own) && slices.Contains(scriptEndings, path.Ext(name)):
		return copyFile(root, name, own)
	}
	return root.Symlink(own, name)
}

var scriptEndings = slices.Concat(jsEndings, []string{".py", ".php", ".rb"})

func isLink(file string) bool {
	_, err := os.Readlink(file)
	return err == nil
}

func copyFile(root *os.Root, name, own string) error {
	info, err := os.Stat(own)
	if err != nil || !info.Mode().IsRegular() {
		return root.Symlink(own, name)
	}
	data, err := os.ReadFile(own)
	if err != nil {
		return err
	}
	return root.WriteFile(name, data, info.Mode().Perm())
}

// copyFolder copies the code in a folder, and links its other files.
func (t *Tree) copyFolder(root *os.Root, name, own string) error {
	entries, err := os.ReadDir(own)
	if err == nil {
		err = root.Mkdir(name, 0o700)
	}
	for _, e := range entries {
		borrow := t.Borrow
		if e.IsDir() && e.Name() != nodeModules {
			borrow = t.copyFolder
		}
		if err == nil {
			err = borrow(root, path.Join(name, e.Name()), filepath.Join(own, e.Name()))
		}
	}
	return err
}

// RedirectLinks turns each committed link that leads into the receiver's working tree to the same place in the tree.
func (t *Tree) RedirectLinks(root *os.Root) error {
	for _, name := range t.Files {
		to, err := root.Readlink(name)
		if err != nil || !filepath.IsAbs(to) {
			continue
		}
		if target, isOwn := inside(t.Clone, resolved(to)); isOwn {
			if err := root.Remove(name); err != nil {
				return err
			}
			if err := root.Symlink(t.path(target), name); err != nil {
				return err
			}
		}
	}
	return nil
}
