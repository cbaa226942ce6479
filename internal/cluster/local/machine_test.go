package local

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/cluster/local/redisserver"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

func gone(pid int) bool {
	st, err := process.StatOf(pid)
	return err != nil || st.State == "Z"
}

// startHarness starts another harness and returns the pids of its children.
func startHarness(t *testing.T, base string) (*exec.Cmd, map[string]int) {
	t.Helper()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), partVariable+"=harness", baseVariable+"="+base)
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	var pids map[string]int
	if err := json.NewDecoder(out).Decode(&pids); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = syscall.Kill(pids["stray"], syscall.SIGKILL) })
	return cmd, pids
}

// TestKilledHarness checks that the kernel ends the children of a killed harness, even a stopped
// child. A sweep kills the process that the kernel has missed.
func TestKilledHarness(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	base := t.TempDir()
	cmd, pids := startHarness(t, base)
	if st, err := process.StatOf(pids["w2"]); err != nil || st.State != "T" {
		t.Fatalf("w2 is not stopped: %v %v", st, err)
	}

	if dirs, err := Sweep(base); err != nil || len(dirs) != 0 {
		t.Fatalf("a sweep touched a running harness: %v, %v", dirs, err)
	}
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait()
	for _, name := range []string{"node", "w1", "w2"} {
		stalltest.Until(t, name+" is gone", func() bool { return gone(pids[name]) })
	}
	if gone(pids["stray"]) {
		t.Fatal("the stray process is gone before the sweep")
	}

	m, err := openIn(base)
	if err != nil {
		t.Fatal(err)
	}
	stalltest.Until(t, "the stray process is gone", func() bool { return gone(pids["stray"]) })
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	if left, _ := os.ReadDir(base); len(left) != 0 {
		t.Errorf("left in the base directory: %v", left)
	}
}

