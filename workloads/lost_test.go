package workloads_test

import (
	"context"
	"slices"
	"testing"

	"lockchaos/internal/history"
	"lockchaos/workloads"
	"lockchaos/workloads/workload"
)

// round has the answers of the resource in one critical section.
type round struct {
	value       int64
	read, write history.Result
}

// holder always has the lock, and records the arguments of its writes.
type holder struct {
	workload.Steps
	round
	asked []int64
}

func (*holder) Check(context.Context, *workload.Grant) (bool, error) { return true, nil }
func (*holder) Release(context.Context, *workload.Grant) error       { return nil }

func (h *holder) Read(context.Context, *workload.Grant) (workload.Answer, error) {
	return workload.Answer{Result: h.read, Value: h.value}, nil
}

func (h *holder) Write(_ context.Context, _ *workload.Grant, asked, _ int64) (workload.Answer, error) {
	h.asked = append(h.asked, asked)
	return workload.Answer{Result: h.write}, nil
}

func TestHostContinuesAfterLostRequest(t *testing.T) {
	const ok, lost, refused = history.OK, history.Unknown, history.Refused
	for _, c := range []struct {
		workload, name string
		rounds         []round
		want           []int64
	}{
		{"sessions", "lost start", []round{{0, ok, lost}, {0, ok, refused}, {0, ok, ok}}, []int64{1, -1, 1}},
		{"sessions", "lost stop", []round{{0, ok, ok}, {1, ok, lost}, {1, ok, refused}, {1, ok, ok}}, []int64{1, -1, 1, -1}},
		{"sessions", "lost stop at the limit", []round{{1, ok, ok}, {2, ok, lost}, {2, ok, ok}}, []int64{1, -1, -1}},
		{"sessions", "fenced stop", []round{{0, ok, ok}, {1, ok, refused}, {1, ok, ok}}, []int64{1, -1, -1}},
		{"gift-card", "lost read before the retry", []round{{23, ok, lost}, {read: lost}, {231, ok, ok}}, []int64{1, 1}},
		{"gift-card", "retry not sent", []round{{0, ok, lost}, {1, ok, history.Failed}, {1, ok, ok}}, []int64{1, 1, 1}},
		{"payment", "lost charge", []round{{0, ok, lost}, {read: lost}, {0, ok, ok}, {1, ok, ok}}, []int64{1, 1, 2}},
		{"nightly", "lost start", []round{{0, ok, lost}, {read: lost}, {0, ok, ok}}, []int64{1, 1, 2}},
	} {
		t.Run(c.workload+"/"+c.name, func(t *testing.T) {
			w, err := workloads.Find(c.workload)
			if err != nil {
				t.Fatal(err)
			}
			section, h := w.Host(), &holder{}
			for _, h.round = range c.rounds {
				if err := section(t.Context(), h, workload.Settings{Host: 1, Hosts: 3}, nil); err != nil {
					t.Fatal(err)
				}
			}
			if !slices.Equal(h.asked, c.want) {
				t.Errorf("the host wrote %v, want %v", h.asked, c.want)
			}
		})
	}
}
