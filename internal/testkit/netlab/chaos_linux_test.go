package netlab

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"lockchaos/checker/facts"
	"lockchaos/checker/outage"
	"lockchaos/internal/history"
)

// run plays a story with chaos run.
type run struct {
	world, dir string
	command    *exec.Cmd
	printed    bytes.Buffer
}

func startRun(t *testing.T, chaos string, s story, world string) *run {
	r := &run{world: world, dir: t.ArtifactDir() + "/" + world}
	file := r.dir + ".yaml"
	must(t, os.WriteFile(file, []byte(s.scenario()), 0o644))
	r.command = exec.CommandContext(t.Context(), chaos, "run", file, "--on", world, "--results", r.dir)
	r.command.Stdout, r.command.Stderr = &r.printed, &r.printed
	r.command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	must(t, r.command.Start())
	return r
}

// outage waits for the end of the run, and returns the seconds of all its outages.
func (r *run) outage(t *testing.T, s story) float64 {
	ended := r.command.Wait()
	// On a busy machine, chaos repeats a run with longer times, which is another story.
	saved, _ := filepath.Glob(r.dir + "/*/story/none/*/history.jsonl.gz") // the pattern is well formed
	if ended != nil && len(saved) == 1 {
		t.Errorf("chaos run on %s: %v\n%s", r.world, ended, &r.printed)
	}
	if len(saved) == 0 {
		t.Fatalf("chaos run on %s has saved no history:\n%s", r.world, &r.printed)
	}
	h, err := history.Open(saved[0])
	must(t, err)
	if h.Header.TTL != seconds(s.ttl) {
		t.Fatalf("this machine is too busy: chaos has stretched the lease to %s", h.Header.TTL)
	}
	known, err := facts.New(h)
	must(t, err)
	return outage.New(known, known.Locks[0], false).Within(outage.Period{To: facts.Forever}).Lost.Seconds()
}

const faultBegins = 6 * time.Second

func (s story) scenario() string {
	rests := make([]string, 101)
	for i := range rests {
		rests[i] = (meanRest/2 + rand.N(meanRest)).Round(time.Millisecond).String()
	}
	lines := []string{
		"name: story", "guards: [none]", "control: none", "expect: {none: {outcome: any}}", "deadline: 15m",
		fmt.Sprintf("lock: {%s, ttl: %ds}", s.lockKeys(), s.ttl),
		fmt.Sprint("hosts: ", workers),
		fmt.Sprintf("workload: {rounds: 1, for: %s, work: %s, retry: %s, rest: [%s]}", faultBegins+seconds(s.lasts)+afterwards, work, retry, strings.Join(rests, ", ")),
	}
	if s.client == goRedis {
		lines = append(lines, fmt.Sprint("cores: ", s.cores))
	}
	if s.lock == sentinel {
		lines = append(lines, fmt.Sprintf("nodes: {stock_timers: true, down_after: %ds}", s.downAfter), fmt.Sprintf("first_sentinels: [s%d]", s.sentinel))
	}
	lines = append(lines, "faults:")
	for _, keys := range s.faultKeys() {
		lines = append(lines, fmt.Sprintf("  - {%s, from: at %s, for: %ds, most: 10m}", keys, faultBegins, s.lasts))
	}
	return strings.Join(lines, "\n")
}

func (s story) lockKeys() string {
	nodes := map[lock]string{single: "1", sentinel: "sentinel"}[s.lock]
	keys, timeout := fmt.Sprintf("system: %s, nodes: %s", s.client, nodes), "settings: {socket_timeout: %gs}"
	switch s.client {
	case goRedis:
		systems := map[lock]string{single: "single", sentinel: "sentinel", redsync: "redlock, tries: 32", recipe: "redlock, breaker: true"}
		keys, timeout = "system: "+systems[s.lock], "read_timeout: %gs"
	case ioredis: // this library brings that version of it
		keys, timeout = "system: node-redlock@5.0.0-beta.2, nodes: "+nodes, "settings: {socketTimeout: %gs}"
	}
	if s.timeout > 0 {
		keys += ", " + fmt.Sprintf(timeout, s.timeout)
	}
	return keys
}

func (s story) faultKeys() []string {
	kinds := map[fault]string{crash: "crash-node", death: "crash-node, silent: true", cut: "partition, silent: true", hang: "pause-node"}
	kind := "fault: " + kinds[s.fault]
	switch {
	case s.lock != sentinel:
		return []string{kind + ", nodes: [n1]"}
	case s.fault != cut:
		return []string{kind + ", nodes: [n1, s1]"}
	}
	return []string{kind + ", nodes: [n1, s1]", kind + ", hosts: [n2, n3, s2, s3], nodes: [n1, s1]", kind + ", hosts: [n1, s1], nodes: [n2, n3, s2, s3]"}
}
