package remedy

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
)

func (s *server) appendOnly() string { return "sh append-only.sh " + s.address() }

// restartCleanly lets the server take its last snapshot.
func (s *server) restartCleanly() {
	_ = s.process.Process.Signal(syscall.SIGTERM)
	_ = s.process.Wait()
	s.start()
}

// expectDurable kills a server under writes. earlier counts the lost keys of earlier writers.
func expectDurable(t *testing.T, s *server, earlier ...func(*server) int) {
	t.Helper()
	writers := append(earlier, s.writes())
	s.restart()
	for _, lostOn := range writers {
		if lost := lostOn(s); lost > 0 {
			t.Errorf("%d keys are lost", lost)
		}
	}
	if got := s.send("CONFIG GET appendfsync"); got != "appendfsync always" {
		t.Error("after a restart:", got)
	}
}

// After the mishap, the server restarts unnoticed and takes more writes. Then the operator runs the script again.
func TestAppendOnlyFailsAtEachStep(t *testing.T) {
	eachMishap(t, func(t *testing.T, mishap, saving string) {
		for at := 1; ; at++ {
			s := newGroup(t, 0, 0, "requirepass secret", "save 3600 1").servers[0]
			before := s.writes()
			_, steps := s.withMishap(s.appendOnly(), mishap, at, saving)
			until(t, "the server may exit", func() bool { return s.number("INFO persistence", "aof_rewrite_in_progress") == 0 })
			s.restartCleanly()
			after := s.writes()
			s.obey(s.appendOnly(), saving)
			expectDurable(t, s, before, after)
			s.kill()
			if len(steps) < at {
				return
			}
		}
	})
}

func TestAppendOnlySavesWhenAsked(t *testing.T) {
	t.Parallel()
	s := newGroup(t, 0, 0).servers[0]
	s.shell(s.appendOnly(), "REWRITE=1").succeeds()
	expectDurable(t, s)
}

// A crash must find the snapshot, because the first append-only file is incomplete.
func TestAppendOnlyTwiceDuringTheFirstRewrite(t *testing.T) {
	t.Parallel()
	s := newGroup(t, 0, 0).servers[0]
	s.send("CONFIG SET rdb-key-save-delay 500000")
	s.send("CONFIG SET appendonly yes")
	s.withMishap(s.appendOnly(), "KILL", 1, "REWRITE=1")
	s.restart()
	if got, _ := s.ask("GET token"); got != "4711" {
		t.Error("the snapshot is lost")
	}
}

func TestAppendOnlyWithoutRoomOnTheDisk(t *testing.T) {
	t.Parallel()
	s := newGroup(t, 0, 0, "rdbcompression no").servers[0]
	s.command = "sh -c 'ulimit -f 64 && exec " + s.command + "'"
	s.restart()
	s.send("SETRANGE large 1000000 x")
	s.shell(s.appendOnly(), "REWRITE=1").failsWith("cannot write the append-only file")
	if s.number("INFO persistence", "aof_enabled") != 0 || slices.Contains(s.lines(), "appendonly yes") {
		t.Error("the append-only file is still on")
	}
	s.send("SET later 1")
}

// withoutConfigFile restarts a server with its settings on standard input, so CONFIG REWRITE fails even for root.
func (s *server) withoutConfigFile() {
	s.command = strings.Replace(s.command, s.config, "- <"+s.config, 1)
	s.restart()
}

// The server also restarts before the operator has added the lines, which leaves a stale file.
func TestAppendOnlyWithAReadOnlyConfig(t *testing.T) {
	t.Parallel()
	s := newGroup(t, 0, 0, "save 3600 1").servers[0]
	s.withoutConfigFile()
	s.shell(s.appendOnly(), "REWRITE=1").failsWith("cannot write its config file")
	if files, _ := filepath.Glob(filepath.Join(filepath.Dir(s.config), "append*")); files != nil {
		t.Error("the script has begun:", files)
	}
	s.shell(s.appendOnly(), "REWRITE=1", "NO_REWRITE=1").succeeds()
	s.restartCleanly()
	lostOn := s.writes()
	s.obey(s.appendOnly())
	expectDurable(t, s, lostOn)
}

func TestAppendOnlyNoticesARestart(t *testing.T) {
	t.Parallel()
	s := newGroup(t, 0, 0, "save 3600 1").servers[0]
	gate := filepath.Join(t.TempDir(), "gate")
	done := make(chan ended)
	go func() {
		e, _ := s.withMishap(s.appendOnly(), "touch "+gate+"; while [ -e "+gate+" ]; do sleep 0.1; done", 2)
		done <- e
	}()
	until(t, "the file is written", func() bool { _, err := os.Stat(gate); return err == nil })
	s.restartCleanly()
	if err := os.Remove(gate); err != nil {
		t.Error(err)
	}
	(<-done).failsWith("has restarted")
}
