package rediscmd

import (
	"maps"
	"reflect"
	"strings"

	"github.com/yuin/gopher-lua/ast"
	"github.com/yuin/gopher-lua/parse"
)

// Lua is what the text of a script says about its commands.
type Lua struct {
	unreadable error
	literals   []string
	isPlain    bool // see scan; a script that changes KEYS or ARGV is not plain either
	calls      []*ast.FuncCallExpr
	variables  map[*ast.IdentExpr]*variable // of each use of a local name
	parameters map[*ast.FunctionExpr][]*variable
}

// variable has each value that the script gives to a name, in any branch.
type variable struct {
	values []ast.Expr
	isOpen bool // it is a parameter, or is assigned again, so it may have further values
}

// visible has the variables of a block, by name.
type visible map[string]*variable

// ReadLua reads a script, and does not run it.
func ReadLua(text string) *Lua {
	if strings.HasPrefix(text, "#!") { // the flags of Redis 7
		text = "--" + text
	}
	l := &Lua{variables: map[*ast.IdentExpr]*variable{}, parameters: map[*ast.FunctionExpr][]*variable{}}
	chunk, err := parse.Parse(strings.NewReader(text), "script")
	l.unreadable = err
	l.literals, l.isPlain = scan(text)
	l.walk(reflect.ValueOf(chunk), visible{})
	for _, call := range l.calls {
		l.passArguments(call)
	}
	return l
}

// walk uses reflection, because the parser has no visitor.
func (l *Lua) walk(v reflect.Value, names visible) {
	switch v.Kind() {
	case reflect.Interface:
		l.walk(v.Elem(), names)
	case reflect.Pointer:
		l.walk(v.Elem(), l.visit(v.Interface(), names))
	case reflect.Slice:
		if _, isBlock := v.Interface().([]ast.Stmt); isBlock {
			names = maps.Clone(names)
		}
		for i := range v.Len() {
			l.walk(v.Index(i), names)
		}
	case reflect.Struct:
		for _, field := range v.Fields() {
			if field.CanInterface() {
				l.walk(field, names)
			}
		}
	}
}

// visit returns the names that the parts of a node see.
func (l *Lua) visit(node any, names visible) visible {
	switch n := node.(type) {
	case *ast.IdentExpr:
		l.variables[n] = names[n.Value]
	case *ast.FuncCallExpr:
		l.calls = append(l.calls, n)
	case *ast.LocalAssignStmt:
		before := maps.Clone(names)
		names.declare(n.Names, n.Exprs)
		return before
	case *ast.GenericForStmt:
		names = maps.Clone(names)
		names.declare(n.Names, []ast.Expr{nil, &ast.AttrGetExpr{Object: argumentOf(n.Exprs[0], "ipairs", "pairs")}})
	case *ast.NumberForStmt:
		names = maps.Clone(names)
		names.declare([]string{n.Name}, nil)
	case *ast.FunctionExpr:
		names = maps.Clone(names)
		l.parameters[n] = names.declare(n.ParList.Names, nil)
		for _, parameter := range l.parameters[n] {
			parameter.isOpen = true
		}
	case *ast.AssignStmt:
		for i, left := range n.Lhs {
			l.assign(left, n.Rhs[min(i, len(n.Rhs)-1)], names) // a call at the end can return several values
		}
	}
	return names
}

func (l *Lua) assign(left, value ast.Expr, names visible) {
	if field, isField := left.(*ast.AttrGetExpr); isField && isName(field.Object, "KEYS", "ARGV") {
		l.isPlain = false
	}
	if name, isName := left.(*ast.IdentExpr); isName && names[name.Value] != nil {
		v := names[name.Value]
		v.values = append(v.values, value)
		v.isOpen = true
	}
}

func (names visible) declare(declared []string, values []ast.Expr) (all []*variable) {
	for i, name := range declared {
		names[name] = new(variable)
		if i < len(values) {
			names[name].values = []ast.Expr{values[i]}
		}
		all = append(all, names[name])
	}
	return all
}

// passArguments gives the arguments of a call to the parameters of a function of the script.
func (l *Lua) passArguments(call *ast.FuncCallExpr) {
	name, _ := call.Func.(*ast.IdentExpr)
	if l.variables[name] == nil {
		return
	}
	for _, value := range l.variables[name].values {
		function, _ := value.(*ast.FunctionExpr)
		for i, parameter := range l.parameters[function] {
			if i < len(call.Args) {
				parameter.values = append(parameter.values, call.Args[i])
			}
		}
	}
}
