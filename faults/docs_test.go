package faults_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"lockchaos/faults"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/testkit/golden"
)

func TestFaultsPage(t *testing.T) {
	conflicts, querying := faults.Overlaps()
	page := fmt.Sprintf(faultsPage, catalogueRows(), exploreRows(t), kindSections(t), conflicts, strings.Join(querying, ", "))
	golden.Check(t, "../docs/faults.md", strings.ReplaceAll(page, "~", "`"))
}

func catalogueRows() (rows string) {
	for _, f := range catalogue.WithDatabase() {
		i := catalogue.Injection{On: catalogue.Setup{Lags: true}, Times: catalogue.Times{TTL: time.Second}}
		var kinds []string
		for _, s := range slices.Concat(f.Prelude(i), f.Parts(i)) {
			kinds = append(kinds, fmt.Sprintf("[`%s`](#%[1]s)", s.Kind))
		}
		name := "`" + f.Name + "`"
		switch {
		case f.Of != nil:
			name += ", also in `" + f.Of.Name + "`"
		case !f.Default:
			name += " (not by default)"
		}
		rows += fmt.Sprintf("| %s | %s | %s | %s |\n", name, f.Title, f.About, strings.Join(kinds, ", "))
	}
	return rows
}

func exploreRows(t *testing.T) (rows string) {
	for _, k := range stepping.Kinds {
		if ofExplore[k] == "" {
			t.Errorf("the fault %s of explore has no description", k)
		}
		rows += fmt.Sprintf("| `%s` | %s |\n", k, ofExplore[k])
	}
	return rows
}

// kindSections returns the comment of each Kind, which must have an example, explain the kind's keys, and name its proof.
func kindSections(t *testing.T) (sections string) {
	comments := commentsByFirstWord(t)
	for _, k := range faults.Kinds() {
		text := markdown(comments["`"+k.Name+"`"])
		if !strings.Contains(text, "\nProof: ") {
			t.Errorf("the comment of %s does not say how its effect is proved", k.Name)
		}
		for _, key := range k.Keys {
			if !strings.Contains(text, "`"+key+"`") {
				t.Errorf("the comment of %s does not explain the key %s", k.Name, key)
			}
		}
		checkExample(t, k, text)
		sections += "### " + k.Name + "\n\n" + text
	}
	return sections
}

func commentsByFirstWord(t *testing.T) map[string]*ast.CommentGroup {
	all := map[string]*ast.CommentGroup{}
	files, _ := filepath.Glob("*.go")
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		for _, comment := range file.Comments {
			word, _, _ := strings.Cut(comment.Text(), " ")
			all[word] = comment
		}
	}
	return all
}

// markdown joins the lines of each paragraph, keeps tables, and marks indented lines as YAML.
func markdown(comment *ast.CommentGroup) (text string) {
	for block := range strings.SplitSeq(strings.TrimSpace(comment.Text()), "\n\n") {
		switch {
		case strings.HasPrefix(block, "\t"):
			block = "```yaml\n" + strings.ReplaceAll(block, "\t", "") + "\n```"
		case !strings.HasPrefix(block, "|"):
			block = strings.ReplaceAll(block, "\n", " ")
		}
		text += block + "\n\n"
	}
	return text
}

func checkExample(t *testing.T, k faults.Kind, text string) {
	t.Helper()
	_, after, _ := strings.Cut(text, "```yaml\n")
	example, _, ok := strings.Cut(after, "```")
	if !ok {
		t.Errorf("%s has no example", k.Name)
		return
	}
	var scenario struct{ Faults []faults.Spec }
	if err := yaml.UnmarshalWithOptions([]byte(example), &scenario, yaml.Strict()); err != nil {
		t.Errorf("the example of %s: %v", k.Name, err)
	}
	for _, s := range scenario.Faults {
		if s.Kind != k.Name {
			t.Errorf("the example of %s is of %s", k.Name, s.Kind)
		}
		if s.Direction == "" {
			s.Direction = "both"
		}
		if err := k.Check(s); err != nil {
			t.Errorf("the example of %s: %v", k.Name, err)
		}
		if ends := s.For > 0 || !s.Until.IsZero(); ends != k.Heals {
			t.Errorf("the example of %s: it ends: %t, the kind does: %t", k.Name, ends, k.Heals)
		}
	}
}
