package rediscmd

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"lockchaos/internal/testkit/redistest"
)

var scope = Scope{Prefix: "p:"}

func expectRefusal(t *testing.T, what string, err error, names string) {
	t.Helper()
	if (err == nil) != (names == "") || !strings.Contains(fmt.Sprint(err), names) {
		t.Errorf("%s: %v, expected %q", what, err, names)
	}
}

func TestScope(t *testing.T) {
	for command, names := range map[string]string{
		"set p:a theirs NX PX 5": "", "GET mutex:p:a": "", "BLPOP p:a p:b 0": "", "client setinfo lib-name x": "", "SUBSCRIBE theirs": "",
		"EVALSHA 00 1 p:a theirs": "", "MSET p:a theirs p:b theirs": "", "DEL": "",

		"SET theirs p:a": "theirs", "DEL p:a theirs": "theirs", "MSET p:a 1 theirs 2": "theirs", "RENAME p:a theirs": "theirs",
		"BLPOP p:a theirs 0": "theirs", "EVAL x 2 p:a theirs": "theirs", "PUBLISH theirs p:a": "theirs", "WATCH theirs": "theirs",
		"ZUNIONSTORE p:a 1 theirs": "theirs", "LMOVE p:a theirs LEFT LEFT": "theirs",

		"flushdb": "FLUSHDB", "SWAPDB 0 1": "SWAPDB", "MOVE p:a 1": "MOVE", "COPY p:a p:b DB 1": "COPY", "SORT p:a STORE theirs": "SORT",
		"FUNCTION FLUSH": "FUNCTION FLUSH", "FCALL f 1 p:a": "FCALL", "script flush": "SCRIPT FLUSH", "CLIENT KILL TYPE normal": "CLIENT KILL",
		"CONFIG SET a b": "CONFIG SET", "KEYS *": "KEYS", "SELECT 1": "SELECT", "RESET": "RESET", "JSON.SET p:a . 1": "JSON.SET", "CLIENT": "CLIENT",
	} {
		_, err := scope.Check(strings.Fields(command))
		expectRefusal(t, command, err, names)
	}
}

func TestScopeOfScripts(t *testing.T) {
	for script, names := range map[string]string{
		`return redis.call('set', KEYS[1], ARGV[1])`:                               "",
		`redis.call('incr', KEYS[1] .. ':fence') -- redis.call('flushdb')`:         "",
		"#!lua flags=no-cluster\nreturn redis.call('get', ARGV[2])":                "",
		`local k = 'theirs'; if ARGV[3] then k = KEYS[1] end redis.call('del', k)`: `"theirs"`,
		`local k = 'lock:'; k = k .. KEYS[1]; redis.call('del', k)`:                "",
		`local k = ''; k = KEYS[1]; redis.call('del', k)`:                          "",
		`local function f(k) redis.call('incr', k) end f('theirs')`:                `"theirs"`,
		`local function f(k) redis.call('incr', k) end local k = 'x'; f(KEYS[1])`:  "",
		`redis.call('set', string.format('job:%s', 'n'), 1)`:                       `"job:`,
		`redis.call('set', string.format('job:%s', KEYS[1]), 1)`:                   "",
		`redis.call('set', 'job:' .. redis.call('time')[1], 1)`:                    `"job:`,
		`redis.call('del', redis.call('get', KEYS[1]))`:                            "",
		`for _, k in ipairs(KEYS) do redis.call('del', 'q:' .. k) end`:             "",
		`redis.call('del', ARGV[3] and KEYS[1] or 'theirs')`:                       `"theirs"`,
		`local k = k .. k; redis.call('del', k)`:                                   "",
		`for _, k in ipairs(KEYS) do redis.call(string.lower('DEL'), k) end`:       "",
		`if false then return {a = redis.pcall("FLUSHDB")} end`:                    "FLUSHDB",
		`redis.pcall('SELECT', tonumber('0'))`:                                     "",
		`redis.call('del', unpack(ARGV))`:                                          `"theirs"`,
		`redis.call('select', 1)`:                                                  "SELECT",
		`redis.call('incr', [[fence]])`:                                            `"fence"`,
		`redis.call('del', 'lock:' .. ARGV[1])`:                                    `"lock:theirs"`,
		`local call, k = server.call, ARGV[1]; (function() call('del', k) end)()`:  `"theirs"`,
		`redis.call(`: "cannot read",
	} {
		words := []string{"EVAL", script, "1", "p:a", "theirs", "p:b"}
		_, _, err := scope.CheckScript(ReadLua(script), words, words[3:4])
		expectRefusal(t, script, err, names)
	}
}

