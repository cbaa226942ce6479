package stepping

import (
	"testing"
	"time"

	"lockchaos/internal/history"
)

// stallingStage has hosts that never answer. Each Wait adds one second to the time that the
// play has lost, and takes no real time.
type stallingStage struct {
	Stage
	play  *play
	waits int
}

func (*stallingStage) Now() time.Time { return time.Now() }

func (s *stallingStage) Wait(time.Duration) ([]Input, error) {
	s.waits++
	s.play.stalls.since = s.play.stalls.since.Add(-time.Second)
	return nil, nil
}

// A schedule that stalls for long gets no verdict. It must end early, so that the search can go on.
func TestLongStallsEndASchedule(t *testing.T) {
	stage := &stallingStage{}
	p := &play{Lane: &Lane{stage: stage, subject: Subject{TTL: time.Second, Nodes: 1}}, ctx: t.Context(), tick: newTicker(time.Second)}
	p.log.Recorder = history.NewMemory(&history.History{}, history.Header{})
	waiter := &p.actors[0]
	waiter.program, waiter.op, waiter.asleep = []act{{do: history.Acquire}}, &history.Event{Do: history.Acquire}, true
	p.hosts = []*actor{waiter}
	stage.play = p
	if p.run() || !p.Busy || p.Doubt == "" {
		t.Errorf("busy %t, doubt %q, want an unfinished schedule without a verdict", p.Busy, p.Doubt)
	}
	if stage.waits > 20 {
		t.Errorf("the schedule ended after %d stalls, want at most 20", stage.waits)
	}
}
