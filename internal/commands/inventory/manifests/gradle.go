package manifests

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"lockchaos/internal/text/input"
	"lockchaos/internal/text/lazy"
)

var (
	// gradleComment matches a comment, or a string that may look like one.
	gradleComment = lazy.Compile(`"[^"\n]*"|'[^'\n]*'|//.*|(?s:/\*.*?\*/)`)
	// The groups of these patterns are the group, the artifact and the forms of the version.
	coordinates = lazy.Compile(`["']([\w.-]+):([\w.-]+)(?::((?:\$\{[^}\n]*\}|[^"':@\n])*)(?:[:@][^"'\n]*)?)?["'](?:\s*\+\s*([\w.]+))?`)
	namedParts  = lazy.Compile(`\bgroup\s*[:=]\s*["']([\w.-]+)["']\s*,\s*name\s*[:=]\s*["']([\w.-]+)["'](?:\s*,\s*version\s*[:=]\s*(?:["']([^"'\n]*)["']|([\w.]+)))?`)

	gradleVariable = lazy.Compile(`\$\{([^${}]+)\}|\$([\w.]*\w)`)
	// gradleAssignment matches an assignment. The groups are the forms of the name, and the value if it is one plain text.
	gradleAssignment = lazy.Compile(`(?m)(?:(\w+)["']?\]?[ \t]*(?::\s*String\s*)?(?:\+?=|by extra\()|\bset\(\s*["']([\w.]+)["']\s*,)\s*(?:["']([^"'\n]+)["'][ \t]*(?:$|[;,)}]))?`)
	gradleProperty   = lazy.Compile(`(?m)^[ \t]*([\w.-]+)[ \t]*[=:][ \t]*(\S+)`)
	// ownVariable matches a variable of the project. A member of any other object may have the same name.
	ownVariable = lazy.Compile(`^(?:(?:rootProject|project|ext|extra)\.)*(?:(\w+)|(?:ext|extra|properties|property|findProperty|get)[(\[]["']([\w.-]+)["'][)\]])$`)
	// gradleRule matches the words by which a script chooses among versions.
	gradleRule = lazy.Compile(`(?:^|[^\w-])(?:force|isForce|forcedModules|setForcedModules|strictly|useVersion|useTarget|dependencySubstitution|componentSelection|constraints|enforcedPlatform|dependencySet|replacedBy|capabilitiesResolution|versionCatalogs\s*\{[\s\S]*\bversion)\b|\b(?:version|artifact)\s*\{`)
	// gradlePlatform matches the use of a BOM. The groups are the mark of a test, and the BOM.
	gradlePlatform = lazy.Compile(`(\btest\w*[\s(]+)?\b(?:platform\s*\(|mavenBom\b)[\s(]*([^\s)]+)`)
	gradleProject  = lazy.Compile(`\bproject\(\s*(?:path\s*[:=]\s*)?["']:?([\w:.-]+)["']`)
	catalogueUse   = lazy.Compile(`\b\w*[lL]ibs\.([\w.]+)`)

	gradleStatement = lazy.Compile(`(?:[,(]\s*|[^;\n])+`)
	// gradleOtherCode matches the first sign of a test, of a provided library (group 1) or of a classifier (group 2).
	gradleOtherCode = lazy.Compile(`\btest[A-Z]\w*[ \t]*[("'gl]|\b(compileOnly|provided)|(\bclassifier\b|["'][\w.-]+:[\w.-]+:[^"':\n]*:)`)
	// gradleProvided matches the declaration of a provided library. The group is its arguments.
	gradleProvided = lazy.Compile(`(?s)\b(?:compileOnly|provided)\w*(?:["']\s*[,(]|[ \t(])(.*)`)
	// gradleOwnLibrary matches what comes with Gradle, and words around a library.
	gradleOwnLibrary = lazy.Compile(`\b(?:gradleApi|localGroovy|kotlin)\([^)]*\)|\bplatform\b`)
	// gradleArgument matches a name or a variable before any block.
	gradleArgument = lazy.Compile(`^[^{}]*[\w$]`)
	// gradleImport matches the use of another script or build. The groups are the verb, and the path if it is plain.
	gradleImport = lazy.Compile(`\b(includeBuild\b|apply[\s({]*from\b)[\s:=(]*(?:(?:\w+\.)?file\()?(?:["'](?:\$\{?(?:\w+\.)?(?:root|project)Dir\}?/)?([^"'$\n]+)["'])?`)
)

