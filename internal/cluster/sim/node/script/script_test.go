package script

import (
	"reflect"
	"testing"

	"lockchaos/internal/cluster/sim/node/resp"
)

func run(t *testing.T, source string) any {
	s, err := Compile(source, source) // the source replaces the SHA1, because it is unique too
	if err != nil {
		t.Fatal(err)
	}
	return s.Run(nil, nil, nil)
}

func want(t *testing.T, reply any, source string) {
	t.Helper()
	if got := run(t, source); !reflect.DeepEqual(got, reply) {
		t.Errorf("%s returns %#v, want %#v", source, got, reply)
	}
}

// Cases that the differential test does not cover.
func TestLua(t *testing.T) {
	for source, reply := range map[string]any{
		`return type(redis.log(redis.LOG_WARNING, "x") == nil)`:     "boolean",
		`return redis.replicate_commands()`:                         int64(1),
		`local s = 0; for i = 1, 1e4 do s = s + i end; return s`:    int64(50005000),
		`return {1, {err = "E a"}, 3}`:                              []any{int64(1), resp.Error("E a"), int64(3)},
		``:                                                          nil,
		`local t = {3, 1, 2}; table.sort(t); return t`:              []any{int64(1), int64(2), int64(3)},
		`return cjson.encode(cjson.decode('{"a":[1,{"b":null}]}'))`: `{"a":[1,{"b":null}]}`,
	} {
		want(t, reply, source)
	}
}

// A script that encodes or returns a table inside itself gets an error, and does not run for ever.
func TestDeepTables(t *testing.T) {
	if _, is := run(t, `local t = {}; t[1] = t; return cjson.encode(t)`).(resp.Error); !is {
		t.Error("no error")
	}
	want(t, nil, `return cjson.null`)
	reply, _ := run(t, `local t = {}; t[1] = t; return t`).([]any)
	for len(reply) == 1 {
		next, is := reply[0].([]any)
		if !is {
			break
		}
		reply = next
	}
	if len(reply) != 1 || reply[0] != resp.Error("ERR reached lua stack limit") {
		t.Errorf("the innermost reply of a table in itself is %v", reply)
	}
}

func BenchmarkMachine(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		newMachine()
	}
}
