package rediscmd

import (
	"slices"
	"strconv"
	"strings"

	"github.com/yuin/gopher-lua/ast"
)

// luaRun is a script with its arguments. It finds the texts that each word of a command can have.
type luaRun struct {
	*Lua
	prefix     string
	keys, args []string
	guesses    map[string]bool // the texts of each word that may have another text

	steps      int
	hasGuessed bool // for the current word
}

// computed stands for a text that only the server can know.
const computed = "…"

// These limit the work for one word, because a variable can be defined by itself.
const (
	mostSteps = 200
	mostTexts = 32
)

// commands returns the words of the commands that the script can send. Each text of a word is in at least one.
func (r *luaRun) commands() (all [][]string) {
	isCall := func(name string) bool {
		return slices.Contains([]string{"redis.call", "redis.pcall", "server.call", "server.pcall"}, name)
	}
	for _, call := range r.calls {
		if len(call.Args) == 0 || !slices.ContainsFunc(r.word(call.Func), isCall) {
			continue
		}
		var words [][]string
		for _, arg := range call.Args {
			words = append(words, r.words(arg)...)
		}
		for variant := 0; slices.ContainsFunc(words, func(texts []string) bool { return variant < len(texts) }); variant++ {
			var command []string
			for _, texts := range words {
				command = append(command, texts[min(variant, len(texts)-1)])
			}
			all = append(all, command)
		}
	}
	return all
}

// words also knows unpack(ARGV).
func (r *luaRun) words(e ast.Expr) (all [][]string) {
	if !isName(argumentOf(e, "unpack"), "ARGV") {
		return [][]string{r.word(e)}
	}
	for _, arg := range r.args {
		all = append(all, []string{arg})
	}
	return all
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

// word returns the prefix for a word of which nothing is known, so that it passes as a key.
func (r *luaRun) word(e ast.Expr) []string {
	r.steps = 0
	r.hasGuessed = false
	texts := r.texts(e)
	for i, text := range texts {
		isUnknown := strings.ReplaceAll(text, computed, "") == "" && text != "" || r.steps > mostSteps
		if isUnknown {
			texts[i] = r.prefix
		}
		if isUnknown || r.hasGuessed || len(texts) > 1 {
			r.guesses[texts[i]] = true
		}
	}
	return texts
}

// texts returns at least one text. A field of the table redis or server has its name as its text, such as "redis.call".
func (r *luaRun) texts(e ast.Expr) (all []string) {
	r.steps++
	if r.steps > mostSteps {
		return []string{computed}
	}
	switch e := e.(type) {
	case *ast.StringExpr:
		all = []string{e.Value}
	case *ast.NumberExpr:
		all = []string{e.Value}
	case *ast.StringConcatOpExpr:
		all = r.joined(e.Lhs, e.Rhs)
	case *ast.LogicalOpExpr:
		all = r.texts(e.Rhs)
		if e.Operator == "or" {
			all = append(all, r.texts(e.Lhs)...)
		}
	case *ast.IdentExpr:
		all = r.ofVariable(r.variables[e])
	case *ast.FuncCallExpr:
		all = r.returned(e)
	case *ast.AttrGetExpr:
		all = r.field(e)
	}
	if len(all) == 0 {
		return []string{computed}
	}
	return all[:min(len(all), mostTexts)]
}

// ofVariable leaves out an empty text, which only declares the variable. v is nil for a global name.
func (r *luaRun) ofVariable(v *variable) (all []string) {
	if v != nil && v.isOpen {
		r.hasGuessed = true
	}
	for i := 0; v != nil && i < len(v.values); i++ {
		if text, isText := v.values[i].(*ast.StringExpr); !isText || text.Value != "" {
			all = append(all, r.texts(v.values[i])...)
		}
	}
	return all
}

func (r *luaRun) joined(parts ...ast.Expr) []string {
	all := []string{""}
	for _, part := range parts {
		var longer []string
		for _, end := range r.texts(part) {
			for _, start := range all {
				longer = append(longer, start+end)
			}
		}
		all = longer[:min(len(longer), mostTexts)]
	}
	return all
}

// returned joins the arguments of string.format, which is enough to tell whether its text has the prefix.
func (r *luaRun) returned(call *ast.FuncCallExpr) []string {
	if function, isField := call.Func.(*ast.AttrGetExpr); isField && isName(function.Object, "string") && r.texts(function.Key)[0] == "format" {
		return r.joined(call.Args...)
	}
	return r.texts(argumentOf(call, "tonumber", "tostring"))
}

func (r *luaRun) field(e *ast.AttrGetExpr) []string {
	table, isNamed := e.Object.(*ast.IdentExpr)
	if !isNamed {
		return nil
	}
	key := r.texts(e.Key)
	if table.Value == "redis" || table.Value == "server" {
		return []string{table.Value + "." + key[0]}
	}
	list := map[string][]string{"KEYS": r.keys, "ARGV": r.args}[table.Value]
	if index, err := strconv.Atoi(key[0]); err == nil && len(key) == 1 && index > 0 && index <= len(list) {
		return []string{list[index-1]}
	}
	if table.Value == "ARGV" {
		r.hasGuessed = true
	}
	if i := slices.IndexFunc(list, func(item string) bool { return strings.Contains(item, r.prefix) }); i >= 0 { // the script may pick this one
		return []string{list[i]}
	}
	return slices.Clone(list)
}
