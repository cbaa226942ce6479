// Package lockkey learns from a run without faults under which key a client keeps its lock.
package lockkey

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/history"
	"lockchaos/internal/text/redact"
)

// Note tells the user which key we have learnt.
func Note(client, key string) string {
	redact.Sent(key)
	words := fmt.Sprintf("chaos watched the Redis key %q, because %s stores its lock there.", key, client)
	if strings.Contains(key, "{lock}") {
		words += " {lock} stands for the name of the lock."
	}
	return words
}

// Written returns the keys that the hosts wrote in place of the expected one.
func Written(events []history.Event) (keys []string) {
	for _, e := range events {
		if e.Code == history.CodeOtherKey && !slices.Contains(keys, e.Text) {
			keys = append(keys, e.Text)
		}
	}
	return keys
}

// Only returns the one key that shows who has the lock. It returns "" if no key does, or if several do.
func Only(keys []string, showsHolder func(key string) (bool, error)) (string, error) {
	var fitting []string
	for _, key := range keys {
		fits, err := showsHolder(key)
		if err != nil {
			return "", err
		}
		if fits {
			fitting = append(fitting, key)
		}
	}
	if len(fitting) != 1 {
		return "", nil
	}
	return fitting[0], nil
}

// WhyUnreadable compares the key with the grants. If the clients took turns and lost no lock, then a key that says
// otherwise shows our misreading, and no bug.
func WhyUnreadable(events []history.Event) (why string) {
	var holder string
	var wasSet bool             // since the last grant
	exists := map[string]bool{} // by node
	for _, e := range events {
		isGrant := e.Kind == history.Return && e.Do == history.Acquire && e.Result == history.OK
		switch {
		case isGrant && holder != "", e.Result == history.Gone:
			return ""
		case isGrant:
			if !wasSet {
				why = "a grant did not show in it"
			}
			holder, wasSet = e.Host, false
		case e.Kind == history.Return && e.Do == history.Release:
			holder, wasSet = "", false
		case e.Kind != history.Record:
		case e.Change.How == history.ChangeBlind:
			why = "it had several members at once"
		case e.Change.How == history.ChangeSet:
			if exists[e.Node] && holder == "" && !wasSet {
				why = "it stays after a release"
			}
			exists[e.Node], wasSet = true, true
		case e.Change.How == history.ChangeDelete, e.Change.How == history.ChangeExpire:
			exists[e.Node] = false
		}
	}
	return why
}
