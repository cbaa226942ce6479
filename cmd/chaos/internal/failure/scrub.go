package failure

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"lockchaos/internal/lazy"
	"lockchaos/internal/program"
	"lockchaos/locks"
	"lockchaos/scenario"
)

// removed stands in place of a secret.
const removed = "removed"

var (
	// secretName matches flags, settings and variables. A bare token or key belongs to a lock.
	secretName = lazy.Compile(`(?i:pass(word|wd)?|secret|credentials?|auth|(api|auth|access|private|secret)[-_]?(key|token))$|[A-Z]_(TOKEN|KEY)$`)
	// login matches an address with a password, its second group. A placeholder such as {password} is none.
	login = lazy.Compile(`(://[^/@:\s"']*:)([^/@\s"'{$%][^/\s"']*)(@)`)
	// inSource matches a secret name that gets a text, or a pair of texts, which is the second group.
	inSource = lazy.Compile(`(` + secretWord + `["'\]]{0,2}(?:(?:: ?[\w|\[\] ]+?)?[ \t]*:?=>?[ \t]*|: *)[bru]?|(?:PASS|PASSWORD|SECRET)["'], ?|set(?:Password|Secret)\()` +
		`(` + literal + `|\(` + literal + `, ?` + literal + `\))`)
	anyLiteral = lazy.Compile(literal)
	// inPairs matches a password inside a text of several settings, as in "host=db password=x".
	inPairs = lazy.Compile(`(["'][\w ]+=[^"'\n,()]*[ ;&](?i:password|pwd)=)[^\s"';&{$%]+`)
	// tokenConstant wants a value of one word, because a host may keep a script for fencing tokens under such a name.
	tokenConstant = lazy.Compile(`([A-Z]_TOKEN["'\]]{0,2}[ \t]*[:=][ \t]*["'])[\w.+/=-]{8,}(["'])`)
	// oneWord matches a quoted word, or the user in an address. randomPart matches what keys have, and names lack.
	oneWord    = lazy.Compile("([\"'`]|://|Bearer )([\\w+/=.-]{16,})([\"'`@])")
	randomPart = lazy.Compile(`[A-Za-z\d]{16,}`)
	// inSettings matches a line of a file of settings, whose values need no quotes.
	inSettings = lazy.Compile(`(?m)^([\w \t.-]*` + secretWord + `[ \t]*[:= \t][ \t]*)([^\s"'{$%:=][^\r\n]*)`)
)

const (
	// secretWord ends a name in a text. A short word must begin a part of that name, unlike in bypass.
	secretWord = `(?:(?i:password|passwd|secret|(?:api|secret|access|private)_?key|(?:api|access|auth)_?token|authorization|requirepass|masterauth)|(?:\b|_)(?i:pass|pwd|auth)|[a-z](?:Pass|Pwd|Auth))`
	literal    = `["'][^"'{$%\n][^"'{\n]*["']`
)

// scrubber removes the secrets and the paths of this machine from the files of a failure.
type scrubber struct {
	root, home string
	paths      *regexp.Regexp
	known      *strings.Replacer // of secrets, and of the texts that were made from the command
	was, now   []string          // the command
}

// newScrubber learns the secrets from the lock and from the environment. lockText is the value of --lock.
func newScrubber(l lock, h *host, lockText string, environment []string) *scrubber {
	s := &scrubber{root: h.root, was: l.Command}
	s.home, _ = os.UserHomeDir() // without one, no path is below it
	s.paths = regexp.MustCompile(`(^|[\s"'(\[=,:]|file://)((?:` + regexp.QuoteMeta(h.root) + `|/[\w.@+-]+)(?:/[\w.@+-]*)*)`)
	s.paths.Longest()
	public, secrets := withoutSecrets(l.Command)
	for _, settings := range []map[string]any{l.Settings, l.Options} {
		for name, value := range settings {
			if text, ok := value.(string); ok && secretName.MatchString(name) {
				secrets = append(secrets, text)
			}
		}
	}
	_, inherited := withoutSecrets(environment)
	var pairs []string
	for _, secret := range slices.Concat(secrets, inherited) {
		if isDistinct(secret) {
			pairs = append(pairs, secret, removed)
		}
	}
	s.known = strings.NewReplacer(pairs...)
	s.now, _ = withoutSecrets(h.command)
	for i, word := range s.now {
		s.now[i] = s.source(word)
	}
	if l.hasOwnFiles() {
		s.known = strings.NewReplacer(append(s.renamings(lockText, public), pairs...)...)
	}
	return s
}