const gradleBuilds = "build.gradle build.gradle.kts"

func gradleFormat() *format {
	return &format{ecosystem: "Maven", names: gradleBuilds, shared: true, read: readGradle}
}

func withoutComments(text []byte) string {
	return gradleComment.ReplaceAllStringFunc(string(text), func(s string) string {
		if s[0] == '/' {
			return ""
		}
		return s
	})
}

// variablesIn returns the texts that a build file or gradle.properties assigns. A name with two values, or
// with a computed one, has none.
func (t *Tree) variablesIn(file string) map[string]string {
	if known := t.variables[file]; known != nil {
		return known
	}
	all := map[string]string{}
	t.variables[file] = all
	text, _ := t.text(file, input.Source) // without the file, its variables stay unresolved
	found := gradleProperty.FindAllStringSubmatch(string(text), -1)
	if path.Ext(file) != ".properties" {
		found = gradleAssignment.FindAllStringSubmatch(withoutComments(text), -1)
	}
	for _, m := range found {
		name, value := strings.Join(m[1:len(m)-1], ""), m[len(m)-1]
		if earlier, twice := all[name]; value == "" || twice && earlier != value {
			value = "${" + name + "}"
		}
		all[name] = value
	}
	return all
}

// variable returns the value of an expression such as rootProject.ext.lockVersion, or "". All files
// that assign it must agree.
func (t *Tree) variable(file, expression string) (value string) {
	m := ownVariable.FindStringSubmatch(strings.TrimSpace(expression))
	if m == nil {
		return ""
	}
	for _, dir := range upwards(path.Dir(file)) {
		for _, name := range []string{"build.gradle", "build.gradle.kts", "gradle.properties"} {
			here := t.variablesIn(path.Join(dir, name))[m[1]+m[2]]
			if here != "" && value != "" && here != value {
				return ""
			}
			value = cmp.Or(value, here)
		}
	}
	return value
}

// namedIn returns the dependencies that a part of a script names.
func (t *Tree) namedIn(file, text string, aliases map[string][]dependency) (all []dependency) {
	for _, found := range slices.Concat(coordinates.FindAllStringSubmatch(text, -1), namedParts.FindAllStringSubmatch(text, -1)) {
		version := found[3]
		if found[4] != "" {
			version += "${" + found[4] + "}"
		}
		version = expand(version, gradleVariable, func(name string) string { return t.variable(file, name) })
		all = append(all, mavenVersion(found[1]+":"+found[2], version))
	}
	for _, use := range catalogueUse.FindAllStringSubmatch(text, -1) {
		all = append(all, aliases[strings.TrimSuffix(use[1], ".get")]...)
	}
	return all
}

// providesUnknown reports whether a statement has compileOnly before something that could be any library, such as a variable.
func providesUnknown(statement string, aliases map[string][]dependency) bool {
	call := gradleProvided.FindStringSubmatch(statement)
	if call == nil {
		return false
	}
	rest := catalogueUse.ReplaceAllStringFunc(call[1], func(use string) string {
		if _, alias, _ := strings.Cut(use, "."); aliases[strings.TrimSuffix(alias, ".get")] != nil {
			return ""
		}
		return use
	})
	for _, known := range []*lazy.Regexp{coordinates, namedParts, gradleOwnLibrary} {
		rest = known.ReplaceAllString(rest, "")
	}
	return gradleArgument.MatchString(rest)
}

