package redact

import (
	"encoding/csv"
	"strings"
	"sync/atomic"

	"github.com/google/shlex"

	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/program"
)

// This file redacts the texts that quote the command of an adapter.

var areShown atomic.Bool

// ShowValues makes Text hide nothing, because the user has asked for the values.
func ShowValues() { areShown.Store(true) }

var (
	// These match what chaos itself reads before and after the command in a value of --lock.
	lockPrefix = lazy.Compile(`^(?:\s*(?:nodes|key)=[^\s'"]*\s+)*`)
	lockSuffix = lazy.Compile(`(?::nodes=\w+|:hardened)*$`)
)

// Lock redacts a value of --lock.
func Lock(text string) string {
	prefix := lockPrefix.FindString(text)
	suffix := lockSuffix.FindString(text[len(prefix):])
	command, err := shlex.Split(text[len(prefix) : len(text)-len(suffix)])
	if err != nil {
		return Mark
	}
	if len(command) < 2 || Values(command) == nil { // one word may be a library with its options
		return text
	}
	return prefix + program.Line(Command(command)) + suffix
}

// shellWord matches a word as program.Quote writes it, also if a limit has cut off its end.
const shellWord = `(?:'[^']*(?:'|$)|\\'|[^\s'])+`

var (
	// lockFlag matches a flag that names locks, with its value. Quotes may enclose both.
	lockFlag   = lazy.Compile(`'--locks?=[^']*(?:'|$)(?:` + shellWord + `)?|--locks?[= ]'[^']*(?:'|$)(?:` + shellWord + `)?`)
	optionFlag = lazy.Compile(`'--option=[^']*(?:'|$)(?:` + shellWord + `)?|--option[= ]` + shellWord)
)

// Text redacts each call of chaos and each message of an adapter in a text. All texts of a page must pass through it
// before they are escaped.
func Text(text string) string {
	text = Messages(text)
	if areShown.Load() || !strings.Contains(text, "--lock") {
		return text
	}
	text = lockFlag.ReplaceAllStringFunc(text, func(flag string) string { return withValue(flag, locks) })
	if namesAdapter.MatchString(text) {
		text = optionFlag.ReplaceAllStringFunc(text, func(flag string) string { return withValue(flag, option) })
	}
	return text
}

// namesAdapter matches a value of --lock that is a command or a path, and no library or built-in lock.
var namesAdapter = lazy.Compile(`--lock[= ](?:'[^']* |[^\s@:]*/)`)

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
	name, _, _ := strings.Cut(value, "=")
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
