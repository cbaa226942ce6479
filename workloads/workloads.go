// Package workloads lists the kinds of work that a worker does under the lock, such as incrementing a counter. Each
// workload has its own folder. The folder resource has the data that the lock protects.
package workloads

import (
	"fmt"
	"slices"

	"lockchaos/internal/text/nearest"
	"lockchaos/workloads/counter"
	"lockchaos/workloads/giftcard"
	"lockchaos/workloads/nightly"
	"lockchaos/workloads/payment"
	"lockchaos/workloads/relay"
	"lockchaos/workloads/sessions"
	"lockchaos/workloads/workload"
)

// All returns all workloads, in the order of the documentation.
func All() []workload.Workload {
	return []workload.Workload{
		counter.Workload(), sessions.Workload(), payment.Workload(), giftcard.Workload(), relay.Workload(), nightly.Workload(),
	}
}

// Default returns the workload for tests that are only about the lock. Each of its writes adds one to
// the value.
func Default() workload.Workload { return All()[0] }

func Names() []string {
	var names []string
	for _, w := range All() {
		names = append(names, w.Name)
	}
	return names
}

// Forms returns the names of all forms of all workloads.
func Forms() []string {
	var names []string
	for _, w := range All() {
		for _, f := range w.Forms {
			if !slices.Contains(names, f.Name) {
				names = append(names, f.Name)
			}
		}
	}
	return names
}

// Find returns the workload of that name.
func Find(name string) (workload.Workload, error) {
	for _, w := range All() {
		if w.Name == name {
			return w, nil
		}
	}
	return workload.Workload{}, fmt.Errorf("unknown workload %q%s", name, nearest.Instead(name, Names()))
}
