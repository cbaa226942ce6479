package kits

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"

	"lockchaos/internal/client/host"
	"lockchaos/internal/testkit/redistest"
	"lockchaos/internal/testkit/testtier"
)

// commands has a host in each language, with a lock on one Redis.
var commands = map[string][]string{
	"redis_py.py": {"python3", "redis_py.py"},
	"my_lock.js":  {"node", "my_lock.js"},
	"symfony.php": {"php", "symfony.php"},
}

func TestHosts(t *testing.T) {
	testtier.In(t, testtier.Languages)
	for _, k := range Kits() {
		if k.Command != "" {
			commands["init "+k.Name] = written(t, k)
		}
	}
	for name, command := range commands {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := redistest.Start(t)
			cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
			cmd.Env = append(os.Environ(), "NODE_PATH=/usr/share/nodejs") // the directory of Debian's client
			cmd.Stderr = t.Output()
			in, err := cmd.StdinPipe()
			if err != nil {
				t.Fatal(err)
			}
			out, err := cmd.StdoutPipe()
			if err != nil {
				t.Fatal(err)
			}
			if err := cmd.Start(); err != nil {
				t.Fatalf("%v: scripts/deps.sh test installs it", err)
			}
			ask := asks(t, in, out)
			ask("ok", host.Request{ID: 1, Op: host.OpInit, Init: &host.Init{
				Version: host.ProtocolVersion, Host: "w1", System: "external", Nodes: []string{s.Addr}, TTLMS: 60_000, Discipline: "trusting"}})
			ask("ok", host.Request{ID: 2, Op: host.OpAcquire, Lock: "L"})
			if name != "init python" { // its caller is inside a with block, so it cannot ask again
				ask("refused", host.Request{ID: 3, Op: host.OpAcquire, Lock: "L"})
			}
			ask("ok", host.Request{ID: 4, Op: host.OpCheck, Lock: "L", Grant: 2})
			ask("ok", host.Request{ID: 5, Op: host.OpExtend, Lock: "L", Grant: 2})
			ask("ok", host.Request{ID: 6, Op: host.OpRelease, Lock: "L", Grant: 2})
			ask("ok", host.Request{ID: 7, Op: host.OpAcquire, Lock: "L"})
			if err := s.Client.Del(context.Background(), "L").Err(); err != nil {
				t.Fatal(err)
			}
			ask("lost", host.Request{ID: 8, Op: host.OpExtend, Lock: "L", Grant: 7})
			ask("lost", host.Request{ID: 9, Op: host.OpCheck, Lock: "L", Grant: 7})
			ask("lost", host.Request{ID: 10, Op: host.OpRelease, Lock: "L", Grant: 7})
			ask("ok", host.Request{ID: 11, Op: host.OpClose})
			if err := cmd.Wait(); err != nil {
				t.Error(err)
			}
		})
	}
}

// written writes and builds a kit in a project of ES modules, and returns the command of its host.
func written(t *testing.T, k Kit) []string {
	dir := t.TempDir()
	if _, err := k.Write(dir); err != nil {
		t.Fatal(err)
	}
	build := exec.Command("sh", "-ec", `echo '{"type": "module"}' >package.json; `+k.Build)
	build.Dir = dir
	if out, err := build.CombinedOutput(); err != nil {
		t.Errorf("%s: %v: %s", k.Build, err, out)
	}
	return []string{"sh", "-c", `cd "$0" && exec ` + k.Command, dir}
}

// asks returns a function that sends a request and checks the reply. want is ok, or the code of the
// error.
func asks(t *testing.T, in io.Writer, out io.Reader) func(want string, r host.Request) {
	lines := bufio.NewReader(out)
	return func(want string, r host.Request) {
		t.Helper()
		b, err := json.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := in.Write(append(b, '\n')); err != nil {
			t.Fatal(err)
		}
		line, err := lines.ReadString('\n')
		if err != nil {
			t.Fatalf("%s: %v", b, err)
		}
		var reply host.Reply
		if err := json.Unmarshal([]byte(line), &reply); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		got := "ok"
		if !reply.OK {
			got = reply.Error.Code
		}
		if got != want || reply.ID != r.ID {
			t.Errorf("%s: got %s, expected %s", b, strings.TrimSpace(line), want)
		}
	}
}
