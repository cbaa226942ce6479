package rediscmd

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/yuin/gopher-lua/ast"
	"github.com/yuin/gopher-lua/parse"
)

// Lua is what the text of a script says about its commands.
type Lua struct {
	unreadable error
	calls      []*ast.FuncCallExpr
	values     map[string]ast.Expr // of each variable; nil if it can have several
}

// ReadLua reads a script, and does not run it.
func ReadLua(text string) *Lua {
	if strings.HasPrefix(text, "#!") { // the flags of Redis 7
		text = "--" + text
	}
	l := &Lua{values: map[string]ast.Expr{}}
	chunk, err := parse.Parse(strings.NewReader(text), "script")
	l.unreadable = err
	l.walk(reflect.ValueOf(chunk))
	return l
}

// walk uses reflection, because the parser has no visitor.
func (l *Lua) walk(v reflect.Value) {
	switch v.Kind() {
	case reflect.Interface:
		l.walk(v.Elem())
	case reflect.Pointer:
		l.visit(v.Interface())
		l.walk(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			l.walk(v.Index(i))
		}
	case reflect.Struct:
		for _, field := range v.Fields() {
			if field.CanInterface() {
				l.walk(field)
			}
		}
	}
}

func (l *Lua) visit(node any) {
	switch n := node.(type) {
	case *ast.FuncCallExpr:
		l.calls = append(l.calls, n)
	case *ast.LocalAssignStmt:
		l.bind(n.Names, n.Exprs)
	case *ast.GenericForStmt:
		l.bind(n.Names, nil)
	case *ast.NumberForStmt:
		l.bind([]string{n.Name}, nil)
	case *ast.ParList:
		l.bind(n.Names, nil)
	case *ast.AssignStmt:
		for _, left := range n.Lhs {
			if variable, ok := left.(*ast.IdentExpr); ok {
				l.values[variable.Value] = nil
			}
		}
	}
}

func (l *Lua) bind(names []string, values []ast.Expr) {
	for i, name := range names {
		_, isBound := l.values[name]
		l.values[name] = nil
		if !isBound && i < len(values) {
			l.values[name] = values[i]
		}
	}
}

// luaRun is a script with its arguments.
type luaRun struct {
	*Lua
	keys, args []string
	computed   string // stands for a value that only the server can know
	steps      int
}

// mostSteps limits the work for one word, because a variable can be defined by itself.
const mostSteps = 100

// commands returns the words of each command that the script can send.
func (r *luaRun) commands() (all [][]string) {
	for _, call := range r.calls {
		if !slices.Contains([]string{"redis.call", "redis.pcall", "server.call", "server.pcall"}, r.word(call.Func)) {
			continue
		}
		var words []string
		for _, arg := range call.Args {
			words = append(words, r.words(arg)...)
		}
		if words != nil {
			all = append(all, words)
		}
	}
	return all
}

// words also knows unpack(ARGV).
func (r *luaRun) words(e ast.Expr) []string {
	if isName(argumentOf(e, "unpack"), "ARGV") {
		return r.args
	}
	return []string{r.word(e)}
}

// argumentOf returns nil unless e calls one of the functions with one argument.
func argumentOf(e ast.Expr, functions ...string) ast.Expr {
	if call, ok := e.(*ast.FuncCallExpr); ok && len(call.Args) == 1 && isName(call.Func, functions...) {
		return call.Args[0]
	}
	return nil
}

func isName(e ast.Expr, names ...string) bool {
	variable, ok := e.(*ast.IdentExpr)
	return ok && slices.Contains(names, variable.Value)
}

func (r *luaRun) word(e ast.Expr) string {
	r.steps = 0
	return r.value(e)
}

// value returns a field of the table redis or server as its name, such as "redis.call".
func (r *luaRun) value(e ast.Expr) string {
	r.steps++
	if r.steps > mostSteps {
		return r.computed
	}
	switch e := e.(type) {
	case *ast.StringExpr:
		return e.Value
	case *ast.NumberExpr:
		return e.Value
	case *ast.StringConcatOpExpr:
		return r.value(e.Lhs) + r.value(e.Rhs)
	case *ast.IdentExpr:
		return r.value(r.values[e.Value])
	case *ast.FuncCallExpr:
		return r.value(argumentOf(e, "tonumber", "tostring"))
	case *ast.AttrGetExpr:
		if table, ok := e.Object.(*ast.IdentExpr); ok {
			return r.field(table.Value, r.value(e.Key))
		}
	}
	return r.computed
}

func (r *luaRun) field(table, key string) string {
	index, _ := strconv.Atoi(key)
	switch {
	case table == "redis" || table == "server":
		return table + "." + key
	case table == "KEYS" && index > 0 && index <= len(r.keys):
		return r.keys[index-1]
	case table == "ARGV" && index > 0 && index <= len(r.args):
		return r.args[index-1]
	}
	return r.computed
}
