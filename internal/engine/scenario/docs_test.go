package scenario_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"lockchaos/faults"
	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/golden"
	"lockchaos/internal/testkit/repo"
	"lockchaos/workloads"
)

// docs/scenario-keys.md is generated from the types of a scenario file, so it always matches them.
func TestDocs(t *testing.T) {
	d := reference{t: t, types: map[string]*ast.TypeSpec{}, seen: map[string]bool{}}
	for _, pkg := range []string{"internal/engine/scenario", "faults", "internal/client/locks", "internal/history"} {
		d.load(t, pkg)
	}
	d.WriteString(strings.ReplaceAll(docsHead, "~", "`"))
	d.structure("scenario.Scenario", "The file", "")
	for _, list := range scenario.PartLists {
		d.suiteEntry(list.Key, list.Command)
	}
	d.systems()
	d.guards()
	golden.Check(t, repo.Path("docs/scenario-keys.md"), d.String())
}

// docsHead has ~ in place of each backtick.
const docsHead = `# Reference: scenario keys

<!-- Made from the Go types and their comments by "make names". -->

This page lists every key of a [scenario](scenarios.md) file. It also lists the keys for running ~explore~, ~versus~, ~hammer~ and ~app~ from a [suite](nightly.md). The built-in locks, workloads and guards are at the end.

Each [kind of fault](faults.md) has keys of its own. A scenario can expect any of the [findings](findings.md). In the names of keys, "host" means a worker.

An unknown key is an error. To get a default, leave the key out instead of writing 0. To check a file without running it, use ~./chaos lint FILE~.

| value | what to write |
| --- | --- |
| word | A string, or for some keys a number. |
| time | A duration with its unit, such as ~10ms~ or ~2s~. |
| times | One duration, or a list of durations that the workers use in turn. |
| trigger | A moment of the run, such as ~at 200ms~ or ~after w1 acquired~. |
| order | A rule that makes one worker wait for another, such as ~w1 writes after w2 wrote~. |
| keys | A YAML mapping. A table further down lists its keys. |
`

// reference writes docs/scenario-keys.md from the types and their comments.
type reference struct {
	strings.Builder
	t     *testing.T
	types map[string]*ast.TypeSpec // by package and name, such as faults.Spec
	seen  map[string]bool
	next  []func()
}

