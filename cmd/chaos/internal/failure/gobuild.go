package failure

import (
	"context"
	"debug/buildinfo"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// A Go adapter travels as source, because its program contains each file of settings, and runs on one kind of machine.

// goBuild says how a replay builds a Go adapter. Its paths start at the root of the host.
type goBuild struct {
	// Program is in the folder of its main package.
	Program string `json:"program"`
	Tags    string `json:"tags,omitempty"`
}

// goProgram is a compiled Go adapter.
type goProgram struct {
	file     string
	source   string // the folder of its main package, or "" if the program itself travels
	tags     string
	versions []string
}

// addGoProgram reports whether a file is a Go program whose source it has added in its place.
func (h *host) addGoProgram(file string) bool {
	info, err := buildinfo.ReadFile(file)
	if err != nil || h.built.file != "" {
		return false
	}
	h.built = goProgram{file: file, versions: versionsOf(info)}
	for _, setting := range info.Settings {
		if setting.Key == "-tags" {
			h.built.tags = setting.Value
		}
	}
	beside, _ := h.goModules(filepath.Dir(file))
	here, _ := h.goModules(h.folder)
	sources := []string{goFolder(beside, info.Path), goFolder(here, info.Path)}
	if isFile(filepath.Join(filepath.Dir(file), "hostkit.go")) { // a program that was built from a list of files names no package
		sources = append(sources, filepath.Dir(file))
	}
	i := slices.IndexFunc(sources, func(dir string) bool { return goFiles(dir) != nil })
	if i < 0 || slices.Contains(h.included, file) {
		return false
	}
	h.built.source = sources[i]
	h.addAll(goFiles(sources[i]))
	return true
}

// versionsOf names Go, and each module of a program that does not come from a folder.
func versionsOf(info *buildinfo.BuildInfo) []string {
	all := []string{"Go " + strings.TrimPrefix(info.GoVersion, "go")}
	for _, m := range info.Deps {
		if m.Replace != nil {
			m = m.Replace
		}
		if strings.HasPrefix(m.Version, "v") {
			all = append(all, m.Path+" "+m.Version)
		}
	}
	return all
}

// rebuilt returns the place in which a replay builds the program.
func (p goProgram) rebuilt() string { return filepath.Join(p.source, filepath.Base(p.file)) }

// Builds reports whether the program of the host exists only after Build.
func (o *Opened) Builds() bool { return o.index.GoBuild != nil }

// Build builds a Go adapter. Call it only after the consent.
func (o *Opened) Build(ctx context.Context, out io.Writer) error {
	b := o.index.GoBuild
	if b == nil {
		return nil
	}
	cmd := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-tags="+b.Tags, "-o="+filepath.Base(b.Program))
	cmd.Dir = filepath.Join(o.Host, filepath.Dir(b.Program))
	cmd.Env = append(cmd.Environ(), "GOWORK=off", "GODEBUG=embedfollowsymlinks=1") // borrow makes links
	hasModule := false
	for _, f := range o.HostFiles {
		hasModule = hasModule || filepath.Base(f.Name) == "go.mod"
		if filepath.Base(f.Name) == "go.work" {
			cmd.Env = append(cmd.Env, "GOWORK="+filepath.Join(o.Host, f.Name))
		}
	}
	if !hasModule {
		cmd.Args = append(cmd.Args, goFiles(cmd.Dir)...)
	}
	fmt.Fprintln(out, "Building the adapter with go build.")
	if text, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot build the adapter: %w\n%s", err, strings.TrimSpace(string(text)+o.lacking()))
	}
	info, err := buildinfo.ReadFile(filepath.Join(o.Host, b.Program))
	if err == nil {
		fmt.Fprintf(out, "This replay has %s.\n", strings.Join(versionsOf(info), ", "))
	}
	return err
}

// lacking names each withheld file of which the receiver has no copy. The compiler may blame something else.
func (o *Opened) lacking() (lines string) {
	for _, name := range o.index.LeftOut {
		if !isFile(filepath.Join(o.Host, name)) {
			lines += fmt.Sprintf("The sender has withheld %q, and you have no copy.\n", name)
		}
	}
	return lines
}
