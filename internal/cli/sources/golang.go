package sources

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/text/input"
)

// goModules returns the folder of each Go module of the tree, by its path.
func (t *Tree) goModules() map[string]string {
	all := map[string]string{}
	for _, name := range t.named("go.mod") {
		all[goModuleIn(t.path(path.Dir(name)))] = path.Dir(name)
	}
	delete(all, "")
	return all
}

func goModuleIn(dir string) string {
	return modfile.ModulePath([]byte(text(filepath.Join(dir, "go.mod"))))
}

// goFolder returns the folder that a build must take for one that a go.work or a go.mod names, or "" if the sender has
// none. from is the folder of that file, as the receiver has it. module may be empty.
func (t *Tree) goFolder(from, folder, module string) string {
	if !filepath.IsAbs(folder) {
		folder = filepath.Join(from, folder)
	}
	folder = resolved(folder)
	if module == "" {
		module = goModuleIn(folder)
	}
	name, isOwn := inside(t.Clone, folder)
	if !isOwn {
		name, isOwn = inside(t.Dir, folder)
	}
	dir, isInTree := t.goModules()[module]
	switch {
	case isOwn && t.has(path.Join(name, "go.mod")):
		return t.path(name)
	case isInTree:
		return t.path(dir)
	case isOwn:
		return ""
	}
	return folder
}

// twin returns the receiver's folder for one of the tree.
func (t *Tree) twin(dir string) string {
	if name, ok := inside(t.Dir, dir); ok && t.Clone != "" {
		return filepath.Join(t.Clone, name)
	}
	return dir
}

// GoWork gets the modules of the tree ready for a build in dir, and returns the value of GOWORK. The workspace is the
// sender's, or else the receiver's. Its folders, and those of each replace, then lead into the tree.
func (t *Tree) GoWork(dir string) (string, error) {
	if err := t.redirectReplaces(); err != nil {
		return "", err
	}
	file, module := t.findGoWork(dir), above(dir, "go.mod")
	if _, isOurs := inside(t.Dir, module); file == "" || !isOurs {
		return "off", nil
	}
	work, err := modfile.ParseWork(file, []byte(text(file)), nil)
	if err != nil {
		return "", err
	}
	from, isSame := t.twin(filepath.Dir(file)), true
	redirect := func(folder, module string) string {
		to := t.goFolder(from, folder, module)
		isSame = isSame && (to == folder || to == filepath.Join(filepath.Dir(file), folder))
		return to
	}
	var folders []string
	for _, use := range slices.Clone(work.Use) {
		if to := redirect(use.Path, ""); to != "" && !slices.Contains(folders, to) {
			folders = append(folders, to)
		}
		err = errors.Join(err, work.DropUse(use.Path))
	}
	if !slices.Contains(folders, filepath.Dir(module)) { // it is the workspace of another project
		return "off", nil
	}
	for _, folder := range folders {
		work.AddNewUse(folder, "")
	}
	for _, r := range slices.Clone(work.Replace) {
		if r.New.Version == "" {
			err = errors.Join(err, work.AddReplace(r.Old.Path, r.Old.Version, orMissing(redirect(r.New.Path, r.Old.Path), t.Scratch), ""))
		}
	}
	if isSame || err != nil { // a vendor folder works only beside its own go.work
		return file, err
	}
	work.Cleanup()
	ours := filepath.Join(t.Scratch, "go.work")
	return ours, errors.Join(os.WriteFile(ours, modfile.Format(work.Syntax), 0o600), os.WriteFile(ours+".sum", []byte(text(file+".sum")), 0o600))
}

// orMissing replaces "" by a folder that does not exist, so that a build fails if it needs the module.
func orMissing(folder, scratch string) string {
	if folder == "" {
		return filepath.Join(scratch, "not-in-the-senders-commit")
	}
	return folder
}

