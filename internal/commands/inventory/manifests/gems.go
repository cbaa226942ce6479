package manifests

import (
	"strings"

	"lockchaos/internal/text/lazy"
)

var (
	// gemLine matches a dependency. The groups are its name, its constraints and its options.
	gemLine   = lazy.Compile(`(?m)^[ \t]*(?:gem|\w+\.add_(?:runtime_)?dependency)[ (]+["']([\w.-]+)["']((?:\s*,\s*["'][^"'\n]*["'])*)([^#\n]*)`)
	gemSource = lazy.Compile(`\b(?:git|github|path)\b`)
	gemExact  = lazy.Compile(`^=?\s*(\d[\w.]*)$`)
	lockedGem = lazy.Compile(`^    ([\w.-]+) \(([^)-]+)`)
)

func readGemfile(_ *Tree, m *manifest, text []byte) error {
	for _, found := range gemLine.FindAllStringSubmatch(string(text), -1) {
		version := strings.Trim(strings.NewReplacer(`"`, "", `'`, "").Replace(found[2]), ", \t\n")
		exact := gemExact.FindStringSubmatch(version)
		switch {
		case gemSource.MatchString(found[3]):
			m.add(unresolved(found[1], notReleased))
		case exact != nil:
			m.add(exactly(found[1], exact[1]))
		default:
			m.add(anyOf(found[1], version))
		}
	}
	return nil
}

func readGemfileLock(_ *Tree, m *manifest, text []byte) error {
	section := ""
	for line := range strings.Lines(string(text)) {
		found := lockedGem.FindStringSubmatch(line)
		switch {
		case line[0] != ' ' && line[0] != '\n':
			section = strings.TrimSpace(line)
		case found == nil:
		case section == "GEM":
			m.add(exactly(found[1], found[2]))
		default:
			m.add(unresolved(found[1], notReleased))
		}
	}
	return nil
}
