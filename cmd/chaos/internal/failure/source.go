package failure

import (
	"path/filepath"
	"strings"
	"time"

	"github.com/alecthomas/chroma/v2"

	"lockchaos/internal/input"
	"lockchaos/internal/lazy"
	"lockchaos/internal/lexers"
)

// This file tells the code of a source file from its strings and comments.

// language has the name of a lexer, and matches a function in the code. A class of constants has none.
type language struct {
	lexer    string
	function *lazy.Regexp
}

const method = `\bclass\s[\s\S]*\)[^;{}()=]*\{`

var (
	javaScript = language{"javascript", lazy.Compile(`\bfunction\b[\s*\w$]*[(<]|=>|` + method)}
	typeScript = language{"typescript", javaScript.function}
	languages  = map[string]language{
		".js": javaScript, ".cjs": javaScript, ".mjs": javaScript, ".ts": typeScript, ".cts": typeScript, ".mts": typeScript,
		".py":   {"python", lazy.Compile(`\bdef\s`)},
		".rb":   {"ruby", lazy.Compile(`\bdef +\w`)},
		".php":  {"php", lazy.Compile(`\bfunction\b[\s&\w]*\(`)},
		".java": {"java", lazy.Compile(method)},
		".go":   {"go", lazy.Compile(`\bfunc\b`)},
		".lua":  {"lua", lazy.Compile(`\bfunction\b|\b(?:redis|server)\.p?call\b`)},
	}
	// These match the code before the name of a module, and before a string that is no documentation.
	moduleNext = lazy.Compile(`\b(?:require(?:_once|_relative)?|from|import)[ (]*(?:__DIR__ *\.)?$`)
	valueNext  = lazy.Compile(`(?:[(,\[{=+\\]|"" *:)$`)
	// docNext matches the code before the text of a Go error, or before a docstring of Python. Both count as documentation.
	docNext = lazy.Compile(`(?:\berrors\.New\(|(?:\b(?:def|class) .*|\n *\).*):\n)\s*$`)
)

// source is a file after its lexer.
type source struct {
	code        string   // without comments, and with "" for each string
	literals    []string // with their quotes
	modules     []string // the strings that name a module
	comments    string   // with the strings of documentation
	hasFunction bool
}

// lexerLimit ends a lexer whose patterns backtrack.
const lexerLimit = time.Minute

// readSource returns nil if it has no lexer for a file, or if the lexer fails.
func readSource(file string, data []byte) *source {
	l, isKnown := languages[filepath.Ext(file)]
	if !isKnown || !isText(data) {
		return nil
	}
	text := strings.TrimSuffix(strings.TrimSpace(string(input.Text(data))), "?>") // the lexer of PHP reads nothing after it
	next, err := lexers.Get(l.lexer).Tokenise(nil, text+"\n")
	if err != nil {
		return nil
	}
	var s source
	var code, comments strings.Builder
	var open *[]string // its last entry is the current string
	for t, began := next(), time.Now(); t != chroma.EOF; t = next() {
		recent := code.String()[max(0, code.Len()-200):]
		before := strings.TrimSpace(recent)
		isLost := t.Type == chroma.Error && t.Value != "#" && t.Value != "@" // these are newer than the lexer of JavaScript
		isString := t.Type.InSubCategory(chroma.LiteralString)
		isDoc := isString && (strings.TrimSpace(code.String()) == "" || docNext.MatchString(recent)) || t.Type == chroma.LiteralStringDoc && !valueNext.MatchString(before)
		switch {
		case isLost || time.Since(began) > lexerLimit:
			return nil
		case t.Type.InCategory(chroma.Comment):
			comments.WriteString(t.Value + "\n")
		case isDoc:
			comments.WriteString(strings.Trim(t.Value, `"'`) + "\n")
		case isString && open != nil:
			(*open)[len(*open)-1] += t.Value
		case isString:
			open = &s.literals
			if moduleNext.MatchString(before) {
				open = &s.modules
			}
			*open = append(*open, t.Value)
			code.WriteString(`""`)
		default:
			code.WriteString(t.Value)
			if strings.Trim(t.Value, " \t\n+") != "" { // a script can be a sum of strings
				open = nil
			}
		}
	}
	s.code, s.comments = code.String(), comments.String()
	s.hasFunction = l.function.MatchString(s.code)
	return &s
}
