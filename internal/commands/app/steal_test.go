package app

import (
	"bytes"
	"context"
	"net"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/cluster/local/outside"
	"lockchaos/internal/cluster/witness"
	"lockchaos/internal/testkit/redistest"
)

// A release without an owner check never passes, whatever happens between the theft and the release.
func TestStealWaitsForTheRelease(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	for want, afterTheft := range map[Verdict]func(){
		NotFenced: func() { time.Sleep(2 * rivalLease) },
		NoAnswer:  func() { server.Del(t.Context(), "a") },
	} {
		stall := func(words [][]byte) witness.Order {
			if len(words) < 2 || !strings.EqualFold(string(words[0]), "eval") || string(words[1]) != replaceScript {
				return witness.Order{}
			}
			return witness.Order{Done: func(_, _ []witness.Look, reply []byte) ([]byte, error) {
				afterTheft()
				return reply, nil
			}}
		}
		front, err := outside.Open("stalling", outside.Server{Dial: func(context.Context) (net.Conn, error) {
			c, err := net.Dial("tcp", server.Addr)
			return witness.New(c, stall), err
		}}, "")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(front.Close)
		var out bytes.Buffer
		job := Command{Args: []string{"sh", "-c", `printf 'SET a me NX PX 60000\nSET stock 1\nDEL a\n' | redis-cli -u "$REDIS_URL"`}}
		r, err := labOn(t, front.Addr(), Names{}).Do(t.Context(), Series{Command: job, Quiet: 1, Faults: []Fault{Steal}}, &out)
		if err != nil || r.Trials[0].Answers[0].Verdict != want {
			t.Errorf("want %s: %v\n%s", want, err, &out)
		}
	}
}
