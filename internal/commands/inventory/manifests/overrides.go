package manifests

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lazy"
)

// override is a way in which a build can replace a version, and which no reader follows.
type override struct {
	ecosystem string
	names     string       // as in format; NAME stands for the package without its scope
	passage   *lazy.Regexp // the parts of the file that must name the package; nil if the file is enough
	words     string       // follow the version; FILE stands for the file
	inLock    bool         // a lock file already has the result
}

const (
	patched     = "patched"
	mayOverride = "but FILE may override it"
	notRead     = "but we do not read FILE"
)

var wholeFile = lazy.Compile(`(?s).+`)

// jsonKeys matches the objects under some keys, with up to two levels inside them.
func jsonKeys(keys string) *lazy.Regexp {
	return lazy.Compile(`"(?:` + keys + `)"\s*:\s*\{(?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})*\}`)
}

// yamlKey matches a key at the top of a file, with the lines below it.
func yamlKey(key string) *lazy.Regexp {
	return lazy.Compile(`(?m)^` + key + `:.*(?:\n(?:[ \t#].*)?$)*`)
}

// pythonOverrides matches the settings of uv and PDM that replace a requirement, up to the next table.
var pythonOverrides = lazy.Compile(`(?m)^[ \t]*(?:override-dependencies|sources\b|\[(?:tool\.uv\.)?sources|\[tool\.pdm\.resolution).*(?:\n(?:[^\[\n].*)?$)*`)

var overrides = []override{
	{ecosystem: "npm", names: "patches/*NAME[+@.]* .yarn/patches/*NAME-npm-*", words: patched},
	{ecosystem: "npm", names: "package.json", passage: jsonKeys("patchedDependencies"), words: patched},
	{ecosystem: "npm", names: "pnpm-workspace.yaml pnpm-lock.yaml", passage: yamlKey("patchedDependencies"), words: patched},
	{ecosystem: "npm", names: "yarn.lock", passage: lazy.Compile(`[\w@/.-]+@patch:`), words: patched},
	{ecosystem: "npm", names: "package.json", passage: jsonKeys("overrides|resolutions"), words: mayOverride},
	{ecosystem: "npm", names: "pnpm-workspace.yaml", passage: yamlKey("overrides"), words: mayOverride, inLock: true},
	{ecosystem: "npm", names: ".pnpmfile.*js", passage: wholeFile, words: mayOverride, inLock: true},
	{ecosystem: "npm", names: "bun.lock bun.lockb deno.lock common/config/rush/*lock*", words: notRead},
	{ecosystem: "PyPI", names: "pyproject.toml uv.toml", passage: pythonOverrides, words: mayOverride, inLock: true},
	{ecosystem: "PyPI", names: "*overrides*.txt environment.y*ml pixi.toml", passage: wholeFile, words: mayOverride},
	{ecosystem: "PyPI", names: "*conda-lock.y*ml pixi.lock requirements*.lock pylock.*.toml", passage: wholeFile, words: notRead},
	{ecosystem: "Go", names: "go.work", words: mayOverride}, // it can replace the module, and its other modules can raise it
	{ecosystem: "Go", names: "go.mod", passage: lazy.Compile(`(?m)^exclude\s*(?:\([^)]*|.*)`), words: mayOverride},
	{ecosystem: "Packagist", names: "composer.json composer.patches.json patches.json patches.lock.json", passage: jsonKeys("patches"), words: patched},
	{ecosystem: "Packagist", names: "composer.json", passage: jsonKeys("replace"), words: mayOverride},
}

// doubt says why the code in a source file may get another version than d, or returns "".
func (t *Tree) doubt(file, ecosystem string, d dependency) string {
	if ecosystem == "Maven" {
		return t.javaDoubt(file, d)
	}
	for _, o := range overrides {
		if o.ecosystem != ecosystem || o.inLock && d.locked {
			continue
		}
		names := strings.ReplaceAll(o.names, "NAME", globSigns.Replace(path.Base(d.name)))
		for _, dir := range upwards(path.Dir(file)) {
			for _, found := range t.glob(dir, names) {
				if o.passage == nil || t.mentions(found, o.passage, d.name) {
					return strings.ReplaceAll(o.words, "FILE", found)
				}
			}
		}
	}
	return ""
}