func checkScript(script string, args ...string) (suspects []string, isFollowed bool, err error) {
	words := append([]string{"EVAL", script, "1", "p:a"}, args...)
	return scope.CheckScript(ReadLua(script), words, words[3:4])
}

// Each script can change the key theirs, in a way that its calls do not show.
func TestScriptsThatWeCannotFollow(t *testing.T) {
	for _, script := range []string{
		`pcall(redis.call, 'del', 'theirs')`,
		`local r = redis; r.call('del', "the\105rs")`,
		`redis['call']('del', cjson.decode(ARGV[1]))`,
		`_G['redis'].call('del', [[theirs]])`,
		`local function send(...) return redis.call(...) end send('del', ARGV[2])`,
		`local function drop(k) redis.call('del', k) end drop(KEYS[1]); pcall(drop, 'theirs')`,
		`local k = {token = 'theirs'} redis.call('incr', k.token)`,
		`redis.call('incr', ARGV[#ARGV])`,
		`for _, k in ipairs(ARGV) do redis.call('del', k) end`,
		`redis.call('del', KEYS[1], unpack(ARGV, 2))`,
		`redis.call(string.lower('DEL'), 'theirs')`,
		`KEYS[1] = 'theirs'; redis.call('del', KEYS[1])`,
		`table.remove(ARGV, 1); redis.call('del', ARGV[1])`,
		`local KEYS = {'theirs'}; redis.call('del', KEYS[1])`,
		`local a, k = 1, KEYS[1]; a, k = unpack(ARGV); redis.call('del', k)`,
		`local all = {'theirs'}; redis.call('zmpop', #all, unpack(all))`,
		`key = 'theirs'; redis.call('del', key)`,
	} {
		suspects, isFollowed, err := checkScript(script, "p:b", "theirs")
		if err != nil || isFollowed || !slices.Contains(suspects, "theirs") || slices.Contains(suspects, "p:b") {
			t.Errorf("%s: %q, %t, %v", script, suspects, isFollowed, err)
		}
	}
}

func TestForbiddenWordsOfScripts(t *testing.T) {
	for _, c := range []struct{ script, arg, names string }{
		{`pcall(redis.call, 'flushdb')`, "", `"flushdb"`},
		{`local r = server; r.call(ARGV[1])`, "FlushAll", `"FlushAll"`},
		{`local r = redis; r.call('select', 1)`, "", `"select"`},
		{`local function f(...) return redis.call(...) end f('keys', '*')`, "", `"keys"`},
		{`local r = redis; local t = {keys = KEYS}; table.sort(t.keys) -- 'flushdb'`, "", ""},
		{`local r = redis; r.call('hset', KEYS[1], 'client', type(r) == 'function')`, "object", ""},
		{`redis.call('hset', KEYS[1], 'keys', ARGV[1])`, "flushdb", ""},
	} {
		_, _, err := checkScript(c.script, c.arg)
		expectRefusal(t, c.script, err, c.names)
	}
}

func TestUsualScriptsAreFollowed(t *testing.T) {
	for _, script := range []string{
		`if redis.call("get", KEYS[1]) == ARGV[1] then return redis.pcall("del", KEYS[1]) end return redis.error_reply("redis")`,
		`local key = KEYS[1]; local ttl = ARGV[#ARGV]; ttl = ttl + 1; redis.call('pexpire', key .. ':token', ttl)`,
		`for i, key in ipairs(KEYS) do server.call('set', key, ARGV[i]) end`,
		`redis.replicate_commands(); redis.call(ARGV[1], KEYS[#KEYS] .. redis.call('time')[1], 0)`,
	} {
		if _, isFollowed, err := checkScript(script, "PUBLISH"); err != nil || !isFollowed {
			t.Errorf("%s: %t, %v", script, isFollowed, err)
		}
	}
}

// The server is the judge of where the keys of a command are.
func TestScopeKnowsTheKeysOfTheServer(t *testing.T) {
	reply, err := redistest.Start(t).Do(t.Context(), "COMMAND").Slice()
	if err != nil {
		t.Fatal(err)
	}
	for _, info := range Infos(reply) {
		words, raw := []string{info.Name, "2", "2", "2", "2", "2", "2"}, [][]byte{}
		for _, w := range words {
			raw = append(raw, []byte(w))
		}
		syntax, isConfined := confinedSyntax(info.Name)
		if !isConfined || strings.HasSuffix(info.Name, "SUBSCRIBE") {
			continue
		}
		keys, _ := Scope{}.Check(words)
		if want := len(info.Keys.In(raw)); len(keys) < want {
			t.Errorf("%s: the syntax %q has %d keys, and the server %d", info.Name, syntax, len(keys), want)
		}
	}
}
