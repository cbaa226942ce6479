package manifests

import (
	"path"
	"slices"
	"strings"
)

// Prefer lets a manifest replace the other manifests of its folder, and a lock file the other lock files. A list for
// pip stands alone, whatever its name. Any other file changes nothing.
func (t *Tree) Prefer(file, ecosystem string) {
	dir := path.Dir(file)
	all := t.in(dir, ecosystem)
	named := t.manifests[file]
	isForPip := slices.Contains([]string{".txt", ".in", ".pip"}, path.Ext(file)) || strings.Contains(path.Base(file), "requirements")
	switch {
	case ecosystem == "PyPI" && isForPip:
		named = t.load(file, &format{ecosystem: ecosystem, read: readRequirements})
		named.root = true
		all = []*manifest{named}
	case named != nil:
		all = slices.DeleteFunc(all, func(m *manifest) bool {
			isCatalogue := path.Dir(m.file) != dir
			sameBuild := m.names == gradleBuilds && named.names == gradleBuilds
			return m != named && m.locks == named.locks && !isCatalogue && !sameBuild
		})
	}
	t.folders[[2]string{dir, ecosystem}] = all
}
