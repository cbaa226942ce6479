package rediscmd

import (
	"slices"
	"strings"

	"github.com/yuin/gopher-lua/parse"

	"lockchaos/internal/text/lazy"
)

// This file has the blunt rule for a script whose calls we cannot follow.

// These match the tokens of a script, joined by spaces.
var (
	// plainUse is a use of Redis or of the arguments that luaRun can follow.
	plainUse = lazy.Compile(`\b(?:redis|server) \. (?:p?call \(|(?:log|LOG_\w+|error_reply|status_reply|sha1hex|replicate_commands)\b)` +
		`|# (?:KEYS|ARGV)\b|\b(?:KEYS|ARGV) \[|\b(?:i?pairs|unpack) \( (?:KEYS|ARGV) \)`)
	anyUse = lazy.Compile(`\b(?:redis|server|KEYS|ARGV|_G|getfenv|setfenv|load|loadstring)\b`)
)

// scan returns the strings of a script. isPlain is false if it passes on Redis or its arguments, as in "local r = redis".
func scan(text string) (literals []string, isPlain bool) {
	scanner := parse.NewScanner(strings.NewReader(text), "script")
	var code []string
	for {
		token, err := scanner.Scan(new(parse.Lexer))
		if err != nil || token.Type == parse.EOF { // the parser reports the error
			return literals, !anyUse.MatchString(plainUse.ReplaceAllString(strings.Join(code, " "), ""))
		}
		switch token.Type {
		case parse.TString:
			literals = append(literals, token.Str)
			token.Str = `""`
		case '.': // the scanner gives it no text
			token.Str = "."
		}
		code = append(code, token.Str)
	}
}

// ordinaryWords are likely names of a field or a type. As commands, they only read, or Redis refuses them in a script.
var ordinaryWords = []string{"CLIENT", "FUNCTION", "OBJECT"}

// isForbidden reports whether a word is the name of a command that can reach beyond its keys.
func isForbidden(word string) bool {
	name := strings.ToUpper(word)
	_, isCommand := table[name]
	_, isConfined := confinedSyntax(name)
	return name == "SELECT" || isCommand && !isConfined && !slices.Contains(ordinaryWords, name)
}
