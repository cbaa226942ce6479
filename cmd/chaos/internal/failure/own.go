package failure

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/input"
	"lockchaos/internal/lazy"
	"lockchaos/internal/program"
)

// This file decides which files travel without a flag, and names the others.

var (
	kitName = lazy.Compile(`^(?i:hostkit(_?(block|election|postgres|redis|source))?)(\$[\w$]+)?\.(py|js|cjs|php|go|java|class)$`)
	// settingsPath matches the name of a file or folder of settings, and a hidden folder.
	settingsPath = lazy.Compile(`(?i:settings|config|secret|credential|password)|(?:^|[/_.-])(?i:conf|cfg|env|creds|keys?|private|vault)[/_.-]|(?:^|/)\.\w`)
	// runsCode matches a function, a class, a script for Redis, or a file that passes on another one.
	runsCode = lazy.Compile(`\b(?:def|class|function|func|sub)\b|=> ?[^ '"\d]|redis\.p?call|^#!|(?:require\(|from )['"]?\.`)
	// harmlessText matches a quoted text that is no secret: a short one, the prefix of a key, the name of a file, or this machine.
	harmlessText = lazy.Compile(`^.(?:.{0,5}|[\w:-]+:|use strict|[A-Z_]+|[\w./-]+\.(?:lua|php|json|sql)|(?:\w+://)?(?:localhost|127\.0\.0\.1)[:/\d]*).$`)
	loadedName   = lazy.Compile(`(?:require\(|from )['"][\w@/.:-]+['"]`)
	quotedText   = lazy.Compile("\"[^\"]*\"|'[^']*'|`[^`]*`")
)

func isKit(file string) bool { return kitName.MatchString(filepath.Base(file)) }

// travels reports whether a file that the host needs is packed without --include. Code is, but data and settings are not.
func (h *host) travels(file string) bool {
	if isKit(file) || h.isStart(file) || slices.Contains([]string{nodeManifest, "go.mod", "go.sum"}, filepath.Base(file)) {
		return true
	}
	text, err := input.Source.ReadRegular(file)
	return err == nil && isSource(file) && (strings.Contains(string(text), "hostkit") || !holdsSettings(h.inFolder(file), string(text)))
}

// holdsSettings reports whether a source file may have a secret under any name, which no pattern would find.
func holdsSettings(name, text string) bool {
	isCode := runsCode.MatchString(text) || filepath.Base(name) == "__init__.py"
	mayBeSecret := func(quoted string) bool { return !harmlessText.MatchString(quoted) }
	return (settingsPath.MatchString(name) || !isCode) && slices.ContainsFunc(quotedText.FindAllString(loadedName.ReplaceAllString(text, ""), -1), mayBeSecret)
}

// isStart reports whether the command starts a file. For Java, that is the main class with its inner classes.
func (h *host) isStart(file string) bool {
	class, isClass := strings.CutSuffix(file, ".class")
	class, _, _ = strings.Cut(class, "$")
	for i, word := range h.command {
		isRun := i == 0 || h.command[i-1] == "-jar" || interpreter.MatchString(filepath.Base(h.command[i-1]))
		if isRun && h.absolute(word) == file || isClass && strings.HasSuffix(class, "/"+strings.ReplaceAll(word, ".", "/")) {
			return true
		}
	}
	return false
}

// leftOut returns the files that the host seems to need, and that are not packed.
func (h *host) leftOut() []string {
	missing := slices.DeleteFunc(slices.Clone(h.needed), func(file string) bool { return slices.Contains(h.files, file) })
	for _, file := range h.named {
		if below(h.root, file) && h.wants(file) {
			missing = append(missing, file)
		}
	}
	slices.Sort(missing)
	return slices.Compact(missing)
}

// advice tells the sender what is left out, and what the receiver needs.
func (h *host) advice() []string {
	notes, missing := slices.Clone(h.notes), h.leftOut()
	if len(missing) > 0 {
		notes = append(notes, "NOT packed, because they may hold secrets. A replay takes them from the receiver's own project. To pack one, read it and add its flag:")
	}
	for _, file := range missing {
		notes = append(notes, "  --include "+program.Quote(fromHere(file)))
	}
	return append(notes, "To replay this file, your colleague needs "+h.command[0]+" and the packages that your code imports.",
		"chaos replaces some secrets, such as a quoted password, and misses others. Read the files before you publish them.")
}

// fromHere returns the path of a file as the user would type it.
func fromHere(file string) string {
	here, _ := os.Getwd() // without it, the path stays absolute
	if !below(here, file) {
		return file
	}
	rel, _ := filepath.Rel(here, file)
	return rel
}
