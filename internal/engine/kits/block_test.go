package kits

import (
	"os/exec"
	"testing"

	"lockchaos/internal/client/host"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// Each kit turns the ways in which a block can end into the same answers.
func TestBlocks(t *testing.T) {
	for language, c := range map[string]struct{ build, start string }{
		"python": {"", "python3 testdata/kits/block.py"},
		"node":   {"", "node testdata/kits/block.js"},
		"php":    {"", "php testdata/kits/block.php"},
		"java":   {`javac -d "$0" Hostkit.java HostkitBlock.java testdata/kits/Block.java`, `java -cp "$0" Block`},
		"go":     {`cp gohost/hostkit.go gohost/hostkit_block.go testdata/kits/block.go "$0"; cd "$0"; go build -o block *.go`, `"$0/block"`},
	} {
		t.Run(language, func(t *testing.T) {
			if language == "python" {
				testtier.Needs(t, testtier.Python)
			} else {
				testtier.In(t, testtier.Languages)
			}
			dir := t.TempDir()
			out, err := exec.Command("sh", "-ec", c.build, dir).CombinedOutput()
			if err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			checkBlock(t, startKit(t, []string{"sh", "-c", "exec " + c.start, dir}), language != "php")
		})
	}
}

func checkBlock(t *testing.T, client *host.Client, hasSignals bool) {
	var id int64
	do := func(r host.Request) (code string) {
		id++
		r.ID = id
		reply, err := client.Do(t.Context(), r)
		if err != nil {
			t.Fatal(err)
		}
		if reply.OK {
			return "ok"
		}
		return reply.Error.Code
	}
	// A search counts the lease, so the kit must ignore this short one.
	do(host.Request{Op: host.OpInit, Init: &host.Init{Stepped: true, Discipline: "checks-lease"}})
	for name, want := range map[string]string{
		"skips": "refused", "raises-busy": "refused", "fails": "unavailable", "works": "ok ok ok", "raises-lost": "ok ok lost",
	} {
		got := do(host.Request{Op: host.OpAcquire, Lock: name})
		if grant := id; got == "ok" {
			got += " " + do(host.Request{Op: host.OpCheck, Grant: grant})
			got += " " + do(host.Request{Op: host.OpRelease, Grant: grant})
		}
		if got != want {
			t.Errorf("a block that %s: %s, want %s", name, got, want)
		}
	}
	if !hasSignals {
		return
	}
	for _, name := range []string{"signals", "interrupts"} {
		do(host.Request{Op: host.OpAcquire, Lock: name})
		grant := id
		stalltest.Until(t, "the loss of a block that "+name, func() bool { return do(host.Request{Op: host.OpCheck, Grant: grant}) == host.CodeLost })
		do(host.Request{Op: host.OpRelease, Grant: grant})
	}
}
