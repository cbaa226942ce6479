package script

import (
	"math"
	"strconv"

	lua "github.com/yuin/gopher-lua"

	"lockchaos/internal/cluster/sim/node/resp"
)

// toLua converts a reply to the result of redis.call.
func (m *machine) toLua(reply any) lua.LValue {
	switch v := reply.(type) {
	case int64:
		return lua.LNumber(v)
	case string:
		return lua.LString(v)
	case resp.Status:
		return m.single("ok", string(v))
	case resp.Error:
		return m.single("err", string(v))
	case []any:
		t := m.l.CreateTable(len(v), 0)
		for _, e := range v {
			t.Append(m.toLua(e))
		}
		return t
	}
	return lua.LFalse
}

func (m *machine) single(name, value string) *lua.LTable {
	t := m.l.CreateTable(0, 1)
	t.RawSetString(name, lua.LString(value))
	return t
}

// deepestReply is the maximum nesting depth of a table that a script returns.
const deepestReply = 1000

// toReply converts the result of a script.
func (m *machine) toReply(v lua.LValue, depth int) any {
	switch v := v.(type) {
	case lua.LString:
		return string(v)
	case lua.LNumber:
		return truncate(float64(v))
	case lua.LBool:
		if v {
			return int64(1)
		}
	case *lua.LTable:
		if depth > deepestReply {
			return resp.Error("ERR reached lua stack limit")
		}
		return m.tableReply(v, depth+1)
	}
	return nil
}

// tableReply converts a table: an error, a status, or an array that ends at the first nil.
func (m *machine) tableReply(t *lua.LTable, depth int) any {
	if s, is := t.RawGetString("err").(lua.LString); is {
		return resp.OneLine(resp.CString(string(s), len(s)))
	}
	if s, is := t.RawGetString("ok").(lua.LString); is {
		return resp.Status(resp.NoBreaks(resp.CString(string(s), len(s))))
	}
	out := []any{}
	for i := 1; ; i++ {
		e := t.RawGetInt(i)
		if e == lua.LNil {
			return out
		}
		out = append(out, m.toReply(e, depth))
	}
}

// truncate converts a double to a long long like C on x86.
func truncate(f float64) int64 {
	if !(f >= math.MinInt64 && f < -math.MinInt64) {
		return math.MinInt64
	}
	return int64(f)
}

// Digits with which Lua and Redis print a double.
const (
	luaPrecision    = 14 // for tostring, "..", and cjson
	doublePrecision = 17 // for arguments of redis.call
)

// Integers below exactInts are printed with all their digits, whatever the precision.
const exactInts = 1e14

// formatG formats like "%.<precision>g" in C.
func formatG(f float64, precision int) string {
	switch {
	case f == math.Trunc(f) && math.Abs(f) < exactInts && (f != 0 || !math.Signbit(f)):
		return strconv.FormatInt(int64(f), 10)
	case math.IsInf(f, 0) || math.IsNaN(f):
		return notFinite(f)
	}
	return strconv.FormatFloat(f, 'g', precision, 64)
}

// notFinite formats an infinity or a NaN like C.
func notFinite(f float64) string {
	s := "inf"
	if math.IsNaN(f) {
		s = "nan"
	}
	if math.Signbit(f) {
		s = "-" + s
	}
	return s
}
