package node

import (
	"strings"
	"testing"

	"lockchaos/internal/cluster/sim/node/resp"
)

// Each of these scripts fails, and has no effect on the next script.
func TestSandbox(t *testing.T) {
	for name, source := range map[string]string{
		"read a file":            `return dofile("/etc/passwd")`,
		"run a program":          `return os.execute("true")`,
		"set a global":           `x = 1`,
		"set a function":         `function f() end`,
		"set one in a function":  `local function f() x = 1 end; f()`,
		"read a global":          `return x`,
		"draw a random number":   `return math.random()`,
		"recurse for ever":       `local function f() return 1 + f() end; return f()`,
		"overflow the registers": `return unpack({}, 1, 1e7)`,
		"call itself":            `return redis.call("EVAL", "return 1", 0)`,
		"flush scripts":          `return redis.call("SCRIPT", "FLUSH")`,
		"wait":                   `return redis.call("WAIT", 0, 0)`,
		"raise nothing":          `error()`,
		"raise a table":          `error({})`,
		"be binary":              "\x1bLua",
		"have a shebang":         "#!lua name=x\nreturn 1",
	} {
		t.Run(name, func(t *testing.T) {
			n := New(Options{})
			if e, is := n.Do("EVAL", source, 0).(resp.Error); !is {
				t.Errorf("no error")
			} else if strings.ContainsAny(string(e), "\r\n") {
				t.Errorf("error %q", e)
			}
			want(t, n, []any{"function", "k"}, "EVAL", `return {type(redis.call), KEYS[1]}`, 1, "k")
			want(t, n, int64(0), "EVAL", `return #KEYS + #ARGV`, 0)
		})
	}
}
