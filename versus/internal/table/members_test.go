package table

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/testtier"
	"lockchaos/results"
	"lockchaos/scenario"
)

func TestNoRowOfAReviewIsUntried(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	table, err := New(Defaults(), scenario.Local, []string{"etcd", "postgres", "postgres:hardened", "postgres-transaction", "postgres:standby=false"})
	if err != nil {
		t.Fatal(err)
	}
	canSetClocks := runtime.GOOS == "linux" && runtime.GOARCH == "amd64"
	for _, r := range table.Rows {
		for _, c := range r.Cells {
			isHandover := r.ID == "planned-failover" && c.Lock == "etcd" // no fault moves its leader
			if c.Skip != nil && !c.Skip.Impossible && !isHandover && (canSetClocks || !strings.Contains(r.ID, "clock")) {
				t.Errorf("%s, %s: %s", r.ID, c.Lock, c.Skip.Why)
			}
		}
	}
}

// Each text is a part of a scenario that the cell runs on real servers.
func TestFaultsOfMembers(t *testing.T) {
	testtier.Rest(t, testtier.Services)
	for _, c := range []struct{ row, lock, want string }{
		{"dies", "etcd", "crash-node nodes: - n2"},
		{"restarts-empty", "etcd", "empty: true"},
		{"loses-power", "etcd", "power-loss nodes: - all"},
		{"split", "etcd", "hosts: - w1 - n1 nodes: - n2 - n3"},
		{"split", "etcd", "hosts: - w2 - w3 - n1 - n3 nodes: - n2"},
		{"hangs", "etcd", "hold hosts: - w1 nodes: - n1 - n3"},
		{"cut-off", "etcd", "latency: 20ms"},
		{"no-fault", "etcd", "request_timeout: 1s"},
		{"no-fault", "etcd:request_timeout=5s", "request_timeout: 5s"},
		{"no-fault", "etcd:down_after=2s", "down_after: 2s"},
		{"dies-unreplicated", "postgres", "hosts: - n2 nodes: - n1"},
		{"no-fault", "postgres", "standby: true"},
		{"no-fault", "postgres:hardened", "keepalive: 3s"},
		{"no-fault", "postgres:hardened", "min_replicas: 1"},
	} {
		var all []string
		for _, s := range planned(t, Defaults(), scenario.Local, c.row, c.lock).Scenarios() {
			all = append(all, strings.Join(strings.Fields(string(s.Source)), " "))
		}
		if !strings.Contains(strings.Join(all, "\n"), c.want) {
			t.Errorf("%s, %s: no scenario has %q:\n%s", c.row, c.lock, c.want, strings.Join(all, "\n"))
		}
	}
}

// A delayed restart must begin with the power loss, however long the holder works before its rival asks.
func TestPowerLossKeepsTheServerDown(t *testing.T) {
	s := Defaults()
	s.Workload, s.TTL, s.Work = "nightly", 10*time.Second, 2*time.Second
	table := simulate(t, s, "loses-power", "sentinel:hardened")
	if got := holders(table.Rows[0].Cells[0]); got.Text != "no" {
		t.Errorf("%+v", got)
	}
}

// A stale holder shows the bug of etcd's client only if nothing else kept it.
func TestKnownBug(t *testing.T) {
	for _, c := range []struct{ row, lock, finding, want string }{
		{"cut-off", "etcd", checker.StaleHolder, "YES (bug)"},
		{"cut-off", "etcd", checker.DoubleGrant, "YES"},
		{"paused", "etcd", checker.StaleHolder, "YES"},
		{"cut-off", "postgres", checker.StaleHolder, "YES"},
	} {
		table := planned(t, Defaults(), scenario.Local, c.row, c.lock)
		cell := table.Rows[0].Cells[0]
		verdict := &checker.Verdict{Findings: []checker.Finding{{ID: c.finding}}}
		x := &try{Assessment: &results.Assessment{Verdict: verdict}, of: cell.attempts[0], answer: TwoHolders}
		x.known = cell.knownBug(x)
		cell.runs[0].tries = []*try{x}
		cell.fill()
		named := strings.Contains(strings.Join(folded(table.holdersGrid()).Footnotes, "; "), "etcd/late-done")
		if got := holders(cell).Text; got != c.want || named != (got == byKnownBug) {
			t.Errorf("%v: %q, and the legend is %q", c, got, folded(table.holdersGrid()).Footnotes)
		}
	}
}
