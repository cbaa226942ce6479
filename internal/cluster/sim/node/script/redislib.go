package script

import (
	"strings"

	lua "github.com/yuin/gopher-lua"

	"lockchaos/internal/cluster/sim/node/resp"
)

// redisLibrary returns the table "redis".
func (m *machine) redisLibrary() *lua.LTable {
	t := m.library(map[string]lua.LGFunction{
		"call":         func(l *lua.LState) int { return m.call(l, true) },
		"pcall":        func(l *lua.LState) int { return m.call(l, false) },
		"error_reply":  m.errorReply,
		"status_reply": m.statusReply,
		"log":          func(*lua.LState) int { return 0 },
		// Redis 7 always replicates the writes of a script, and not the script itself.
		"replicate_commands": func(l *lua.LState) int { l.Push(lua.LTrue); return 1 },
	})
	for i, name := range []string{"LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING"} {
		t.RawSetString(name, lua.LNumber(i))
	}
	return t
}

// mark stores the line of the script that is about to raise an error.
func (m *machine) mark(l *lua.LState) {
	m.line = strings.TrimSuffix(strings.TrimPrefix(l.Where(1), scriptName+":"), ":")
}

// raise raises an error as redis.call does: a table with the field err.
func (m *machine) raise(l *lua.LState, err resp.Error) {
	m.mark(l)
	l.Error(m.single("err", string(err)), 1)
}

// call implements redis.call, or redis.pcall if raise is false.
func (m *machine) call(l *lua.LState, raise bool) int {
	reply := m.command(l)
	if err, is := reply.(resp.Error); is && raise {
		m.raise(l, err)
	}
	l.Push(m.toLua(reply))
	return 1
}

// command runs the command that is on the Lua stack.
func (m *machine) command(l *lua.LState) any {
	top := l.GetTop()
	if top == 0 {
		return resp.Error("ERR Please specify at least one argument for this redis lib call")
	}
	m.argv = m.argv[:0]
	for i := 1; i <= top; i++ {
		switch v := l.Get(i).(type) {
		case lua.LString:
			m.argv = append(m.argv, string(v))
		case lua.LNumber:
			m.argv = append(m.argv, formatG(float64(v), doublePrecision))
		default:
			return resp.Error("ERR Lua redis lib command arguments must be strings or integers")
		}
	}
	return m.do(m.argv)
}

// oneString returns the argument of a function that takes exactly one string. If the arguments are
// wrong, it pushes an error table.
func (m *machine) oneString(l *lua.LState) (string, bool) {
	if s, is := l.Get(1).(lua.LString); is && l.GetTop() == 1 {
		return string(s), true
	}
	l.Push(m.single("err", "ERR wrong number or type of arguments"))
	return "", false
}

// errorReply implements redis.error_reply. It adds the code ERR to a message without a code.
func (m *machine) errorReply(l *lua.LState) int {
	s, fine := m.oneString(l)
	if !fine {
		return 1
	}
	s = strings.TrimPrefix(resp.CString(s, len(s)), "-")
	code, msg, has := strings.Cut(s, " ")
	if !has {
		code, msg = "ERR", s
	}
	l.Push(m.single("err", code+" "+strings.Trim(msg, "\r\n")))
	return 1
}

func (m *machine) statusReply(l *lua.LState) int {
	if s, fine := m.oneString(l); fine {
		l.Push(m.single("ok", s))
	}
	return 1
}
