package redact

import (
	"encoding/csv"
	"slices"
	"strings"

	"github.com/google/shlex"

	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/program"
)

// This file redacts the texts that quote the command of an adapter.

var (
	// These match what chaos itself reads before and after the command in a value of --lock.
	lockPrefix = lazy.Compile(`^(?:\s*(?:nodes|key)=[^\s'"]*\s+)*`)
	lockSuffix = lazy.Compile(`(?::nodes=\w+|:hardened)*$`)
)

// Lock redacts a value of --lock, and learns its command.
func Lock(text string) string {
	prefix := lockPrefix.FindString(text)
	suffix := lockSuffix.FindString(text[len(prefix):])
	command, err := shlex.Split(text[len(prefix) : len(text)-len(suffix)])
	if err != nil {
		return Mark
	}
	if len(command) < 2 || Values(command) == nil { // one word may be a library with its options
		return withRedactedKey(prefix) + text[len(prefix):]
	}
	Learn(command)
	return withRedactedKey(prefix) + program.Line(Command(command)) + suffix
}

var keyInPrefix = lazy.Compile(`key=\S*`)

func withRedactedKey(prefix string) string {
	return keyInPrefix.ReplaceAllStringFunc(prefix, func(word string) string {
		return "key=" + currentForms().redact(strings.TrimPrefix(word, "key="))
	})
}

// shellWord matches a word as program.Quote writes it, also if a limit has cut off its end.
const shellWord = `(?:'[^']*(?:'|$)|\\'|[^\s'])+`

var (
	// lockFlag matches a flag that names locks, with its value. Quotes may enclose both.
	lockFlag   = lazy.Compile(`'--locks?=[^']*(?:'|$)(?:` + shellWord + `)?|--locks?[= ]'[^']*(?:'|$)(?:` + shellWord + `)?`)
	optionFlag = lazy.Compile(`'--option=[^']*(?:'|$)(?:` + shellWord + `)?|--option[= ]` + shellWord)
)

// plain redacts a text that nothing has escaped yet.
func plain(text string) string {
	if !areShown.Load() && strings.Contains(text, "--lock") {
		text = withoutFlagValues(withoutPrivateWords(text))
	}
	if !areShown.Load() && slices.ContainsFunc([]string{"assword", "ASSWORD", "ecret", "ECRET"}, func(name string) bool { return strings.Contains(text, name) }) {
		text = passwordInCode.ReplaceAllString(text, "${1}${2}${3}"+Mark+"${2}${3}")
	}
	return finished(text)
}

// passwordInCode matches a literal password in a line of the user's code, which inventory quotes.
var passwordInCode = lazy.Compile(`(?i)((?:password|secret)\w*["']?\s*(?:=>|[=:(])\s*)(?:(")(?:\\.|[^"\\])+"?|(')(?:\\.|[^'\\])+'?)`)

// finished redacts what it can find in any format, without any harm to the markup.
func finished(text string) string {
	if areShown.Load() {
		return Unmarked(text)
	}
	text = withoutSent(withoutKnown(withoutPrivateWords(text)))
	if strings.Contains(text, "://") {
		text = login.ReplaceAllString(text, "${1}"+Mark+"${2}")
	}
	return text
}

// login matches the password in an address. Markdown has an entity in place of the @.
var login = lazy.Compile(`(://[^/@:\s"'<>]*:)[^/@\s"'<>][^/\s"'<>]*(@|&#64;)`)

// withoutFlagValues redacts each call of chaos in a text.
func withoutFlagValues(text string) string {
	text = lockFlag.ReplaceAllStringFunc(text, func(flag string) string { return withValue(flag, locks) })
	if namesAdapter.MatchString(text) {
		text = optionFlag.ReplaceAllStringFunc(text, func(flag string) string { return withValue(flag, option) })
	}
	return text
}

// Call redacts the arguments of chaos, in which each flag has the form --NAME=VALUE.
func Call(args []string) []string {
	if isAppCall(args) {
		return appCall(args)
	}
	hasAdapter := slices.ContainsFunc(args, func(arg string) bool {
		value, isLock := strings.CutPrefix(arg, "--lock=")
		return isLock && namesAdapter.MatchString("--lock="+program.Quote(value))
	})
	public := slices.Clone(args)
	for i, arg := range args {
		switch flag, value, _ := strings.Cut(arg, "="); {
		case value == "":
		case flag == "--lock", flag == "--locks":
			public[i] = flag + "=" + locks(flag, value)
		case flag == "--option" && hasAdapter:
			public[i] = flag + "=" + option(flag, value)
		}
	}
	return public
}

// namesAdapter matches a value of --lock that is a command or a path, and no library or built-in lock.
var namesAdapter = lazy.Compile(`--lock[= ](?:'[^']* |[^\s@:]*/|'?[\w-]+\.\w)`)

// withValue changes the value of a flag that is quoted for a shell.
func withValue(quoted string, change func(flag, value string) string) string {
	flag := quoted[strings.Index(quoted, "-"):strings.IndexAny(quoted, "= ")]
	words, err := shlex.Split(quoted)
	if err != nil {
		return flag + " " + Mark
	}
	value := strings.Join(words, " ")[len(flag)+1:]
	if public := change(flag, value); public != value {
		return flag + " " + program.Quote(public)
	}
	return quoted
}

func option(_, value string) string {
	name, setting, _ := strings.Cut(value, "=")
	if setting == "true" || setting == "false" { // as in Settings
		return value
	}
	return name + "=" + Mark
}

func locks(flag, value string) string {
	if flag == "--lock" {
		return Lock(value)
	}
	list, err := csv.NewReader(strings.NewReader(value)).Read()
	if err != nil {
		return Mark
	}
	for i := range list {
		list[i] = Lock(list[i])
	}
	return program.CommaList(list)
}
