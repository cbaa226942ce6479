package inventory

import (
	"bytes"
	"go/scanner"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/chroma/v2"
)

func TestTheCopiesEqualTheModule(t *testing.T) {
	out, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/alecthomas/chroma/v2").Output()
	if err != nil {
		t.Fatal(err)
	}
	copies, _ := lexerFiles.ReadDir("chroma")
	if len(copies) == 0 {
		t.Fatal("there are no copies")
	}
	for _, file := range copies {
		original := filepath.Join(strings.TrimSpace(string(out)), "lexers", "embedded", file.Name())
		want, err := os.ReadFile(original)
		got, _ := lexerFiles.ReadFile("chroma/" + file.Name())
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("chroma/%s differs from %s (%v): copy it again", file.Name(), original, err)
		}
	}
}

func TestGoHasTheCommentsAndStringsOfItsCompiler(t *testing.T) {
	own, err := os.ReadFile("lexers.go")
	if err != nil {
		t.Fatal(err)
	}
	source := string(own) + "\n//m.Lock()\nvar a, b, c = '\"', '\\'', \"\\\\\" /* \" */ + `\n// {{.X}} \\` + x/y\n"
	var want, got []string
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), []byte(source), nil, scanner.ScanComments)
	for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
		if kind == token.COMMENT || kind == token.STRING || kind == token.CHAR {
			want = append(want, text)
		}
	}
	tokens, err := chroma.Tokenise(lexerOf("go"), nil, source)
	for _, each := range tokens {
		if each.Type != chroma.Text {
			got = append(got, each.Value)
		}
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q (%v), want %q", got, err, want)
	}
}
