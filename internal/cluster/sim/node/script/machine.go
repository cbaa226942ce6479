// Package script runs the Lua scripts of simulated Redis nodes. Each script is compiled once per
// process, and runs on a Lua machine from a pool. A script that sets a global fails, as in Redis.
// So a script cannot affect the next one on its machine.
//
// Scripts get gopher-lua's own library. It differs from Redis' Lua in things that lock scripts do
// not use:
//
//   - Fractions are printed with all their digits, and integers from 1e14 on in full.
//   - tonumber accepts decimal integers and fractions, but no exponents.
//   - The words of Lua's own errors differ. Redis' own errors have the same text,
//     with the hash and the line of the script.
//   - pairs and cjson.encode use the order of insertion.
//   - Metatables, random numbers, coroutines and load are missing. So are all libraries
//     except string, table, math, cjson and redis.
package script

import (
	"strings"
	"sync"

	lua "github.com/yuin/gopher-lua"

	"lockchaos/internal/cluster/sim/node/resp"
)

// machine is a Lua machine with the libraries of gopher-lua and of Redis. Each script can run on
// any machine.
type machine struct {
	l         *lua.LState
	globals   *lua.LTable
	functions map[*Script]*lua.LFunction
	null      *lua.LUserData // the value of cjson.null

	do   func(argv []string) any // runs a command of the node
	argv []string                // buffer for redis.call
	line string                  // the line of the last error of redis.call
}

var machines = sync.Pool{New: func() any { return newMachine() }}

// Sizes of a Lua machine. A script that needs more nested calls or registers fails with an error.
const (
	luaCalls        = 400
	luaRegisters    = 1 << 10
	luaMaxRegisters = 1 << 16
	luaGrowth       = 1 << 10
)

func newMachine() *machine {
	l := lua.NewState(lua.Options{
		CallStackSize: luaCalls, RegistrySize: luaRegisters,
		RegistryMaxSize: luaMaxRegisters, RegistryGrowStep: luaGrowth, SkipOpenLibs: true,
	})
	m := &machine{l: l, globals: l.NewTable(), functions: map[*Script]*lua.LFunction{}, null: l.NewUserData()}
	for _, open := range []lua.LGFunction{lua.OpenBase, lua.OpenString, lua.OpenTable, lua.OpenMath} {
		l.Push(l.NewFunction(open))
		l.Call(0, 0)
	}
	for _, name := range allowed {
		m.globals.RawSetString(name, l.GetGlobal(name))
	}
	chance := l.GetGlobal("math").(*lua.LTable)
	for _, name := range []string{"random", "randomseed"} { // without random numbers, a run can be repeated
		chance.RawSetString(name, lua.LNil)
	}
	m.globals.RawSetString("redis", m.redisLibrary())
	m.globals.RawSetString("cjson", m.cjsonLibrary())
	m.globals.Metatable = m.library(map[string]lua.LGFunction{"__index": noGlobal, "__newindex": readOnly})
	return m
}

// allowed are the globals of gopher-lua that scripts can use.
var allowed = strings.Fields(`assert error ipairs next pairs pcall select tonumber tostring type unpack string table math`)

func noGlobal(l *lua.LState) int {
	l.RaiseError("Script attempted to access nonexistent global variable '%s'", lua.LVAsString(l.Get(2)))
	return 0
}

func readOnly(l *lua.LState) int {
	l.RaiseError("Attempt to modify a readonly table")
	return 0
}

func (m *machine) library(functions map[string]lua.LGFunction) *lua.LTable {
	t := m.l.NewTable()
	for name, f := range functions {
		t.RawSetString(name, m.l.NewFunction(f))
	}
	return t
}

// Run runs a script on a machine from the pool. do executes the commands that the script calls.
func (s *Script) Run(keys, args []string, do func(argv []string) any) any {
	m := machines.Get().(*machine)
	m.do, m.line = do, ""
	reply, sound := m.run(s, keys, args)
	m.do = nil
	if sound {
		machines.Put(m)
	}
	return reply
}

// run executes a script and returns its reply. After a panic, sound is false: the machine must not
// execute another script.
func (m *machine) run(s *Script, keys, args []string) (reply any, sound bool) {
	m.globals.RawSetString("KEYS", m.list(keys))
	m.globals.RawSetString("ARGV", m.list(args))
	l := m.l
	l.Push(m.function(s))
	if err := l.PCall(0, 1, nil); err != nil {
		l.SetTop(0)
		api, is := err.(*lua.ApiError)
		return m.failure(s, api), is && api.Type == lua.ApiErrorRun
	}
	reply = m.toReply(l.Get(-1), 0)
	l.SetTop(0)
	return reply, true
}

// function returns the script as a function of this machine.
func (m *machine) function(s *Script) *lua.LFunction {
	f := m.functions[s]
	if f == nil {
		if len(m.functions) >= maxCached {
			clear(m.functions)
		}
		f = m.l.NewFunctionFromProto(s.proto)
		f.Env = m.globals
		m.functions[s] = f
	}
	return f
}

func (m *machine) list(values []string) *lua.LTable {
	t := m.l.CreateTable(len(values), 0)
	for _, v := range values {
		t.Append(lua.LString(v))
	}
	return t
}

// failure returns the error reply for a script that raised an error.
func (m *machine) failure(s *Script, err *lua.ApiError) resp.Error {
	line := m.line
	var msg string
	switch v := err.Object.(type) {
	case *lua.LTable:
		if e, is := v.RawGetString("err").(lua.LString); is {
			msg = string(e)
		} else {
			msg = "ERR unknown error"
		}
	case lua.LString:
		msg = "ERR " + string(v)
		if rest, is := strings.CutPrefix(string(v), scriptName+":"); is {
			line, _, _ = strings.Cut(rest, ":")
		}
	default:
		msg = "ERR " + err.Object.String()
	}
	return resp.OneLine(resp.CString(msg, len(msg)) + " script: " + s.SHA + ", on @" + scriptName + ":" + line + ".")
}
