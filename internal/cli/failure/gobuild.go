package failure

import (
	"cmp"
	"context"
	"debug/buildinfo"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"golang.org/x/mod/modfile"

	"lockchaos/internal/sys/subprocess"
	"lockchaos/internal/text/input"
)

// A replay builds a Go adapter, because its program contains each file of settings, and runs on one kind of machine.

// goBuild says how a replay builds a Go adapter. Its paths start at the top of the project.
type goBuild struct {
	// Program is in the folder of its main package.
	Program string `json:"program"`
	Tags    string `json:"tags,omitempty"`
}

// from returns the same build for paths that start at a folder of the project. b may be nil.
func (b *goBuild) from(folder string) *goBuild {
	if b == nil || !below("/"+folder, "/"+b.Program) {
		return b
	}
	return &goBuild{Program: relative("/"+folder, "/"+b.Program), Tags: b.Tags}
}

// goProgram is a compiled Go adapter.
type goProgram struct {
	file     string
	source   string // the folder of its main package, or "" if the program itself travels
	tags     string
	versions []string
}

// goProgram describes a file if it is a Go program, and looks for its main package in the project.
func (p *project) goProgram(file string) goProgram {
	info, err := buildinfo.ReadFile(file)
	if err != nil {
		return goProgram{}
	}
	built := goProgram{file: file, versions: versionsOf(info)}
	for _, setting := range info.Settings {
		if setting.Key == "-tags" {
			built.tags = setting.Value
		}
	}
	var sources []string
	for _, dir := range []string{filepath.Dir(file), p.folder} {
		manifest := above(dir, p.root, "go.mod")
		data, _ := input.Source.ReadRegular(manifest) // a missing file names no module
		if rest, ok := strings.CutPrefix(info.Path+"/", modfile.ModulePath(data)+"/"); ok {
			sources = append(sources, filepath.Join(filepath.Dir(manifest), rest))
		}
	}
	for _, dir := range append(sources, filepath.Dir(file)) { // a program that was built from a list of files names no package
		if built.source == "" && goFiles(dir) != nil && below(p.root, dir) {
			built.source = dir
		}
	}
	return built
}

// above returns the nearest file of a name in dir or above it, up to top. It returns "" if there is none.
func above(dir, top, name string) string {
	for ; below(top, dir); dir = filepath.Dir(dir) {
		if file := filepath.Join(dir, name); input.IsFile(file) {
			return file
		}
		if dir == top {
			break
		}
	}
	return ""
}

// goFiles returns the source of the package in dir, without its tests.
func goFiles(dir string) (files []string) {
	entries, _ := os.ReadDir(dir) // a missing folder has none
	for _, e := range entries {
		if filepath.Ext(e.Name()) == ".go" && !strings.HasSuffix(e.Name(), "_test.go") {
			files = append(files, filepath.Join(dir, e.Name()))
		}
	}
	return files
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

// Build builds a Go adapter. Call it only after the consent.
func (o *Opened) Build(ctx context.Context, out io.Writer) error {
	b := o.index.GoBuild
	if b == nil {
		return nil
	}
	cmd := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-tags="+b.Tags, "-o="+filepath.Base(b.Program))
	cmd.Dir = filepath.Join(o.Host, filepath.Dir(b.Program))
	cmd.SysProcAttr = subprocess.Attributes()
	work, err := o.goWork(cmd.Dir)
	if err != nil {
		return fmt.Errorf("cannot build the adapter: %w", err)
	}
	cmd.Env = append(cmd.Environ(), "GOWORK="+work, "GODEBUG=embedfollowsymlinks=1") // borrow makes links
	isModule := above(cmd.Dir, o.Host, "go.mod") != ""
	if !isModule {
		cmd.Args = append(cmd.Args, goFiles(cmd.Dir)...)
	}
	fmt.Fprintln(out, "Building the adapter with go build.")
	if text, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot build the adapter: %w\n%s", err, strings.TrimSpace(string(text)+o.lacking()))
	}
	info, err := buildinfo.ReadFile(filepath.Join(o.Host, b.Program))
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "This replay has %s.\n", strings.Join(versionsOf(info), ", "))
	if o.tree == nil || !isModule {
		return nil
	}
	return o.tree.CheckGoBuild(ctx, cmd, b.Tags, o.versions, versionsOf(info))
}

// goWork returns the value of GOWORK for a build in dir.
func (o *Opened) goWork(dir string) (string, error) {
	if o.tree == nil {
		return cmp.Or(above(dir, o.Host, "go.work"), "off"), nil
	}
	return o.tree.GoWork(dir)
}

// lacking names each withheld file of which the receiver has no copy. The compiler may blame something else.
func (o *Opened) lacking() (lines string) {
	for _, name := range o.index.LeftOut {
		if !input.IsFile(filepath.Join(o.Host, name)) {
			lines += fmt.Sprintf("The sender has withheld %q, and you have no copy.\n", name)
		}
	}
	return lines
}
