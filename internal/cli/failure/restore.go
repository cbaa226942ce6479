package failure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/cli/git"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/program"
)

// This file finds the code of the saved adapter.

// Use says what the receiver wants of the saved adapter.
type Use int

const (
	// Repeat repeats the saved run.
	Repeat Use = iota
	// Control runs it as the control of another adapter, and ControlOfItself as that of its own fixed code.
	Control
	ControlOfItself
)

// Restore gets the code of the saved adapter ready, and runs none of it. It returns the folder in which the adapter
// starts, and lines that describe its code.
func (o *Opened) Restore(ctx context.Context, use Use) (folder, about string, err error) {
	x, clone := o.index, git.Around(ctx, ".")
	if unzippedAt(string(clone)) != "" { // the settings of a stranger's repository can start programs
		clone = ""
	}
	hasFiles, hasCommit := len(o.HostFiles) > 0, clone.Has(ctx, x.Commit, "")
	isAtCommit := func() bool {
		head, isClean := git.Head()
		return head == x.Commit && (isClean || x.Dirty)
	}
	switch {
	case hasFiles && o.packed == nil: // it was unzipped, and may have the receiver's packages
	case hasCommit && (hasFiles || (use != Repeat || !isAtCommit()) && o.isIn(ctx, clone)):
		about = "  the files of the commit " + x.Commit + "\n"
		err = o.export(ctx, clone)
	case hasFiles:
		err = o.unpack(ctx, "")
	case clone != "" && x.Commit != "" && !hasCommit && !x.Dirty:
		return "", "", fmt.Errorf("your clone lacks the sender's commit. Get it with:\n  git fetch origin %s\n%s", x.Commit, o.AskForCode())
	case use == ControlOfItself:
		return "", "", fmt.Errorf("the code from before your fix was never committed. %s", o.AskForCode())
	default:
		if o.Host, err = input.RealPath("."); clone != "" && x.Commit != "" {
			o.Host = string(clone)
		} else {
			o.index.Folder, o.index.GoBuild = ".", x.GoBuild.from(x.Folder)
		}
		about = "  none, so it runs your own copy of the project, as it is now\n"
		for _, name := range x.LeftOut {
			o.useInterpreter(name)
		}
		if err == nil && hasCommit && isAtCommit() {
			err = o.inspectInPlace(ctx, clone)
		}
	}
	if err != nil {
		return "", "", err
	}
	folder = filepath.Join(o.Host, o.index.Folder)
	if code := o.code(); code != "" && !input.Exists(filepath.Join(o.Host, code)) {
		return "", "", fmt.Errorf("the file lacks the adapter's code (%s). %s", oneLine(code), o.whereCodeIs())
	}
	about += List(o.HostFiles)
	if x.Dirty && !hasFiles {
		about += "The sender had uncommitted changes, so this code may differ from that of the run.\n"
	}
	if b := o.index.GoBuild; b != nil {
		about += "go build would compile the package " + oneLine("./"+filepath.Dir(b.Program)) + " first, and download the modules that it needs.\n"
	}
	return folder, about, nil
}

// code returns the adapter's script, program or Go package within the project, or "" if that is unknown.
func (o *Opened) code() string {
	if b := o.index.GoBuild; b != nil {
		return filepath.Dir(b.Program)
	}
	if file := programOf(o.lock.Command); file != "" && !filepath.IsAbs(file) && isStarted(o.lock.Command, file) {
		return filepath.Join(o.index.Folder, file)
	}
	return ""
}

// isIn reports whether the sender's commit has the adapter.
func (o *Opened) isIn(ctx context.Context, clone git.Clone) bool {
	return clone.Has(ctx, o.index.Commit, strings.TrimPrefix(path.Join("/", o.code()), "/"))
}

func (o *Opened) whereCodeIs() string {
	place := "your own copy of the sender's project"
	if o.index.Commit != "" {
		place = "a clone of the sender's repository"
	}
	return "Replay it in " + place + ". " + o.AskForCode()
}

// AskForCode returns a sentence with the sender's command that packs the code.
func (o *Opened) AskForCode() string {
	root := relative(filepath.Join("/", o.index.Folder), "/")
	return "The sender can pack the whole project, or name fewer files:\n  " + o.packAgain("--include="+program.Quote(root))
}

// export writes the sender's commit, and then the packed files. It links what no commit has from the clone, such as
// packages and settings.
func (o *Opened) export(ctx context.Context, clone git.Clone) error {
	if err := clone.Export(ctx, o.index.Commit, o.Host); err != nil {
		return err
	}
	if err := o.unpack(ctx, clone); err != nil {
		return err
	}
	untracked, err := clone.Untracked(ctx)
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(o.Host)
	if err != nil {
		return err
	}
	defer root.Close()
	o.tree.Inspect(slices.DeleteFunc(slices.Clone(untracked), o.tree.Tracks))
	for _, name := range untracked {
		own := filepath.Join(string(clone), name)
		isBuilt := o.index.GoBuild != nil && (name == o.index.GoBuild.Program || path.Ext(name) == ".go" || isGoVendor(own))
		if !isBuilt && path.Base(name) != "__pycache__" && o.tree.Borrow(root, name, own) == nil { // the name may be taken
			o.HostFiles = append(o.HostFiles, Entry{Name: name, Remark: "in no commit, so it uses yours"})
		}
	}
	// The sender may have had these folders on the search path, and the receiver need not.
	o.index.PythonPath = append(o.index.PythonPath, cmp.Or(o.index.Folder, "."), path.Join(o.index.Folder, "src"))
	return o.tree.RedirectLinks(root)
}

// isGoVendor reports whether go mod vendor has written a folder. It has copies of the working tree's other modules.
func isGoVendor(dir string) bool { return input.IsFile(filepath.Join(dir, "modules.txt")) }

// unpack writes the packed files. clone is empty unless the folder has an export of it.
func (o *Opened) unpack(ctx context.Context, clone git.Clone) error {
	root, err := os.OpenRoot(o.Host)
	if err != nil {
		return err
	}
	defer root.Close()
	for name, c := range o.packed {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err := errors.Join(root.MkdirAll(path.Dir(name), 0o700), root.WriteFile(name, c.data, c.mode())); err != nil {
			return err
		}
	}
	if err := o.readTree(ctx, clone); err != nil {
		return err
	}
	o.borrow(root)
	return root.MkdirAll(cmp.Or(o.index.Folder, "."), 0o700)
}