// deadDir writes the work directory of a dead harness. Its journal has a pid that exists, but with
// another start time.
func deadDir(t *testing.T, base string, tail string, children ...process.Entry) string {
	t.Helper()
	dir := filepath.Join(base, fmt.Sprintf("%d-1", os.Getpid()))
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	for _, e := range append([]process.Entry{{What: "harness", PID: os.Getpid(), Start: 1}}, children...) {
		e.Boot = process.BootID()
		line, _ := json.Marshal(e)
		fmt.Fprintf(&b, "%s\n", line)
	}
	if err := os.WriteFile(filepath.Join(dir, process.JournalName), []byte(b.String()+tail), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// sleeper starts a process in its own group that only a signal can end.
func sleeper(t *testing.T, env ...string) (*exec.Cmd, process.ProcStat) {
	t.Helper()
	cmd := exec.Command("sleep", "1000")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Env = env
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	st, err := process.StatOf(cmd.Process.Pid)
	if err != nil {
		t.Fatal(err)
	}
	return cmd, st
}

func TestSweepSparesReusedPID(t *testing.T) {
	t.Parallel()
	base := t.TempDir()
	cmd, st := sleeper(t)
	other, ost := sleeper(t)
	dir := deadDir(t, base, `{"what":"trunca`,
		process.Entry{What: "reused", PID: cmd.Process.Pid, Start: st.Start - 1},
		process.Entry{What: "left", PID: other.Process.Pid, Start: ost.Start})
	if _, err := Sweep(base); err != nil {
		t.Fatal(err)
	}
	stalltest.Until(t, "the child of the dead harness is gone", func() bool { return gone(other.Process.Pid) })
	if gone(cmd.Process.Pid) {
		t.Error("a process with a reused pid was killed")
	}
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
		t.Error("the directory still exists:", err)
	}
}

// A child is dead, but a process that it has started still runs. A sweep kills this process, and so
// does closing the machine.
func TestSweepFindsMarkedOnes(t *testing.T) {
	t.Parallel()
	base := t.TempDir()
	dir := filepath.Join(base, fmt.Sprintf("%d-1", os.Getpid()))
	cmd, st := sleeper(t, process.MarkName+"="+dir)
	deadDir(t, base, "", process.Entry{What: "its parent", PID: cmd.Process.Pid, Start: st.Start - 1})
	if _, err := Sweep(base); err != nil {
		t.Fatal(err)
	}
	stalltest.Until(t, "the marked process is gone", func() bool { return gone(cmd.Process.Pid) })
	m, err := openIn(base)
	if err != nil {
		t.Fatal(err)
	}
	cmd, _ = sleeper(t, process.MarkName+"="+m.work.Dir)
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err == nil || err.Error() != "signal: killed" {
		t.Errorf("after the end of the machine: %v", err)
	}
}

func TestSweepOfBrokenJournals(t *testing.T) {
	t.Parallel()
	base := t.TempDir()
	ended := exec.Command("true")
	if err := ended.Run(); err != nil {
		t.Fatal(err)
	}
	pid := ended.Process.Pid
	for name, journal := range map[string]string{
		fmt.Sprintf("%d-1", pid):  "no json\n",
		fmt.Sprintf("%d-2", pid):  "",
		fmt.Sprintf(".%d-3", pid): "-",
		"something":               "-",
	} {
		dir := filepath.Join(base, name)
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if journal == "-" {
			continue
		}
		if err := os.WriteFile(filepath.Join(dir, process.JournalName), []byte(journal), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := Sweep(base); err != nil {
		t.Fatal(err)
	}
	left, err := os.ReadDir(base)
	if err != nil || len(left) != 1 || left[0].Name() != "something" {
		t.Errorf("left: %v, %v; want only the directory that is not ours", left, err)
	}
}

func TestTwoHarnessesSideBySide(t *testing.T) {
	t.Parallel()
	base := t.TempDir()
	a, err := openIn(base)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	b, err := openIn(base)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(a.Dir()); err != nil {
		t.Error("the second harness has removed the directory of the first:", err)
	}
	if err := errors.Join(b.Close(), b.Close()); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(a.Dir()); err != nil {
		t.Error(err)
	}
}

func TestSpawnAndKill(t *testing.T) {
	t.Parallel()
	m := open(t)
	// The children run in the background. Otherwise the shell may wait in vfork for a stopped
	// child, and could not be stopped itself.
	p, err := m.spawn.Spawn("shell", exec.Command("sh", "-c", "sleep 1000 & sleep 1000 & wait"))
	if err != nil {
		t.Fatal(err)
	}
	var group []int
	stalltest.Until(t, "the group has three members", func() bool {
		group, err = process.GroupOf(p.Pid)
		return err == nil && len(group) == 3
	})
	ctx := deadline(t)
	if proof, err := p.Pause(ctx); err != nil || !strings.HasPrefix(proof, "process state T") {
		t.Error(proof, err)
	}
	if proof, err := p.Resume(ctx); err != nil || !strings.HasPrefix(proof, "process state") {
		t.Error(proof, err)
	}
	if proof, err := p.Crash(ctx); err != nil || !strings.HasPrefix(proof, "signal: killed") {
		t.Error(proof, err)
	}
	for _, pid := range group {
		stalltest.Until(t, "the whole group is gone", func() bool { return gone(pid) })
	}
	if _, err := p.Pause(ctx); !errors.Is(err, process.ErrEnded) {
		t.Error("pause after the end:", err)
	}
	if _, err := m.spawn.Spawn("nothing", exec.Command("/no/such/program")); err == nil || !strings.Contains(err.Error(), "/no/such/program") {
		t.Error("want an error that names the program:", err)
	}
}

// TestLeaderEnds checks that the other processes of a child's group end with the child.
func TestLeaderEnds(t *testing.T) {
	t.Parallel()
	m := open(t)
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("sh", "-c", "sleep 1000 & echo $!")
	cmd.Stdout = w
	p, err := m.spawn.Spawn("shell", cmd)
	w.Close()
	if err != nil {
		t.Fatal(err)
	}
	<-p.Done
	var pid int
	if _, err := fmt.Fscan(r, &pid); err != nil {
		t.Fatal(err)
	}
	stalltest.Until(t, "the grandchild is gone", func() bool { return gone(pid) })
	if p.Exit() != "exit status 0" {
		t.Error(p.Exit())
	}
}

func TestNoRedis(t *testing.T) {
	t.Setenv(redisserver.Variable, "/no/such/redis-server")
	m := open(t)
	_, err := m.Up(context.Background(), cluster.Spec{Nodes: []cluster.NodeSpec{{Name: "n1"}}})
	if !errors.Is(err, redisserver.ErrNoRedis) || !strings.Contains(err.Error(), "make deps") ||
		!strings.Contains(err.Error(), "--on sim") {
		t.Error(err)
	}
	if _, err := m.Version(context.Background()); !errors.Is(err, redisserver.ErrNoRedis) {
		t.Error(err)
	}
	t.Setenv(redisserver.Variable, "")
	t.Setenv("PATH", "/nowhere")
	if _, err := m.Version(context.Background()); !errors.Is(err, redisserver.ErrNoRedis) {
		t.Error(err)
	}
}

func TestVersion(t *testing.T) {
	testtier.Needs(t, testtier.Redis)
	t.Parallel()
	v, err := open(t).Version(context.Background())
	if err != nil || !strings.Contains(v, "v=") {
		t.Errorf("%q %v", v, err)
	}
}
