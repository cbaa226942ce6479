package table

import (
	"testing"

	"lockchaos/scenario"
)

// Each row applies to a cluster. Its own rows appear only with it, and say why other locks lack them.
func TestClusterRows(t *testing.T) {
	table, err := New(Defaults(), scenario.Local, []string{"single", "cluster"})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range table.Rows {
		if skip := r.Cells[1].Skip; skip != nil && skip.Short != unlimited {
			t.Errorf("%s does not apply to the cluster: %s", r.ID, skip.Why)
		}
	}
	if got := table.rowLine(table.row("slot-moves"), "", holders).Entries[0].Detail; got != "no cluster" {
		t.Errorf("a moving slot on one Redis: %q", got)
	}
	if without, _ := New(Defaults(), scenario.Local, []string{"single"}); len(without.Rows) != len(table.Rows)-2 {
		t.Errorf("%d rows without a cluster, and %d with one", len(without.Rows), len(table.Rows))
	}
	if _, err := New(Defaults(), scenario.Simulation, []string{"cluster"}); err == nil {
		t.Error("the simulation accepts a cluster")
	}
}
