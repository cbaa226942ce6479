package local

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"lockchaos/internal/cluster/local/postgres"
	"lockchaos/internal/testkit/stalltest"
	"lockchaos/internal/testkit/testtier"
)

// awaitShared waits until a server in a work directory, usually of initdb, has this many pieces of
// shared memory. It returns the server's pid and the names of the pieces.
func awaitShared(t *testing.T, work string, pieces int) (pid int, names []string) {
	t.Helper()

	stalltest.Until(t, "a server has shared memory", func() bool {
		for _, e := range postgres.Servers(work) {
			names = postgres.PosixOf(e.PID)
			slices.Sort(names)
			if names = slices.Compact(names); len(names) >= pieces {
				pid = e.PID
				return true
			}
		}
		return false
	})
	return pid, names
}

func existing(names []string) (there []string) {
	for _, name := range names {
		if _, err := os.Stat(name); !errors.Is(err, os.ErrNotExist) {
			there = append(there, name)
		}
	}
	return there
}

// A cancelled initdb leaves no shared memory, and the next one succeeds.
func TestPostgresTemplateBrokenOff(t *testing.T) {
	testtier.In(t, testtier.Long)
	t.Parallel()
	m := openPublic(t)
	for _, pieces := range []int{1, 2, 2} {
		ctx, cancel := context.WithCancel(context.Background())
		ended := make(chan error, 1)
		go func() { ended <- m.PreparePostgres(ctx) }()
		_, names := awaitShared(t, m.Dir(), pieces)
		cancel()
		if err := <-ended; !errors.Is(err, context.Canceled) {
			t.Errorf("the preparation ended with %v", err)
		}
		if l := existing(names); len(l) > 0 {
			t.Errorf("of %v, still there: %v", names, l)
		}
		if found, _ := filepath.Glob(filepath.Join(m.Dir(), "postgres-*")); len(found) > 0 {
			t.Errorf("left in the work directory: %v", found)
		}
	}
	if err := m.PreparePostgres(context.Background()); err != nil {
		t.Error(err)
	}
}

func init() {
	parts["initdb"] = func() {
		m, err := openIn(os.Getenv(baseVariable))
		if err == nil {
			err = m.PreparePostgres(context.Background())
		}
		if err != nil {
			panic(err)
		}
		select {}
	}
}

// The next harness removes the shared memory that a killed harness has listed.
func TestPostgresTemplateOfKilledHarness(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	base := publicDir(t)
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), partVariable+"=initdb", baseVariable+"="+base)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	pid, names := awaitShared(t, base, 2)
	if err := syscall.Kill(pid, syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	stalltest.Until(t, "the harness has noted it", func() bool {
		found, _ := filepath.Glob(filepath.Join(base, "*", postgres.PosixList))
		if len(found) == 0 {
			return false
		}
		list, err := postgres.ReadPosix(found[0])
		return err == nil && !slices.ContainsFunc(names, func(n string) bool { return !slices.Contains(list, n) })
	})
	// Stop the harness first, so that it does not notice the end of initdb.
	if err := errors.Join(cmd.Process.Signal(syscall.SIGSTOP), syscall.Kill(pid, syscall.SIGKILL)); err != nil {
		t.Fatal(err)
	}
	stalltest.Until(t, "the server is gone", func() bool { return gone(pid) })
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	checkSweep(t, base, pid, names)
}

// A sweep also removes shared memory that its dead harness has not listed.
func TestSweepFindsPosixShared(t *testing.T) {
	testtier.Needs(t, testtier.Redis, testtier.Postgres)
	t.Parallel()
	m, err := postgresMachine()
	if err != nil {
		t.Fatal(err)
	}
	base := publicDir(t)
	dir := deadDir(t, base, "")
	data := filepath.Join(dir, "data")
	template := m.template
	if err := errors.Join(postgres.LetUserEnter(template.User, base, dir), template.Copy(data)); err != nil {
		t.Fatal(err)
	}
	cmd := template.Command("postgres", "--single", "-D", data, "template1")
	if _, err := cmd.StdinPipe(); err != nil { // the server runs as long as this pipe is open
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	pid, names := awaitShared(t, base, 2)
	checkSweep(t, base, pid, names)
}

// checkSweep checks that a sweep ends the server and removes its shared memory.
func checkSweep(t *testing.T, base string, pid int, names []string) {
	t.Helper()
	if l := existing(names); len(l) != len(names) {
		t.Fatalf("before the sweep, only %[2]v of %[1]v exist", names, l)
	}
	if _, err := Sweep(base); err != nil {
		t.Error(err)
	}
	if l := existing(names); !gone(pid) || len(l) > 0 {
		t.Errorf("of %v, still there: %v; process %d gone: %v", names, l, pid, gone(pid))
	}
	if dirs, _ := os.ReadDir(base); len(dirs) > 0 {
		t.Errorf("left in the base directory: %v", dirs)
	}
}

// Closing a machine waits for a cancelled initdb. Otherwise its shared memory would remain.
func TestCloseWaitsForTemplate(t *testing.T) {
	testtier.In(t, testtier.CI)
	t.Parallel()
	m := openPublic(t)
	ctx, cancel := context.WithCancel(t.Context())
	go func() { _ = m.PreparePostgres(ctx) }()
	_, names := awaitShared(t, m.Dir(), 1)
	cancel()
	if err := m.Close(); err != nil {
		t.Error(err)
	}
	if !m.template.Mu.TryLock() {
		t.Fatal("the machine is closed, but the template is still in use")
	}
	m.template.Mu.Unlock()
	if l := existing(names); len(l) > 0 {
		t.Errorf("of %v, still there: %v", names, l)
	}
	if err := m.PreparePostgres(t.Context()); err == nil {
		t.Error("a closed machine prepares PostgreSQL")
	}
}
