package remote

import (
	"context"
	"net/http"

	"lockchaos/internal/cluster"
)

// This file tells the runner how long the servers behind agents have waited for a processor.

// Waited implements cluster.Scheduling. It returns the last answer of each agent and asks again in the background,
// because the caller would count a slow answer as a wait of its own.
func (c *Cluster) Waited() (cluster.Waits, error) {
	w, err := c.Cluster.Waited()
	for node, a := range c.agents {
		if d := a.waited.Load(); d != nil {
			w.Nodes[node] = *d
		}
		if a.askingWait.TryLock() {
			go a.askWait()
		}
	}
	return w, err
}

func (c *client) askWait() {
	defer c.askingWait.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	if a, err := c.call(ctx, http.MethodGet, pathWaited, nil); err == nil { // the links show a lost agent
		c.waited.Store(&a.Took)
	}
}

// serveWait sends no run id, because a late answer would replace that of a restarted server.
func (a *Agent) serveWait(w http.ResponseWriter, r *http.Request) {
	a.changing.Lock() // Waited allows one call at a time
	defer a.changing.Unlock()
	s := a.holder(r)
	if s == nil || a.running(s) == nil {
		refuse(w, http.StatusConflict, errNoNode)
		return
	}
	waits, err := a.running(s).Waited()
	if err != nil {
		refuse(w, http.StatusUnprocessableEntity, err)
		return
	}
	send(w, http.StatusOK, answer{Took: waits.Nodes[s.job.Self]})
}
