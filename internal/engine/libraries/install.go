package libraries

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/kits"
	"lockchaos/internal/engine/libraries/toolchain"
)

// project returns the host as a project of its language.
func (h *Host) project() (toolchain.Toolchain, toolchain.Project) {
	main := cmp.Or(h.library.recipe.form(h.form).Host, h.library.recipe.Host)
	p := toolchain.Project{Main: main, Form: h.form, Packages: []toolchain.Package{{Name: h.library.PackageOf(h.form), Version: h.version}}}
	for _, text := range h.needs().Packages {
		at := strings.LastIndex(text, "@")
		p.Packages = append(p.Packages, toolchain.Package{Name: text[:at], Version: text[at+1:]})
	}
	return toolchain.For(h.library.Ecosystem), p
}

// kit returns the sources of the host with its build file, for the folder dir.
func (h *Host) kit(dir string) (kits.Kit, error) {
	tools, p := h.project()
	files := tools.BuildFiles(p)
	for _, name := range append([]string{p.Main}, h.needs().Files...) {
		content, err := folders.ReadFile(path.Join(h.library.recipe.folder, name))
		if err != nil {
			return kits.Kit{}, err
		}
		files[path.Base(name)] = bytes.TrimPrefix(content, []byte("//go:build ignore\n\n")) // our own module must not compile it
	}
	offered := kits.Kits()
	if h.IsElection() {
		offered = kits.ElectionKits()
	}
	return offered[slices.IndexFunc(offered, func(k kits.Kit) bool { return k.Name == tools.Kit })].With(dir, files), nil
}

// Kit returns the host as files that a team can change, in the folder lockhost.
func (h *Host) Kit() (kits.Kit, error) {
	const dir = "lockhost"
	k, err := h.kit(dir)
	tools, p := h.project()
	k.Name, k.Example = h.library.Name, dir+"/"+p.Main
	k.Build, k.Command = tools.ByHand(p, dir)
	k.Command += " " + h.form
	if h.Nodes == cluster.KindPostgres {
		k.Nodes = h.Nodes
	}
	return k, err
}

// commandFile has the command that runs an installed host in its folder.
const commandFile = "command.json"

// runtimeVariable passes the runtime of an ecosystem on to the hosts that this process starts. So they
// need not ask for it, which is slow.
func (h *Host) runtimeVariable() string {
	return "LOCKCHAOS_RUNTIME_" + strings.ToUpper(h.library.Ecosystem)
}

// place returns the folder of the installed host. Its name changes with the sources and the runtime.
// Without a runtime, any installation of these sources will do.
func (h *Host) place(sources kits.Kit, runtime string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("no folder for libraries: %w", err)
	}
	files, err := sources.Contents()
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintf(sum, "%q %q\n", name, files[name])
	}
	root := filepath.Join(cache, "lockchaos", "libraries")
	prefix := fmt.Sprintf("%s@%s-%.4x", h.library.Name, h.version, sum.Sum(nil))
	if runtime == "" {
		entries, _ := os.ReadDir(root) // it may be missing
		for _, e := range entries {
			if dir := filepath.Join(root, e.Name()); strings.HasPrefix(e.Name(), prefix) && installed(dir) != nil {
				return dir, err
			}
		}
	}
	return filepath.Join(root, fmt.Sprintf("%s-%.4x", prefix, sha256.Sum256([]byte(runtime)))), err
}

// installed returns the command of the host in dir, or nil if it must be installed.
func installed(dir string) (command []string) {
	text, err := os.ReadFile(filepath.Join(dir, commandFile))
	if err != nil || json.Unmarshal(text, &command) != nil || len(command) == 0 {
		return nil
	}
	if strings.HasPrefix(command[0], "./") {
		command[0] = filepath.Join(dir, command[0])
	}
	command[0], err = exec.LookPath(command[0])
	if err != nil {
		return nil
	}
	return command
}

// Install installs the library with the user's package manager, and builds the host, unless the user's
// cache has it. It tells log what it does.
func (h *Host) Install(ctx context.Context, log io.Writer) error {
	runtime := toolchain.For(h.library.Ecosystem).Runtime(ctx)
	_, _, err := h.install(ctx, runtime, log)
	return errors.Join(err, os.Setenv(h.runtimeVariable(), runtime))
}

func (h *Host) install(ctx context.Context, runtime string, log io.Writer) (dir string, command []string, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("cannot install %s: %w", h.Release(), err)
		}
	}()
	sources, err := h.kit("")
	if err != nil {
		return "", nil, err
	}
	dir, err = h.place(sources, runtime)
	if err != nil {
		return "", nil, err
	}
	if command := installed(dir); command != nil {
		return dir, command, nil
	}
	tools, p := h.project()
	if err := tools.Check(ctx); err != nil {
		return "", nil, err
	}
	lock, err := lockFolder(ctx, dir)
	if err != nil {
		return "", nil, err
	}
	defer lock.Close()
	if installed(dir) == nil { // another process may have done it meanwhile
		fmt.Fprintf(log, "installing %s with %s into %s\n", h.Release(), tools.Name, dir)
		if err := build(ctx, dir, sources, tools, p, log); err != nil {
			return "", nil, h.Explain(err)
		}
	}
	return dir, installed(dir), nil
}

// build fills dir anew. The command is written last, so half an installation never counts.
func build(ctx context.Context, dir string, sources kits.Kit, tools toolchain.Toolchain, p toolchain.Project, log io.Writer) error {
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	if _, err := sources.Write(dir); err != nil {
		return err
	}
	command, err := tools.Install(ctx, toolchain.Folder{Path: dir, Log: log}, p)
	if err != nil {
		return errors.Join(err, os.RemoveAll(dir))
	}
	text, _ := json.Marshal(command) // strings always have a JSON form
	return os.WriteFile(filepath.Join(dir, commandFile), text, 0o644)
}

// lockFolder waits until no other process installs into dir. Closing the file ends the lock.
func lockFolder(ctx context.Context, dir string) (*os.File, error) {
	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		return nil, err
	}
	f, err := os.Create(dir + ".lock")
	for err == nil {
		err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if err == nil {
			return f, nil
		}
		if errors.Is(err, syscall.EWOULDBLOCK) {
			time.Sleep(100 * time.Millisecond)
			err = context.Cause(ctx)
		}
	}
	_ = f.Close()
	return nil, err
}

// Start replaces this process by the host.
func (h *Host) Start(ctx context.Context) error {
	runtime, known := os.LookupEnv(h.runtimeVariable())
	if !known {
		runtime = toolchain.For(h.library.Ecosystem).Runtime(ctx)
	}
	dir, command, err := h.install(ctx, runtime, os.Stderr)
	if err != nil {
		return err
	}
	if command == nil {
		return fmt.Errorf("the adapter in %s cannot be started: remove this folder", dir)
	}
	if err := os.Chdir(dir); err != nil {
		return err
	}
	return syscall.Exec(command[0], append(command, h.form), os.Environ())
}
