package kits

import (
	"os"
	"os/exec"
	"sync"
	"testing"

	"lockchaos/internal/client/host"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

// Each kit announces abilities, passes the settings of an acquire on, nests re-entries, and downgrades.
func TestKitsWithAbilities(t *testing.T) {
	build := t.TempDir()
	for _, file := range []string{"gohost/hostkit.go", "testdata/kits/echo.go"} { // go build wants one folder
		if out, err := exec.Command("cp", file, build).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	if out, err := exec.Command("go", "build", "-C", build, "-o", "echo", "hostkit.go", "echo.go").CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
	for _, command := range [][]string{
		{"env", build + "/echo"},
		{"python3", "testdata/kits/echo.py"}, {"node", "testdata/kits/echo.js"}, {"php", "testdata/kits/echo.php"}, {"java", "-cp", build, "Echo"},
	} {
		t.Run(command[0], func(t *testing.T) {
			switch command[0] {
			case "python3":
				testtier.Needs(t, testtier.Python)
			case "node", "php", "java":
				testtier.In(t, testtier.Languages)
			}
			t.Parallel()
			if command[0] == "java" {
				if out, err := exec.Command("javac", "-d", build, "Hostkit.java", "testdata/kits/Echo.java").CombinedOutput(); err != nil {
					t.Fatalf("%v: %s", err, out)
				}
			}
			client, id := startKit(t, command), int64(0)
			do := func(r host.Request) host.Reply {
				t.Helper()
				id++
				r.ID, r.Lock = id, "L"
				reply, err := client.Do(t.Context(), r)
				if err != nil {
					t.Fatal(err)
				}
				return reply
			}
			var can history.Abilities
			do(host.Request{Op: host.OpInit, Init: &host.Init{TTLMS: 900_000, OnAnnounce: func(a history.Abilities) { can = a }}})
			if can != (history.Abilities{Wait: true, Permits: 2}) {
				t.Errorf("announced %+v", can)
			}
			writer := do(host.Request{Op: host.OpAcquire}).ID
			for _, r := range []host.Request{{Op: host.OpReenter, Mode: history.ModeRead}, {Op: host.OpLeave, Mode: history.ModeRead}, {Op: host.OpExtend}, {Op: host.OpRelease}} {
				r.Grant = writer
				reply := do(r)
				if !reply.OK {
					t.Errorf("%s of a writer that downgrades: %v", r.Op, reply.Error)
				}
			}
			got := do(host.Request{Op: host.OpAcquire, WaitMS: 7, Mode: history.ModeRead, TTLMS: 60_000})
			if got.Owner != "7 read 60000" || got.ValidityMS < 100_000 || got.ValidityMS > 160_000 { // since is 100 s ahead
				t.Errorf("acquire: %+v", got)
			}
			if r := do(host.Request{Op: host.OpExtend, Grant: got.ID}); r.ValidityMS == 0 || r.ValidityMS > 60_000 {
				t.Errorf("extend: %+v", r)
			}
			for _, op := range []string{host.OpReenter, host.OpLeave, host.OpCheck, host.OpReenter} {
				if r := do(host.Request{Op: op, Grant: got.ID}); !r.OK {
					t.Errorf("%s: %v", op, r.Error)
				}
			}
			if r := do(host.Request{Op: host.OpReenter, Grant: got.ID}); r.OK || r.Error.Code != host.CodeLost {
				t.Errorf("a third entry: %+v", r)
			}
		})
	}
}

func TestJavaKitClosesAClientAfterItsCalls(t *testing.T) {
	testtier.In(t, testtier.Languages)
	build := t.TempDir()
	out, err := exec.Command("javac", "-d", build, "Hostkit.java", "testdata/kits/Stubborn.java").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	client := startKit(t, []string{"java", "-cp", build, "Stubborn"})
	do := func(r host.Request) {
		_, err := client.Do(t.Context(), r)
		if err != nil {
			t.Errorf("%s: %v", r.Op, err)
		}
	}
	do(host.Request{ID: 1, Op: host.OpInit, Client: "a", Init: &host.Init{Host: "w1"}})
	var acquire sync.WaitGroup
	acquire.Go(func() { do(host.Request{ID: 2, Op: host.OpAcquire, Client: "a", Lock: "L"}) })
	do(host.Request{ID: 3, Op: host.OpInit, Client: "b", Init: &host.Init{Host: "witness"}}) // returns once the acquire runs
	do(host.Request{ID: 4, Op: host.OpClose, Client: "a"})
	acquire.Wait()
}

func startKit(t *testing.T, command []string) *host.Client {
	cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
	cmd.Env, cmd.Stderr = append(os.Environ(), "PYTHONPATH=."), t.Output()
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the context has killed it
	return host.NewClient("w1", in, out, nil)
}

// The types of Java and Go allow no such answer.
func TestKitsRefuseAmbiguousAnswers(t *testing.T) {
	codes := map[string]string{"true": "", "1": "", "false": host.CodeLost, "0": host.CodeAmbiguous, "-1": host.CodeAmbiguous, `""`: host.CodeAmbiguous}
	for program, file := range map[string]string{"python3": "answer.py", "node": "answer.js", "php": "answer.php"} {
		t.Run(program, func(t *testing.T) {
			if program == "python3" {
				testtier.Needs(t, testtier.Python)
			} else {
				testtier.In(t, testtier.Languages)
			}
			client, id := startKit(t, []string{program, "testdata/kits/" + file}), int64(0)
			do := func(r host.Request) (code string) {
				id++
				r.ID = id
				reply, err := client.Do(t.Context(), r)
				if err != nil {
					t.Fatal(err)
				}
				if reply.OK {
					return ""
				}
				return reply.Error.Code
			}
			do(host.Request{Op: host.OpInit, Init: &host.Init{TTLMS: 900_000}})
			for answer, want := range codes {
				for _, op := range []string{host.OpExtend, host.OpRelease} {
					do(host.Request{Op: host.OpAcquire, Lock: answer})
					if got := do(host.Request{Op: op, Grant: id}); got != want {
						t.Errorf("%s that returns %s: code %q, want %q", op, answer, got, want)
					}
				}
			}
		})
	}
}
