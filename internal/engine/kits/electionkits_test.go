package kits

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/client/host"
	"lockchaos/internal/testkit/testtier"
)

// voter is a kit with the elections of testdata in place of its example.
type voter struct {
	*testing.T
	ctx          context.Context
	client       *host.Client
	events       chan host.Event
	id, campaign int64
}

func startVoter(t *testing.T, k Kit) *voter {
	dir := t.TempDir()
	_, errKit := k.Write(dir)
	shapes, errShapes := os.ReadFile("testdata/elections/" + filepath.Base(k.Example))
	if err := cmp.Or(errKit, errShapes, os.WriteFile(filepath.Join(dir, k.Example), shapes, 0o644)); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, "sh", "-c", cmp.Or(k.Build, "true")+" && exec "+k.Command)
	cmd.Dir, cmd.Stderr = dir, t.Output()
	in, errIn := cmd.StdinPipe()
	out, errOut := cmd.StdoutPipe()
	if err := cmp.Or(errIn, errOut, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // its context has killed it
	v := &voter{T: t, ctx: ctx, events: make(chan host.Event, 100)}
	v.client = host.NewClient("w1", in, out, func(e host.Event) { v.events <- e })
	return v
}

// ask returns "ok", or the code of the error.
func (v *voter) ask(op, shape string) string {
	v.id++
	if op == host.OpCampaign {
		v.campaign = v.id
	}
	init := &host.Init{Host: "w1", Nodes: []string{"127.0.0.1:1"}, TTLMS: 600_000}
	reply, err := v.client.Do(v.ctx, host.Request{ID: v.id, Op: op, Lock: shape, Grant: v.campaign, Init: init})
	if err != nil {
		v.Fatal(err)
	}
	if reply.OK {
		return "ok"
	}
	return reply.Error.Code
}

func (v *voter) expect(op, shape, want string) {
	v.Helper()
	if got := v.ask(op, shape); got != want {
		v.Fatalf("%s of the shape %s: %s, want %s", op, shape, got, want)
	}
}

func (v *voter) awaitEvent(name, text string) {
	v.Helper()
	for {
		select {
		case e := <-v.events:
			if e.Grant == v.campaign && e.Event == name && strings.Contains(e.Text, text) {
				return
			}
		case <-v.ctx.Done():
			v.Fatalf("no event %s", name)
		}
	}
}

func TestElectionKits(t *testing.T) {
	testtier.In(t, testtier.Languages)
	for _, k := range ElectionKits() {
		t.Run(k.Name, func(t *testing.T) {
			v := startVoter(t, k)
			v.expect(host.OpInit, "", "ok")

			v.expect(host.OpCampaign, "work", "ok")
			v.awaitEvent(host.EventElected, "")
			v.expect(host.OpCheck, "work", host.CodeUnsupported)
			v.expect(host.OpResign, "work", "ok")
			v.awaitEvent(host.EventLost, "")

			v.expect(host.OpCampaign, "tick", "ok")
			for v.ask(host.OpCheck, "tick") == host.CodeLost { // until its first tick
				time.Sleep(time.Millisecond)
			}
			v.expect(host.OpCheck, "tick", "ok")
			v.expect(host.OpResign, "tick", "ok")
			v.awaitEvent(host.EventLost, "")
			v.expect(host.OpCheck, "tick", host.CodeLost)

			v.expect(host.OpCampaign, "error", "ok")
			v.awaitEvent(host.EventEnded, "no server")
		})
	}
}
