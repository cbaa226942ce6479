package cli

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"lockchaos/internal/engine/results"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// If Ctrl-C or SIGKILL ends a suite at any time, no process and no listening port remains. The next
// start removes leftover files. The test checks only processes with the mark of its own calls.
func TestLeaks(t *testing.T) {
	testtier.In(t, testtier.Long, testtier.Soak)
	// The signal comes at any time between the start of the suite and some time after its end.
	rounds, latest := 6, 2500*time.Millisecond
	file := suite(t, "scenarios: [single/kill-holder, redlock/minority-down, single/pause-after-acquire]")
	if testtier.Soak.Chosen() {
		rounds, latest, file = testtier.Soak.Count(t, "TIMES", 10), 40*time.Second, "full"
	}
	t.Parallel()
	tmp := t.TempDir() // each call first removes the files of killed calls
	admitPostgres(t, tmp)
	rng := rand.New(rand.NewPCG(1, 2))
	seen := 0
	for round := range rounds {
		signal := []os.Signal{os.Interrupt, os.Kill}[round%2]
		wait := time.Duration(rng.Int64N(int64(latest)))
		before := workFiles(t, tmp)
		c := command(t, "run", file, "--results", t.TempDir())
		c.cmd.Env = append(c.cmd.Env, "TMPDIR="+tmp)
		if err := c.cmd.Start(); err != nil {
			t.Fatal(err)
		}
		ports := c.listening(t, wait)
		if round == rounds-1 && seen+len(ports) == 0 { // on a busy machine, all signals came before the first server
			stalltest.Eventually(func() bool { ports = c.listening(t, 0); return len(ports) > 0 })
		}
		seen += len(ports)
		if err := c.cmd.Process.Signal(signal); err != nil {
			t.Fatal(err)
		}
		code := c.wait(t) // wait also waits for the last child
		if ok := code == results.ExitInterrupted || code == -1 || code == results.ExitExpected; !ok {
			t.Errorf("round %d, %s after %s: exit code %d: %s", round, signal, wait, code, c.errOut.String())
		}
		for inode, port := range ports {
			if _, open := listeners(t)[inode]; open {
				t.Errorf("round %d, %s after %s: port %d still listens", round, signal, wait, port)
			}
		}
		// Ignore older files: a call that is interrupted early has not removed them yet.
		left := slices.DeleteFunc(workFiles(t, tmp), func(path string) bool { return slices.Contains(before, path) })
		if signal == os.Interrupt && len(left) > 0 {
			t.Errorf("round %d, %s after %s: files are left over: %v", round, signal, wait, left)
		}
	}
	if seen == 0 {
		t.Error("no listening port was seen in any round: the test looks in the wrong place")
	}
	next := command(t, "run", "single/baseline", "--guard", "none", "--results", t.TempDir())
	next.cmd.Env = append(next.cmd.Env, "TMPDIR="+tmp)
	next.expect(t, results.ExitExpected)
	if left := workFiles(t, tmp); len(left) > 0 {
		t.Errorf("after the next start files are left over: %v", left)
	}
}

// workFiles lists the files in the work directories below tmp.
func workFiles(t *testing.T, tmp string) []string {
	t.Helper()
	left, err := filepath.Glob(filepath.Join(tmp, "*", "*"))
	if err != nil {
		t.Fatal(err)
	}
	hidden, err := filepath.Glob(filepath.Join(tmp, "*", ".*"))
	if err != nil {
		t.Fatal(err)
	}
	return append(left, hidden...)
}

// listening waits, and returns all ports on which the call and its children listened meanwhile. The
// key is the inode of the socket, because another process may reuse the port.
func (c *chaos) listening(t *testing.T, wait time.Duration) map[string]int {
	t.Helper()
	all := map[string]int{}
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for end := time.After(wait); ; {
		open := listeners(t)
		for _, inode := range c.sockets(t) {
			if port, ok := open[inode]; ok {
				all[inode] = port
			}
		}
		select {
		case <-end:
			return all
		case <-tick.C:
		}
	}
}

// sockets lists the inodes of the sockets of the call and its children.
func (c *chaos) sockets(t *testing.T) []string {
	t.Helper()
	dirs := []string{fmt.Sprint("/proc/", c.cmd.Process.Pid)}
	for _, child := range c.children(t) {
		dir, _, _ := strings.Cut(child, " ")
		dirs = append(dirs, dir)
	}
	var inodes []string
	for _, dir := range dirs {
		files, err := filepath.Glob(dir + "/fd/*")
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range files {
			link, _ := os.Readlink(f) // the file may be closed by now
			if inode, ok := strings.CutPrefix(link, "socket:["); ok {
				inodes = append(inodes, strings.TrimSuffix(inode, "]"))
			}
		}
	}
	return inodes
}

// A line of /proc/net/tcp has a number, the local address and port, the remote address and port,
// the state (0A for listening), five more fields and the inode.
var listener = regexp.MustCompile(`^\s*\d+: [0-9A-F]+:([0-9A-F]{4}) \S+ 0A (?:\S+\s+){5}(\d+)`)

// listeners returns all listening TCP ports of the machine, by inode.
func listeners(t *testing.T) map[string]int {
	t.Helper()
	all := map[string]int{}
	for _, file := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		b, err := os.ReadFile(file)
		if err != nil && file == "/proc/net/tcp" {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(b)) {
			if m := listener.FindStringSubmatch(line); m != nil {
				port, err := strconv.ParseInt(m[1], 16, 32)
				if err != nil {
					t.Fatal(err)
				}
				all[m[2]] = int(port)
			}
		}
	}
	return all
}