// findGoWork returns the go.work for a folder of the tree, or "".
func (t *Tree) findGoWork(dir string) string {
	file := above(dir, "go.work")
	name, isInTree := inside(t.Dir, file)
	switch chosen := os.Getenv("GOWORK"); {
	case isInTree && slices.Contains(t.Files, name):
		return file
	case chosen == "off":
		return ""
	case filepath.IsAbs(chosen):
		return chosen
	case isInTree:
		return file
	}
	file = above(t.twin(dir), "go.work")
	if name, isOwn := inside(t.Clone, file); isOwn && slices.Contains(t.Changed, name) { // a later commit has added it
		return ""
	}
	return file
}

// above returns the nearest file of a name in dir or above it, or "".
func above(dir, name string) string {
	for ; !input.Exists(filepath.Join(dir, name)); dir = filepath.Dir(dir) {
		if dir == filepath.Dir(dir) {
			return ""
		}
	}
	return filepath.Join(dir, name)
}

// redirectReplaces rewrites each replace in a go.mod of the tree that leads out of the tree.
func (t *Tree) redirectReplaces() error {
	if t.isInPlace() {
		return nil
	}
	root, err := os.OpenRoot(t.Dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, name := range t.named("go.mod") {
		mod, err := modfile.Parse(name, []byte(text(t.path(name))), nil)
		if err != nil { // the build reports it, if it needs the module
			continue
		}
		isSame := true
		for _, r := range slices.Clone(mod.Replace) {
			if r.New.Version != "" || !filepath.IsAbs(r.New.Path) && filepath.IsLocal(path.Join(path.Dir(name), r.New.Path)) {
				continue
			}
			to := t.goFolder(t.twin(t.path(path.Dir(name))), r.New.Path, r.Old.Path)
			isSame, err = false, errors.Join(err, mod.AddReplace(r.Old.Path, r.Old.Version, orMissing(to, t.Scratch), ""))
		}
		if !isSame && err == nil {
			err = root.WriteFile(name, modfile.Format(mod.Syntax), 0o644)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// CheckGoBuild asks Go where it has found the packages of a build. saved and now have the modules that the sender's
// build and this one took from a release, as "PATH VERSION". saved is nil in an older file.
func (t *Tree) CheckGoBuild(ctx context.Context, build *exec.Cmd, tags string, saved, now []string) error {
	modules := t.goModules()
	for _, release := range now {
		module, _, _ := strings.Cut(release, " ")
		switch _, isInTree := modules[module]; {
		case saved == nil || slices.Contains(saved, release) || module == "Go":
		case isInTree:
			t.doubtCode("the build took %s, and the sender's did not. Add that module to your go.work", release)
		default:
			t.doubtDependencies("the build took %s, and the sender's did not", release)
		}
	}
	for _, release := range saved {
		if !slices.Contains(now, release) && !strings.HasPrefix(release, "Go ") {
			t.doubtDependencies("the sender's build took %s, and this one did not", release)
		}
	}
	const folders = `{{with .Module}}{{if or .Main (and .Replace (not .Replace.Version))}}{{.Path}} {{$.Dir}}{{"\n"}}{{end}}{{end}}`
	list := exec.CommandContext(ctx, "go", "list", "-deps", "-buildvcs=false", "-tags="+tags, "-f", folders)
	list.Dir, list.Env, list.SysProcAttr = build.Dir, build.Env, subprocess.Attributes()
	out, err := list.Output()
	if err != nil {
		return fmt.Errorf("go list: %w", err)
	}
	for line := range strings.Lines(string(out)) {
		module, dir, _ := strings.Cut(strings.TrimSpace(line), " ")
		_, isInTree := modules[module]
		_, isThere := inside(t.Dir, resolved(dir))
		_, isBorrowed := inside(t.Dir, dir)
		switch {
		case dir == "" || isThere:
		case isInTree && !isBorrowed:
			t.doubtCode("the build took %s from %s, and not from the sender's files", module, dir)
		default:
			t.doubtDependencies("the build took code from %s, which the sender's files lack", resolved(dir))
		}
	}
	return nil
}