func (d *reference) load(t *testing.T, pkg string) {
	files, err := filepath.Glob(repo.Path(pkg + "/*.go"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no files of %s: %v", pkg, err)
	}
	for _, path := range files {
		f, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range f.Decls {
			g, ok := decl.(*ast.GenDecl)
			if !ok {
				continue
			}
			for _, spec := range g.Specs {
				if s, ok := spec.(*ast.TypeSpec); ok {
					if s.Doc == nil {
						s.Doc = g.Doc
					}
					d.types[filepath.Base(pkg)+"."+s.Name.Name] = s
				}
			}
		}
	}
}

// structure writes a table of the keys of one type, and then the tables of the types in it.
func (d *reference) structure(name, title, at string) {
	s := d.types[name]
	body, ok := s.Type.(*ast.StructType)
	if !ok || d.seen[name] {
		return
	}
	d.seen[name] = true
	fmt.Fprintf(d, "\n## %s\n\n| key | value | meaning |\n| --- | --- | --- |\n", title)
	d.rows(name, body, at)
	next := d.next
	d.next = nil
	for _, f := range next {
		f()
	}
}

// suiteEntry writes the keys that run a command from a suite. It only lists a key that means the same as a flag.
func (d *reference) suiteEntry(list string, command experiment.Command) {
	fmt.Fprintf(d, "\n## `%s` of a suite\n\n| key | value | meaning |\n| --- | --- | --- |\n", list)
	var asFlags []string
	for _, key := range command.Keys() {
		goType, err := parser.ParseExpr(key.Type.String())
		if err != nil {
			d.t.Fatal(err)
		}
		if _, label := typeOf(goType, ""); key.Help == "" {
			asFlags = append(asFlags, fmt.Sprintf("`%s` (%s)", key.Name, shown(label)))
		} else {
			fmt.Fprintf(d, "| `%s` | %s | %s |\n", key.Name, shown(label), cell(key.Help))
		}
	}
	fmt.Fprintf(d, "\nFurther keys work like the [flags of `%s`](commands.md#chaos-%[1]s): %s.\n", command, strings.Join(asFlags, ", "))
}

func (d *reference) rows(name string, body *ast.StructType, at string) {
	pkg, _, _ := strings.Cut(name, ".")
	for _, f := range body.Fields.List {
		tag := ""
		if f.Tag != nil {
			tag = reflect.StructTag(strings.Trim(f.Tag.Value, "`")).Get("yaml")
		}
		key, inline, _ := strings.Cut(tag, ",")
		inner, label := typeOf(f.Type, pkg)
		ofOneKind := name == "faults.Spec" && slices.ContainsFunc(faults.Kinds(), func(k faults.Kind) bool { return slices.Contains(k.Keys, key) })
		if key == "-" || tag == "" || ofOneKind {
			continue
		}
		if inline == "inline" {
			if s, ok := d.types[inner].Type.(*ast.StructType); ok {
				d.rows(inner, s, at)
			}
			continue
		}
		if s, ok := d.types[inner]; ok && strings.HasPrefix(label, "keys") {
			if _, ok := s.Type.(*ast.StructType); !ok {
				label = "word"
			} else {
				d.next = append(d.next, func() { d.structure(inner, "`"+at+key+"`", at+key+".") })
			}
		}
		if f.Doc == nil {
			d.t.Errorf("%s of %s has no comment that says what it is", key, name)
		}
		fmt.Fprintf(d, "| `%s` | %s | %s |\n", at+key, shown(label), cell(f.Doc.Text()))
	}
}

// typeOf returns the name of the type inside lists, maps and pointers, and a label for its value in
// a file.
func typeOf(e ast.Expr, pkg string) (name, label string) {
	switch e := e.(type) {
	case *ast.StarExpr:
		return typeOf(e.X, pkg)
	case *ast.ArrayType:
		name, label = typeOf(e.Elt, pkg)
		if strings.HasPrefix(label, "keys") {
			return name, "keys in a list"
		}
		return name, "list of " + label + "s"
	case *ast.MapType:
		name, label = typeOf(e.Value, pkg)
		return name, label + " for each name"
	case *ast.SelectorExpr:
		return typeOf(e.Sel, e.X.(*ast.Ident).Name)
	case *ast.InterfaceType:
		return "", "anything"
	case *ast.Ident:
		plain := map[string]string{
			"string": "word", "int": "number", "int64": "number", "float64": "number", "bool": "boolean", "any": "anything",
			"Duration": "time", "Times": "times", "Trigger": "trigger", "Order": "order",
		}
		if label, ok := plain[e.Name]; ok {
			return "", label
		}
		return pkg + "." + e.Name, "keys"
	}
	return "", "?"
}

// shown returns a label as the page shows it.
func shown(label string) string {
	switch label {
	case "keys for each name":
		return "keys for each guard"
	case "anything for each name":
		return "any keys"
	}
	return label
}

func (d *reference) systems() {
	d.WriteString("\n## Lock systems\n\nThese are the values of `lock.system`. The options in the table are keys under `lock` that only some systems take.\n\n| system | nodes | fencing token | options | what it is |\n| --- | --- | --- | --- | --- |\n")
	for _, s := range locks.Systems() {
		mints := "no"
		if s.Mints {
			mints = "yes"
		}
		fmt.Fprintf(d, "| `%s` | %d | %s | %s | %s |\n", s.Name, s.Nodes, mints, code(s.Options), s.About)
	}
	fmt.Fprintf(d, "| `%s` | 1, 3, 5, a Sentinel group, a Redis Cluster, PostgreSQL, etcd, ZooKeeper or Kubernetes | if your program gives one | `command`, `nodes`, `settings`, `may_end` | your own lock, in a [small program](internals/formats.md) that `chaos` controls; `chaos init` writes one |\n", locks.External)
}

func (d *reference) guards() {
	d.WriteString("\n## Workloads and their guards\n\nA workload is the work that the lock protects. Its guards are the checks that the resource can make. A guard with the same name can work differently in another workload. For example, in `counter`, `fence` checks only writes. Elsewhere it checks reads too.\n")
	for _, w := range workloads.All() {
		fmt.Fprintf(d, "\n### %s\n\n%s\n\n| guard | what it does |\n| --- | --- |\n", w.Name, sentence(w.About))
		for _, f := range w.Forms {
			fmt.Fprintf(d, "| `%s` | %s |\n", f.Name, sentence(f.About))
		}
	}
}

func sentence(s string) string { return strings.ToUpper(s[:1]) + s[1:] + "." }

func code(words []string) string {
	if len(words) == 0 {
		return ""
	}
	return "`" + strings.Join(words, "`, `") + "`"
}

// cell returns a comment as one line of a table.
func cell(s string) string {
	return strings.ReplaceAll(strings.Join(strings.Fields(s), " "), "|", "\\|")
}
