package app

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"strings"
	"testing"

	"lockchaos/internal/cluster/local/outside"
	"lockchaos/internal/cluster/witness"
	"lockchaos/internal/protocol/resp"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

// newerCommands imitates commands of Redis 8 and Valkey 9, and the command CAD of a module. ARGV has
// the words after the key.
var newerCommands = map[string]string{
	"DELEX":   `return (not ARGV[2] or redis.call('get', KEYS[1]) == ARGV[2]) and redis.call('del', KEYS[1]) or 0`,
	"DELIFEQ": release,
	"CAD":     release,
	"SET":     `return redis.call('get', KEYS[1]) == ARGV[3] and redis.call('set', KEYS[1], ARGV[1], unpack(ARGV, 4))`,
	"MSETEX":  `return redis.call('set', KEYS[1], unpack(ARGV)) and 1 or 0`,
	"HSETEX":  `return redis.call('hsetnx', KEYS[1], ARGV[6], ARGV[7]) == 1 and redis.call('pexpire', KEYS[1], ARGV[3]) or 0`,
}

func startNewerRedis(t *testing.T) string {
	server := redistest.Start(t)
	translate := func(raw [][]byte) witness.Order {
		c := (&keySpec{}).parse(raw)
		c.Keys = append(c.Keys, 1) // the table lacks CAD
		if script := newerCommands[c.Name]; script != "" && (c.Name != "SET" || c.Compares()) {
			return witness.Order{Send: append([]string{"EVAL", script, "1"}, c.words[c.Keys[0]:]...)}
		}
		if c.Name != "COMMAND" {
			return witness.Order{}
		}
		return witness.Order{Done: func(_, _ []witness.Look, reply []byte) ([]byte, error) {
			list := resp.Elements(reply)
			for name, key := range map[string]int{"delex": 1, "delifeq": 1, "cad": 1, "hsetex": 1, "msetex": 0} {
				list = append(list, fmt.Appendf(nil, "*6\r\n+%s\r\n:-2\r\n*1\r\n+write\r\n:%d\r\n:%[2]d\r\n:%[2]d\r\n", name, key))
			}
			return fmt.Appendf(nil, "*%d\r\n%s", len(list), bytes.Join(list, nil)), nil
		}}
	}
	f, err := outside.Open("newer", outside.Server{Dial: func(context.Context) (net.Conn, error) {
		c, err := net.Dial("tcp", server.Addr)
		return witness.New(c, translate), err
	}}, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.Close)
	return f.Addr()
}

func TestNewerCommands(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	const take, work = "SET a me NX PX 60000\n", "SET stock 1\n"
	lab := labOn(t, startNewerRedis(t), Names{})
	for commands, want := range map[string]Verdict{
		take + work + "DELEX a IFEQ me":                               Harmless,
		take + work + "SET a me IFEQ me PX 60000\nDELIFEQ a me":       Harmless,
		take + work + "DELEX a":                                       NotFenced,
		take + work + "CAD a me":                                      NoAnswer,
		"MSETEX 1 a me NX PX 60000\n" + work + "DELIFEQ a me":         Harmless,
		"HSETEX a FNX PX 60000 FIELDS 1 by me\n" + work + "HDEL a by": NotFenced,
	} {
		var out bytes.Buffer
		command := Command{Args: []string{"sh", "-c", `echo "$0" | while read -r words; do redis-cli -u "$REDIS_URL" $words; done`, commands}}
		r, err := lab.Do(t.Context(), Series{Command: command, Quiet: 1, Faults: []Fault{Steal}}, &out)
		if err != nil || r.Trials[0].Answers[0].Verdict != want || want == NoAnswer && !strings.Contains(out.String(), "The command CAD") {
			t.Errorf("%q: want %s: %v\n%s", commands, want, err, &out)
		}
	}
}
