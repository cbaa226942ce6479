package manifests

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lazy"
)

var (
	npmAlias = lazy.Compile(`^(?:npm:|/)?(@?[a-z][^@:]*)@(.*)$`)
	npmExact = lazy.Compile(`^[=v]*(\d+\.\d+\.\d+(?:[-+][\w.+-]+)?)$`)
	npmRange = lazy.Compile(`^(?:[\^~<>=*xX]|v?\d|$)`)
)

// npmVersion reads a version of package.json or of a lock file.
func npmVersion(name, text string) dependency {
	version, real := strings.TrimSpace(text), ""
	if m := npmAlias.FindStringSubmatch(version); m != nil && !strings.HasPrefix(version, "git") {
		real, version = m[1], m[2]
	}
	d := unresolved(name, version)
	if m := npmExact.FindStringSubmatch(version); m != nil {
		d = exactly(name, m[1])
	} else if npmRange.MatchString(version) {
		d = anyOf(name, version)
	}
	d.real = real
	return d
}

func readPackage(_ *Tree, m *manifest, text []byte) error {
	var file struct{ Dependencies, OptionalDependencies, DevDependencies, PeerDependencies map[string]string }
	if err := decodeJSON(text, &file); err != nil {
		return err
	}
	seen := map[string]bool{}
	for i, list := range []map[string]string{file.Dependencies, file.OptionalDependencies, file.DevDependencies, file.PeerDependencies} {
		for name, version := range list {
			if isPeer := i == 3; !isPeer || !seen[name] { // the tool and its flags choose among the other lists
				m.add(npmVersion(name, version))
			}
			seen[name] = true
		}
	}
	return nil
}

// decodeJSON is input.JSON with errors that name no types of Go.
func decodeJSON(text []byte, into any) error {
	err := input.JSON(text, into)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		line := 1 + bytes.Count(text[:min(int(wrong.Offset), len(text))], []byte("\n"))
		return fmt.Errorf("unexpected %s (line %d)", wrong.Value, line)
	}
	return err
}

func readPackageLock(_ *Tree, m *manifest, text []byte) error {
	var file struct {
		Packages, Dependencies map[string]struct{ Name, Version, Resolved string }
	}
	if err := decodeJSON(text, &file); err != nil {
		return err
	}
	m.members = []string{}
	if file.Packages == nil { // version 1
		for name, p := range file.Dependencies {
			m.add(npmVersion(name, p.Version))
		}
	}
	for _, place := range slices.Sorted(maps.Keys(file.Packages)) {
		dir, name, installed := strings.Cut(place, "node_modules/")
		if !installed {
			m.members = append(m.members, m.beside(place))
			continue
		}
		p := file.Packages[place]
		d := npmVersion(name, cmp.Or(p.Version, "link:"))
		if strings.HasPrefix(p.Resolved, "git") || strings.HasPrefix(p.Resolved, "file:") {
			d = unresolved(name, notReleased)
		}
		d.real, d.scope = p.Name, m.beside(dir)
		m.add(d)
	}
	return nil
}

// pair returns the key and the value in a line of YAML or of yarn.lock, and its indentation.
func pair(line string) (indent int, key, value string) {
	line = strings.TrimRight(line, " \t\n")
	text := strings.TrimLeft(line, " ")
	key, value, found := strings.Cut(text+" ", ": ")
	if !found {
		key, value, _ = strings.Cut(text, " ")
	}
	return len(line) - len(text), strings.Trim(key, `"'`), strings.Trim(value, `"' `)
}

// readYarnLock reads the formats of Yarn 1 and of later versions. These files are too large for a YAML parser.
func readYarnLock(_ *Tree, m *manifest, text []byte) error {
	var entry dependency
	number := 0
	for line := range strings.Lines(string(text)) {
		number++
		indent, key, value := pair(line)
		switch {
		case key == "" || key[0] == '#':
		case indent == 0 && !strings.HasSuffix(strings.TrimSpace(line), ":"):
			return fmt.Errorf("expected the name of a package, found %.40q (line %d)", strings.TrimSpace(line), number)
		case indent == 0:
			entry = yarnEntry(key)
		case indent == 2 && key == "version" && entry.name != "":
			d := exactly(entry.name, value)
			d.real, d.asked = entry.real, entry.asked
			m.add(d)
		}
	}
	return nil
}

// yarnEntry reads a heading such as "name@^1.0.0", "name@npm:~1.2.0".
func yarnEntry(heading string) (entry dependency) {
	for request := range strings.SplitSeq(heading, ",") {
		request = strings.Trim(request, `" `)
		at := strings.IndexByte(request[min(1, len(request)):], '@') + 1
		if at > 0 {
			d := npmVersion(request[:at], strings.TrimPrefix(request[at+1:], "npm:"))
			entry.name, entry.real, entry.asked = d.name, d.real, append(entry.asked, d.text)
		}
	}
	return entry
}

// peers matches what pnpm appends to a version.
var peers = lazy.Compile(`\(.*|^(\d[^_(]*)_.*`)

// readPNPMLock reads the direct dependencies of each module, in the formats 5 to 9.
func readPNPMLock(_ *Tree, m *manifest, text []byte) error {
	if !bytes.Contains(text, []byte("lockfileVersion")) {
		return errors.New("no key lockfileVersion")
	}
	if at := bytes.Index(text, []byte("\n\t")); at >= 0 {
		return fmt.Errorf("YAML cannot be indented with a tab (line %d)", 2+bytes.Count(text[:at], []byte("\n")))
	}
	m.members = []string{}
	var keys []string // above the line
	for line := range strings.Lines(string(text)) {
		indent, key, value := pair(line)
		if key == "" || key[0] == '#' || indent/2 > len(keys) {
			continue
		}
		keys = append(keys[:indent/2], key)
		module, rest := ".", keys
		if keys[0] == "importers" && len(keys) > 1 {
			module, rest = keys[1], keys[2:]
		}
		if len(rest) == 0 {
			m.members = append(m.members, m.beside(module))
		}
		hasVersion := value != "" && (len(rest) == 2 || len(rest) == 3 && key == "version")
		if hasVersion && strings.HasSuffix(rest[0], "ependencies") && rest[0] != "patchedDependencies" {
			d := npmVersion(rest[1], peers.ReplaceAllString(value, "$1"))
			if _, suffix, _ := strings.Cut(value, "("); strings.HasPrefix(suffix, "patch_hash=") {
				d = d.doubted(patched)
			}
			d.scope = m.beside(module)
			m.add(d)
		}
	}
	return nil
}