// mentions reports whether a passage of a file names a package. A file that cannot be read may name it.
func (t *Tree) mentions(file string, passage *lazy.Regexp, name string) bool {
	key := [2]string{file, passage.String()}
	passages, known := t.passages[key]
	if !known {
		text, err := t.text(file, input.LockFile)
		if err != nil {
			return true
		}
		passages = strings.Join(passage.FindAllString(string(text), -1), "\n")
		t.passages[key] = passages
	}
	spellings := strings.ReplaceAll(regexp.QuoteMeta(name), "-", "[-_.]")
	return regexp.MustCompile(`(?i)(?:^|[^\w-])` + spellings + `(?:[^\w-]|$)`).MatchString(passages)
}

// javaDoubt is doubt for Maven and Gradle.
func (t *Tree) javaDoubt(file string, d dependency) string {
	group, _, _ := strings.Cut(d.name, ":")
	if d.implied && d.manager != "" && !strings.HasPrefix(d.manager, group+":") {
		return fmt.Sprintf("but %s may override it", d.manager)
	}
	if path.Ext(d.file) == ".xml" {
		return t.mavenDoubt(file)
	}
	for _, script := range t.gradleScripts(file) {
		if script.usesUnread || !d.locked && script.mayChange(d) {
			return strings.ReplaceAll(mayOverride, "FILE", script.file)
		}
	}
	return ""
}

var (
	// otherBuild matches a flag of Maven that names another POM, or turns a profile off.
	otherBuild = lazy.Compile(`(?:^|\s)(?:-f|--file\b|(?:-P|--activate-profiles)[\s="']*(?:\S*,\s*)?[!-])`)
	// failureFlag matches the other flags that begin with -f.
	failureFlag = lazy.Compile(`(?m)-f(?:ae|f|n|os)(?:[ \t\r]|$)`)
)

// mavenDoubt says why Maven may not build a source file as its POM says, or returns "".
func (t *Tree) mavenDoubt(file string) string {
	for _, dir := range upwards(path.Dir(file)) {
		for _, config := range t.glob(dir, ".mvn/maven.config") {
			if flags, err := t.text(config, input.Source); err != nil || otherBuild.MatchString(failureFlag.ReplaceAllString(string(flags), "")) {
				return strings.ReplaceAll(mayOverride, "FILE", config)
			}
		}
	}
	return ""
}

// mayChange reports whether a script of Gradle can give a build another version than d. Gradle takes the
// highest version that anything asks for, unless a rule says otherwise.
func (m *manifest) mayChange(d dependency) bool {
	for _, other := range m.dependencies {
		related := other.name == d.name || strings.HasPrefix(other.name, d.name+"-")
		if related && other.text != elsewhere && other.text != d.text {
			return true
		}
	}
	group, _, _ := strings.Cut(d.name, ":")
	for _, platform := range m.platforms {
		if !strings.Contains(platform, group+":") { // the reader follows the library's own BOM
			return true
		}
	}
	return m.hasRules || m.broken
}

// gradleScripts returns the scripts that can apply to a source file: those of its module, of the modules
// above it and of the modules that they use, and all that belong to no module.
func (t *Tree) gradleScripts(file string) (all []*manifest) {
	var files []string
	for _, dir := range upwards(path.Dir(file)) {
		files = append(files, t.glob(dir, gradleBuilds)...)
	}
	files = append(files, t.sharedScripts(t.gradleRoot(file))...)
	seen := map[string]bool{}
	for i := 0; i < len(files); i++ {
		if seen[files[i]] {
			continue
		}
		seen[files[i]] = true
		script := t.load(files[i], gradleFormat())
		all = append(all, script)
		files = append(files, script.includes...)
	}
	return all
}

var (
	// sharedScript matches a script of Gradle, or the source of a plugin of the build itself.
	sharedScript = lazy.Compile(`\.gradle(?:\.kts)?$|(?:^|/)(?:buildSrc|build-logic)/.*\.(?:kt|groovy|java)$`)
	notScripts   = lazy.Compile(`^(?:\..+|node_modules|build)$`)
)

func (t *Tree) sharedScripts(root string) []string {
	all, known := t.scripts[root]
	if known {
		return all
	}
	_ = fs.WalkDir(t.dir, root, func(file string, d fs.DirEntry, err error) error { // an unreadable folder has no scripts
		switch {
		case err != nil:
		case d.IsDir() && file != root && notScripts.MatchString(d.Name()):
			return fs.SkipDir
		case sharedScript.MatchString(file) && !d.IsDir() && !strings.HasPrefix(d.Name(), "build.gradle"):
			all = append(all, file)
		}
		return nil
	})
	t.scripts[root] = all
	return all
}
