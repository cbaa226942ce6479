package toolchain

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/text/input"
)

var npm = Toolchain{
	Name: "npm", Kit: "node", BuildFiles: packageJSON, Install: installNPM,
	ByHand: func(p Project, dir string) (build, run string) {
		return fmt.Sprintf("%s --prefix %s", strings.Join(npmInstall, " "), dir), "node " + dir + "/" + p.Main
	},
	runtime: []string{"node", "--version"},
	tools:   []tool{{"Node.js", "apt-get install nodejs", []string{"node"}}, {"npm", "apt-get install npm", []string{"npm"}}},
}

// npmInstall ignores the peers of a package, because old versions demand an old client for no reason.
var npmInstall = []string{"npm", "install", "--ignore-scripts", "--legacy-peer-deps", "--no-package-lock", "--no-audit", "--no-fund"}

func packageJSON(p Project) map[string][]byte {
	dependencies := map[string]string{}
	for _, pkg := range p.Packages {
		dependencies[pkg.Name] = pkg.Version
	}
	text, _ := json.MarshalIndent(map[string]any{"private": true, "dependencies": dependencies}, "", "  ") // strings always have a JSON form
	return map[string][]byte{"package.json": append(text, '\n')}
}

func installNPM(ctx context.Context, f Folder, p Project) ([]string, error) {
	if err := fetchNPM(ctx, f); err != nil {
		return nil, err
	}
	library := p.Packages[0]
	text, err := os.ReadFile(filepath.Join(f.Path, "node_modules", library.Name, "package.json"))
	if err != nil {
		return nil, err
	}
	var got struct{ Version string }
	if err := json.Unmarshal(text, &got); err != nil {
		return nil, fmt.Errorf("package.json of %s: %w", library.Name, err)
	}
	if strings.TrimPrefix(got.Version, "v") != library.Version {
		return nil, otherVersion(library, got.Version)
	}
	command := []string{"node", p.Main}
	err = f.tryHost(ctx, command, p)
	switch output := outputOf(err); {
	case err == nil:
		return command, nil
	case strings.Contains(output, "SyntaxError"), strings.Contains(output, "ERR_REQUIRE_ESM"):
		return nil, withRemedy(err, "This version needs a newer Node.js. Put one first in PATH.")
	}
	return nil, misfit(err)
}

// fetchNPM installs the packages with the settings of the user's project, too.
func fetchNPM(ctx context.Context, f Folder) error {
	words := append(slices.Clone(npmInstall), "--prefix", f.Path, "--global=false", "--no-update-notifier")
	settings := "~/.npmrc"
	if own := projectNPMRC(); own != "" {
		link := filepath.Join(f.Path, ".npmrc") // a copy would leave a token in the cache
		if err := os.Symlink(own, link); err != nil {
			return err
		}
		defer os.Remove(link)
		settings = own + " or " + settings
		f.Path = filepath.Dir(own) // paths in the file start there
	}
	_, err := f.run(ctx, words...)
	return notFetched(err, settings)
}

// projectNPMRC returns the nearest .npmrc that is in the working directory, or beside a package.json above it.
func projectNPMRC() string {
	start, _ := os.Getwd() // without one, there is no project
	for dir := start; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		isProject := dir == start || input.Exists(filepath.Join(dir, "package.json"))
		if file := filepath.Join(dir, ".npmrc"); isProject && input.Exists(file) {
			return file
		}
	}
	return ""
}
