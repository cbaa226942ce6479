package manifests

import (
	"slices"
	"strings"

	"lockchaos/internal/text/lazy"
)

var composerExact = lazy.Compile(`^=*\s*v?(\d+\.\d+\.\d+(?:\.\d+)?(?:-(?i:alpha|beta|rc|p)[\w.]*)?)$`)

func composerVersion(name, text string) dependency {
	name = strings.ToLower(name)
	if m := composerExact.FindStringSubmatch(strings.TrimSpace(text)); m != nil {
		return exactly(name, m[1])
	}
	if strings.HasPrefix(text, "dev-") || strings.HasSuffix(text, "-dev") {
		return unresolved(name, text)
	}
	return anyOf(name, text)
}

func readComposer(_ *Tree, m *manifest, text []byte) error {
	var file struct{ Require any } // PHP writes an empty mapping as a list
	if err := decodeJSON(text, &file); err != nil {
		return err
	}
	required, _ := file.Require.(map[string]any)
	for name := range required {
		m.add(composerVersion(name, table(required).text(name)))
	}
	return nil
}

func readComposerLock(_ *Tree, m *manifest, text []byte) error {
	type entry struct{ Name, Version string }
	var file struct {
		Packages []entry
		Dev      []entry `json:"packages-dev"`
	}
	if err := decodeJSON(text, &file); err != nil {
		return err
	}
	for _, p := range slices.Concat(file.Packages, file.Dev) {
		m.add(composerVersion(p.Name, p.Version))
	}
	return nil
}
