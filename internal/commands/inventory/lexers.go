package inventory

import (
	"embed"
	"sync"

	"github.com/alecthomas/chroma/v2"
)

// This file has the lexers of the languages whose source we read. The package lexers of chroma would load
// hundreds at the start of each process, so the folder chroma has unchanged copies of the definitions that we use.
// They belong to github.com/alecthomas/chroma, under the licence in chroma/COPYING. A test compares them with the module.

//go:embed chroma/*.xml
var lexerFiles embed.FS

var loadedLexers sync.Map // by language

// lexerOf returns the lexer of a language, and loads it at the first call. It panics for an unknown language.
func lexerOf(language string) chroma.Lexer {
	lexer, ok := loadedLexers.Load(language)
	if !ok {
		lexer, _ = loadedLexers.LoadOrStore(language, loadLexer(language))
	}
	return lexer.(chroma.Lexer)
}

func loadLexer(language string) chroma.Lexer {
	if language == "go" { // chroma has no file for it
		return chroma.MustNewLexer(&chroma.Config{Name: "Go"}, goRules)
	}
	return chroma.MustNewXMLLexer(lexerFiles, "chroma/"+language+".xml")
}

// goRules tell only comments and strings from the rest.
func goRules() chroma.Rules {
	return chroma.Rules{"root": {
		{Pattern: "[^/\"'`]+", Type: chroma.Text},
		{Pattern: `//[^\r\n]*|/\*[\s\S]*?\*/`, Type: chroma.Comment},
		{Pattern: "`[^`]*`" + `|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)+'`, Type: chroma.LiteralString},
		{Pattern: `.`, Type: chroma.Text},
	}}
}
