package deployment

import (
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/lockspec"
	"lockchaos/internal/engine/scenario"
)

// This file turns a lock and --nodes 1,sentinel,5 into one deployment for each entry of --nodes.

// OnNodes returns a text for each lock on each of some nodes, as in "1,sentinel,5". Beside an adapter or a library, a
// built-in lock keeps its own servers, unless they are managed ones. Beside Redlock, so does any other built-in lock.
func OnNodes(texts []string, nodes string) (all []string, err error) {
	specs, ranks := make([]lockspec.Spec, len(texts)), make([]int, len(texts))
	for i, text := range texts {
		if specs[i], err = lockspec.Parse(text); err != nil {
			return nil, err
		}
		ranks[i] = claimToNodes(specs[i])
	}
	for i, spec := range specs {
		for layout := range strings.SplitSeq(nodes, ",") {
			if layout = strings.TrimSpace(layout); layout != lockspec.Managed && ranks[i] < slices.Max(ranks) {
				all = append(all, texts[i])
				break
			}
			moved, err := scenario.OnNodes(spec, layout)
			if err != nil {
				return nil, err
			}
			all = append(all, moved.String())
		}
	}
	return all, nil
}

// claimToNodes is the higher, the more kinds of servers a lock can run on.
func claimToNodes(spec lockspec.Spec) int {
	if spec.IsCommand() || spec.IsLibrary() {
		return 2
	}
	if sys, _ := locks.Find(spec.Name); sys.OnThree { // a bundled adapter is no system
		return 1
	}
	return 0
}

// Place names the servers of a user's adapter. It is "" for any other lock, which says so itself.
func (c *Deployment) Place() string {
	layout := string(c.Lock.Layout)
	_, err := strconv.Atoi(layout)
	switch {
	case !c.Spec.IsCommand():
		return ""
	case layout == "1":
		return "one Redis"
	case err == nil:
		return layout + " Redis"
	case c.System.Sentinels > 0:
		return "Sentinel"
	}
	return layout
}

// nameByServers adds the servers to the names of the deployments that have the same adapter on different ones.
func nameByServers(all []*Deployment) {
	var alike []*Deployment
	for _, c := range all {
		differs := func(other *Deployment) bool {
			return other.Label() == c.Label() && other.Place() != "" && other.Place() != c.Place()
		}
		if c.Place() != "" && slices.ContainsFunc(all, differs) {
			alike = append(alike, c)
		}
	}
	for _, c := range alike {
		c.Name += "-" + scenario.Word(string(c.Lock.Layout))
		if c.Variant == "" || c.Variant == Plain {
			c.Variant = c.Place()
		} else {
			c.Variant += ", " + c.Place()
		}
	}
}