func readGradle(t *Tree, m *manifest, content []byte) error {
	text, boms, aliases := withoutComments(content), map[string]dependency{}, t.catalogueAbove(m.file)
	for _, d := range t.namedIn(m.file, text, aliases) {
		noteBOM(boms, d.name, d)
		m.add(d)
	}
	for _, statement := range gradleStatement.FindAllString(text, -1) {
		if sign := gradleOtherCode.FindStringSubmatch(statement); sign != nil && sign[1]+sign[2] != "" {
			for _, d := range t.namedIn(m.file, statement, aliases) {
				m.add(unresolved(d.name, map[bool]string{true: provided, false: variant}[sign[1] != ""]))
			}
		}
		m.usesUnread = m.usesUnread || providesUnknown(statement, aliases)
	}
	for i, d := range m.dependencies {
		m.dependencies[i] = withBOM(boms, d)
	}
	for _, use := range gradlePlatform.FindAllStringSubmatch(text, -1) {
		if bom := aliases[strings.TrimPrefix(use[2], "libs.")]; bom != nil {
			use[2] = bom[0].name
		}
		if use[1] == "" {
			m.platforms = append(m.platforms, use[2])
		}
	}
	m.hasRules = gradleRule.MatchString(text)
	m.module = true
	root := t.gradleRoot(m.file)
	for _, use := range gradleProject.FindAllStringSubmatch(text, -1) {
		for _, name := range []string{"build.gradle", "build.gradle.kts"} {
			if file := path.Join(root, strings.ReplaceAll(use[1], ":", "/"), name); t.exists(file) {
				m.includes = append(m.includes, file)
			}
		}
	}
	for _, use := range gradleImport.FindAllStringSubmatch(text, -1) {
		files := slices.DeleteFunc([]string{m.beside(use[2]), path.Join(root, use[2])}, func(f string) bool { return !t.exists(f) })
		switch {
		case use[2] == "" || len(files) == 0:
			m.usesUnread = true
		case use[1] != "includeBuild":
			m.includes = append(m.includes, files...)
		case path.Base(use[2]) != "build-logic" || !within(files[0], root): // sharedScripts has only these plugins
			m.usesUnread = true
		}
	}
	m.root = root == path.Dir(m.file)
	return nil
}

// gradleRoot returns the folder with the settings of the build that a file belongs to.
func (t *Tree) gradleRoot(file string) string {
	for _, dir := range upwards(path.Dir(file)) {
		if t.exists(path.Join(dir, "settings.gradle")) || t.exists(path.Join(dir, "settings.gradle.kts")) {
			return dir
		}
	}
	return "."
}

// catalogueAbove returns the entries of the nearest version catalogue, by the names that build files use. A bundle has several.
func (t *Tree) catalogueAbove(file string) map[string][]dependency {
	aliases := map[string][]dependency{}
	for _, dir := range upwards(path.Dir(file)) {
		if catalogue := path.Join(dir, "gradle/libs.versions.toml"); t.exists(catalogue) {
			for _, d := range t.load(catalogue, &format{shared: true, read: readCatalogue}).dependencies {
				d.indirect = false
				for _, alias := range d.asked {
					aliases[alias] = append(aliases[alias], d)
				}
			}
			break
		}
	}
	return aliases
}

var accessor = strings.NewReplacer("-", ".", "_", ".")

func readCatalogue(_ *Tree, m *manifest, text []byte) error {
	file, err := parseTOML(text)
	if err != nil {
		return err
	}
	libraries, bundles := file.table("libraries"), map[string][]string{}
	for name := range file.table("bundles") {
		for _, member := range file.table("bundles").list(name) {
			alias := accessor.Replace(fmt.Sprint(member))
			bundles[alias] = append(bundles[alias], "bundles."+accessor.Replace(name))
		}
	}
	for _, alias := range slices.Sorted(maps.Keys(libraries)) {
		entry := libraries.table(alias)
		name := cmp.Or(entry.text("module"), entry.text("group")+":"+entry.text("name"))
		version := richVersion(entry, "version")
		if ref := entry.table("version").text("ref"); ref != "" {
			version = cmp.Or(richVersion(file.table("versions"), ref), "${"+ref+"}")
		}
		if parts := strings.SplitN(libraries.text(alias)+"::", ":", 4); parts[0] != "" {
			name, version = parts[0]+":"+parts[1], parts[2]
		}
		d := mavenVersion(name, version)
		d.asked, d.indirect = append(bundles[accessor.Replace(alias)], accessor.Replace(alias)), true
		m.add(d)
	}
	return nil
}

// richVersion reads a version of a catalogue, which is a text or a table of constraints.
func richVersion(in table, key string) string {
	rich := in.table(key)
	if version := cmp.Or(in.text(key), rich.text("strictly"), rich.text("require")); version != "" || rich.text("prefer") == "" {
		return version
	}
	return "prefer " + rich.text("prefer") // any other request beats it
}

var lockedArtifact = lazy.Compile(`(?m)^[ \t]*([\w.-]+:[\w.-]+):([^=\s]+)(?:=(.*))?`)

func readGradleLock(_ *Tree, m *manifest, text []byte) error {
	for _, found := range lockedArtifact.FindAllStringSubmatch(string(text), -1) {
		ships := func(configuration string) bool { return !strings.HasPrefix(configuration, "test") }
		if slices.ContainsFunc(strings.Split(found[3], ","), ships) {
			m.add(exactly(found[1], found[2]))
		}
	}
	return nil
}
