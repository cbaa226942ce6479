package scenario

import (
	"fmt"
	"slices"

	"lockchaos/faults"
	"lockchaos/internal/cluster"
	"lockchaos/workloads"
)

func failsOverDatabase(f faults.Spec) bool { return f.Kind == faults.DatabaseFailover }

// Standby returns the replica that the database needs, as a value of cluster.NodeSpec.Standby.
func (s *Scenario) Standby() string {
	switch i := slices.IndexFunc(s.Faults, failsOverDatabase); {
	case i < 0:
		return ""
	case s.Faults[i].Synchronous:
		return cluster.Synchronous
	}
	return cluster.Asynchronous
}

// validateDatabaseFault checks that the workload and its server can have a fault of the database.
func (s *Scenario) validateDatabaseFault(m *mistakes, path string, f faults.Spec, kind faults.Kind) {
	counter, first := workloads.Default().Name, fmt.Sprintf("faults[%d]", slices.IndexFunc(s.Faults, failsOverDatabase))
	at := path + ".fault"
	m.Add(
		must(s.Workload.Kind == counter, at, "%s needs the workload %s, not %s", f.Kind, counter, s.Workload.Kind).Given("workload.kind"),
		must(!kind.Real || s.Resource == ResourcePostgres, at, "%s needs a PostgreSQL: add resource: postgres", f.Kind).Given("resource"),
		must(!failsOverDatabase(f) || path == first, at, "the database can fail over only once in a run, because it has one replica"),
	)
}
