package remote

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"lockchaos/internal/cluster"
	"lockchaos/internal/cluster/local"
)

// nodeControls maps the names of controls in requests to the methods of cluster/local.
func nodeControls(c *local.Cluster, q controlArgs) map[string]func(context.Context, string) (string, error) {
	return map[string]func(context.Context, string) (string, error){
		doPause:        c.PauseNode,
		doResume:       c.ResumeNode,
		doCrash:        c.CrashNode,
		doStart:        c.StartNode,
		doJump:         func(ctx context.Context, n string) (string, error) { return c.JumpClock(ctx, n, q.By) },
		doRate:         func(ctx context.Context, n string) (string, error) { return c.SetClockRate(ctx, n, q.Rate) },
		doSync:         c.SyncNode,
		doCut:          c.CutPower,
		doEmpty:        c.EmptyNode,
		doEvict:        c.EvictKeys,
		doFree:         c.FreeMemory,
		doSlow:         func(ctx context.Context, n string) (string, error) { return c.SlowNode(ctx, n, q.By) },
		doRestoreSpeed: c.RestoreSpeed,
	}
}

func (a *Agent) controlNode(ctx context.Context, s *session, r *http.Request) (answer, error) {
	var q controlArgs
	if err := body(r, &q); err != nil {
		return answer{}, err
	}
	c := a.running(s)
	do, ok := nodeControls(c, q)[r.PathValue("do")]
	if !ok {
		return answer{}, fmt.Errorf("unknown control %q", r.PathValue("do"))
	}
	if c == nil {
		return answer{}, errNoNode
	}
	proof, err := do(ctx, s.job.Self)
	return answer{Proof: proof}, err
}

// controlLink applies a control to the link from the node to a peer.
func (a *Agent) controlLink(ctx context.Context, s *session, r *http.Request) (answer, error) {
	var q controlArgs
	if err := body(r, &q); err != nil {
		return answer{}, err
	}
	c := a.running(s)
	if c == nil {
		return answer{}, errNoNode
	}
	l := c.Link(s.job.Self, r.PathValue("peer"))
	switch do := r.PathValue("do"); do {
	case doApply:
		if q.Rule == nil {
			return answer{}, errors.New("a rule is missing")
		}
		return answer{}, l.Apply(ctx, q.ID, *q.Rule)
	case doLift:
		return answer{}, l.Lift(ctx, q.ID)
	case doDelay:
		return answer{}, l.Delay(ctx, q.ID, q.By, q.Jitter)
	case doUndelay:
		return answer{}, l.Undelay(ctx, q.ID)
	case doReset:
		n, err := l.Reset(ctx)
		return answer{Count: n}, err
	case doProbe:
		took, err := l.Probe(ctx)
		return answer{Took: took}, err
	case doCounts:
		return answer{Counts: new(l.Counts())}, nil
	default:
		return answer{}, fmt.Errorf("unknown link control %q", do)
	}
}

var _ cluster.Link = (*link)(nil)