// renamings returns the old and the new form of the texts that quote the command.
func (s *scrubber) renamings(lockText string, public []string) (pairs []string) {
	if lockText != "" && !slices.Equal(s.was, s.now) && strings.Contains(lockText, s.was[0]) {
		pairs = append(pairs, lockText, program.Line(s.now))
	}
	name := func(command []string) string { return scenario.Lock{System: locks.External, Command: command}.Name() }
	if name(s.was) != name(public) {
		pairs = append(pairs, name(s.was), name(public))
	}
	return pairs
}

// withoutSecrets removes the values from --password X, PASSWORD=X and addresses, and returns them.
func withoutSecrets(words []string) (public, secrets []string) {
	public = slices.Clone(words)
	for i, word := range words {
		name, value, assigns := strings.Cut(word, "=")
		followsFlag := i > 0 && strings.HasPrefix(words[i-1], "-") && secretName.MatchString(words[i-1])
		switch address := login.FindStringSubmatch(word); {
		case followsFlag && !strings.HasPrefix(word, "-"):
			public[i], secrets = removed, append(secrets, word)
		case assigns && secretName.MatchString(name):
			public[i], secrets = name+"="+removed, append(secrets, value)
		case address != nil:
			public[i], secrets = strings.Replace(word, address[0], address[1]+removed+address[3], 1), append(secrets, address[2])
		}
	}
	return public, secrets
}

// isDistinct reports whether a secret is unusual enough to replace in all texts. Replacing a password such as
// "redis" everywhere would break the host.
func isDistinct(secret string) bool {
	const shortest, longestWord = 6, 15
	isMixed := strings.ContainsFunc(secret, unicode.IsLetter) && strings.ContainsFunc(secret, func(r rune) bool { return !unicode.IsLetter(r) })
	return !filepath.IsAbs(secret) && (len(secret) > longestWord || len(secret) >= shortest && isMixed)
}

// hostFile cleans a text file of the host.
func (s *scrubber) hostFile(name, text string) string {
	if slices.Contains(goManifests, filepath.Base(name)) {
		return strings.ReplaceAll(s.source(text), "=> ~", "=> /home") // Go refuses the whole file for a ~
	}
	if !isSource(name) && !strings.HasPrefix(text, "#!") {
		text = inSettings.ReplaceAllString(text, "${1}"+removed)
	}
	return oneWord.ReplaceAllStringFunc(s.source(text), func(match string) string {
		parts := oneWord.FindStringSubmatch(match)
		if random := randomPart.FindString(parts[2]); isSource(parts[2]) || !strings.ContainsFunc(random, unicode.IsDigit) || !strings.ContainsFunc(random, unicode.IsLetter) {
			return match
		}
		return parts[1] + removed + parts[3]
	})
}

// source cleans a text that must still work, so it keeps the paths that other machines have, too.
func (s *scrubber) source(text string) string {
	return s.clean(text, func(file string) string {
		if s.home == "/" || !below(s.home, file) {
			return file
		}
		return "~" + strings.TrimPrefix(file, s.home)
	})
}

// evidence cleans a text that only people read. Of each path of this machine, it keeps the last part.
func (s *scrubber) evidence(text string) string {
	return s.clean(text, func(file string) string {
		top, rest, _ := strings.Cut(file[1:], "/")
		if _, err := os.Stat("/" + top); err != nil || rest == "" { // the name of a lock can look like a path
			return file
		}
		if filepath.Clean(file) == s.home {
			return "~"
		}
		return "…/" + filepath.Base(file)
	})
}

// clean removes the secrets from a text, and makes the paths in the host's folder relative. It calls outside to
// rewrite each other absolute path.
func (s *scrubber) clean(text string, outside func(string) string) string {
	return s.paths.ReplaceAllStringFunc(withoutPasswords(s.known.Replace(text)), func(match string) string {
		parts := s.paths.FindStringSubmatch(match)
		if s.root != "/" && below(s.root, parts[2]) {
			return parts[1] + "." + strings.TrimPrefix(parts[2], s.root)
		}
		return parts[1] + outside(parts[2])
	})
}

func withoutPasswords(text string) string {
	text = login.ReplaceAllString(text, "${1}"+removed+"${3}")
	text = inPairs.ReplaceAllString(text, "${1}"+removed)
	text = tokenConstant.ReplaceAllString(text, "${1}"+removed+"${2}")
	return inSource.ReplaceAllStringFunc(text, func(match string) string {
		parts := inSource.FindStringSubmatch(match)
		return parts[1] + anyLiteral.ReplaceAllStringFunc(parts[2], func(was string) string { return was[:1] + removed + was[:1] })
	})
}
