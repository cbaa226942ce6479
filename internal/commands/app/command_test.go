package app

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"lockchaos/internal/testkit/redistest"
)

func TestKeysOfCommands(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	for _, protocol := range []int{2, 3} {
		client := redis.NewClient(&redis.Options{Addr: server.Addr, Protocol: protocol})
		defer client.Close()
		reply, err := client.Do(t.Context(), "COMMAND").Slice()
		if err != nil {
			t.Fatal(err)
		}
		all := newCommands(reply)
		describe := func(words [][]byte) string {
			s := all.find(words)
			if s == nil {
				return "other"
			}
			c, text := s.parse(words), map[bool]string{true: "reads", false: "writes"}[s.read]
			for _, i := range c.Keys {
				text += " " + c.words[i]
			}
			return text
		}
		for command, want := range map[string]string{
			"LMPOP 2 a b LEFT COUNT 1":             "writes a b",
			"BZMPOP 0 1 a MIN":                     "writes a",
			"LMPOP 99999999999999999999 a":         "writes a",
			"LMPOP":                                "writes",
			"BLPOP a b 0":                          "writes a b",
			"XReadGroup GROUP g c streams a b > >": "writes a b",
			"XREAD COUNT 1 STREAMS a b 0 0":        "reads a b",
			"XGROUP CREATE a g $":                  "writes a",
			"XINFO STREAM a":                       "reads a",
			"ZUNIONSTORE a 2 b c WEIGHTS 1 2":      "writes a",
			"ZUNION 2 a b WITHSCORES":              "reads a b",
			"SUNIONSTORE a b c":                    "writes a",
			"BITOP AND a b c":                      "writes a",
			"SORT a ALPHA STORE b":                 "writes b",
			"SORT a ALPHA":                         "reads a",
			"GEORADIUS a 0 0 1 km STOREDIST b":     "writes b",
			"GEORADIUS a 0 0 1 km":                 "reads a",
			"EVAL text 1 a b":                      "writes a",
			"MGET a b":                             "reads a b",
			"SWAPDB 0 1":                           "writes",
			"FUNCTION FLUSH":                       "writes",
			"FUNCTION LIST":                        "other",
			"FLUSHDB":                              "other",
			"CLUSTER NODES":                        "other",
		} {
			name, _, _ := strings.Cut(command, " ")
			if about, _ := client.Do(t.Context(), "COMMAND", "INFO", name).Slice(); len(about) == 1 && about[0] == nil {
				want = "other" // the server is older than the command
			}
			if got := describe(bytes.Fields([]byte(command))); got != want {
				t.Errorf("RESP%d: %s: %s, want %s", protocol, command, got, want)
			}
		}
	}
}

func TestWritesWithoutFixedKeys(t *testing.T) {
	t.Parallel()
	addr := redistest.Start(t).Addr
	const commands = "SET a me NX PX 9000;XREADGROUP GROUP g c STREAMS jobs >;SWAPDB 1 2;" + releaseLine + "a me"
	lab, w := labOn(t, addr, Names{}), openWatcher(t, addr, Names{}, time.Hour)
	talk(t, addr, "XGROUP CREATE jobs g $ MKSTREAM")
	for name, lab := range map[string]*Lab{"app": lab, "watch": w.Lab} {
		talk(t, lab.redis[0].addr, strings.Split(commands, ";")...)
		o := lab.current.Load()
		o.mu.Lock()
		var got []string
		for _, write := range o.Writes {
			got = append(got, write.Text)
		}
		o.mu.Unlock()
		if !slices.Contains(got, "XREADGROUP jobs") || !slices.Contains(got, "SWAPDB") {
			t.Errorf("%s sees the writes %q", name, got)
		}
	}
}
