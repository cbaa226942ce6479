package failure

import (
	"cmp"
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
	settingsPath = lazy.Compile(`(?i:settings|config|secret|credential|password|constants)|(?:^|[/_.-])(?i:conf|cfg|env|creds|keys?|private|vault|prod|production)[/_.-]|(?:^|/)\.\w`)
	// harmlessText matches a quoted text that is no secret: a short one, the prefix of a key, a version, the name of a
	// variable or a file, this machine, or a script for Redis.
	harmlessText = lazy.Compile(`^.(?:.{0,5}|[\w:-]+:|use strict|[A-Z]+_[A-Z_]+|\d+\.\d+\.\d+|[\w./-]+\.(?:lua|php|json|sql)|(?:\w+://)?(?:localhost|127\.0\.0\.1)[:/\d]*).$|\bredis\.p?call\(`)
	longWord     = lazy.Compile(`^.[\w+=.!@#$%-]{10,}.$`)
	quotedText   = lazy.Compile("\"[^\"\n]*\"|'[^'\n]*'|`[^`\n]*`")
	// bareValue matches a comment that may have a secret without quotes.
	bareValue = lazy.Compile(`\w *= *\S|` + secretWord + `\b`)
	heredoc   = lazy.Compile(`<<[<~-]?[A-Z"]`) // some lexers take its text for code
	kitImport = lazy.Compile(`\b(?:import|from) +[\w., ]*\bhostkit`)

	// namedValue matches a string that is assigned or passed to a password's name, or is its default. The group is its text.
	namedValue = lazy.Compile(`(?:` + passwordName + `(?:["'\])]*(?:(?::? [\w|\[\] ]+?)?[ \t]*:?=>?|:|\(|[ \t]*(?:\|\||\?[?:]| or\b))|.*(?i:default|orElse)\w* ?[=:(])` +
		`|\(\s*["'][\w.-]*?` + passwordName + `["'](?:,|\) *\{))\s*(?:\(|\[\]byte\()?\s*[bru]?(?:"""|'''|["'\x60])([^"'\x60\s{$%,)][^"'\x60\n]*)["'\x60]`)
	// noPassword matches the name of a variable, the start of a header, and the user of PostgreSQL.
	noPassword = lazy.Compile(`^(?:[A-Z]+_[A-Z_]+|\w+ |postgres)$`)
	// noOtherHost matches this machine, and a URL that ends after the user of PostgreSQL.
	noOtherHost    = lazy.Compile(`\b(?:localhost|127\.0\.0\.1)(?:[^\w.-]|$)|://postgres["']`)
	secretInString = lazy.Compile(dsn + `|\w://\w|\b(?i:host|server|data source)=\w|` + passwordName + `=[^\s"'\x60{$%]`)
	// secretInComment leaves out a link to a manual, which has no random word.
	secretInComment = lazy.Compile(dsn + `|\w://\S*(?:\w@|[a-zA-Z]\d+[a-zA-Z]\w*\d|\d[A-Z][a-z])|` + passwordName + `(?: is | ?[:=] ?)[\w!@#-]*\d`)
)

const (
	passwordName = `(?:` + secretWord + `|(?i:passphrase|credentials?|dsn|signing_?key|(?:\b|_)pw))(?:_\w+|\d)?`
	// dsn matches user:password@host and user/password@host, but no placeholder.
	dsn = `[:/][^\s"'\x60/:@{$%][^\s"'\x60/@{]*@[\w({\[]`
)

func isKit(file string) bool { return kitName.MatchString(filepath.Base(file)) }

// travels reports whether a file that the host needs is packed without --include. Code is, but data, settings and a file
// in doubt are not. No replay works without the adapter, so it stays only for a secret that we cannot replace.
func (h *host) travels(file string) bool {
	if filepath.Base(file) == nodeManifest || slices.Contains(goManifests, filepath.Base(file)) {
		return true
	}
	data, err := input.Source.ReadRegular(file)
	s := readSource(file, data)
	switch {
	case isKit(file) || h.isStart(file) || s != nil && s.isAdapter():
		text := strings.ReplaceAll(withoutPasswords(string(data)), removed, "{}")
		return !isText(data) || !showsSecret(text, cmp.Or(readSource(file, []byte(text)), &source{literals: []string{text}}))
	case err != nil || s == nil || showsSecret(string(data), s):
		return false
	case settingsPath.MatchString(h.inFolder(file)) || !s.hasFunction:
		return !s.mayHaveSecret()
	}
	return !slices.ContainsFunc(s.literals, isKey)
}

// showsSecret reports whether a text has a DSN, a URL of another host, or a value beside the name of a password.
func showsSecret(text string, s *source) bool {
	literals := strings.Join(s.literals, "\n")
	return secretInString.MatchString(noOtherHost.ReplaceAllString(literals, "{}")) || secretInComment.MatchString(s.comments) ||
		slices.ContainsFunc(namedValue.FindAllStringSubmatch(text, -1), func(m []string) bool { return !noPassword.MatchString(m[1]) })
}

// isKey reports whether a string of code looks like a key or a password.
func isKey(text string) bool {
	return longWord.MatchString(text) && strings.ContainsAny(text, "0123456789") && !harmlessText.MatchString(text)
}

func (s *source) isAdapter() bool {
	return kitImport.MatchString(s.code) || strings.Contains(strings.Join(s.modules, " "), "/hostkit")
}

// mayHaveSecret reports whether a file of settings has a text that may be a secret under any name.
func (s *source) mayHaveSecret() bool {
	texts := slices.Concat(s.literals, quotedText.FindAllString(s.comments, -1))
	names := anyWord.FindAllString(s.code, -1)
	return bareValue.MatchString(s.comments) || heredoc.MatchString(s.code) || slices.ContainsFunc(texts, func(text string) bool {
		isName := slices.Contains(names, strings.Trim(text, `"'`)) // as in __all__
		return !harmlessText.MatchString(text) && !isName
	})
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
		if below(h.root, file) && h.wants(file) && file != h.built.file {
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
	needs := h.command[0] + " and the packages that your code imports."
	if h.built.source != "" {
		needs = "Go. The replay builds the adapter, and downloads its modules."
	}
	if h.foreign != nil {
		notes = append(notes, "NOT packed, because they are outside your project: the Go packages "+strings.Join(h.foreign, ", ")+". A replay cannot build the adapter without them.")
	}
	if h.foreign != nil && h.built.source != "" {
		notes = append(notes, "To pack the program itself, with all settings that are compiled into it, add --include "+program.Quote(fromHere(h.built.file)))
	}
	return append(notes, "To replay this file, your colleague needs "+needs,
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
