package column

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/engine/scenario"
)

// This file turns a lock and --nodes 1,sentinel,5 into one column for each entry of --nodes.

// OnNodes returns a text for each lock on each of some nodes, as in "1,sentinel,5". A built-in lock keeps its own
// servers, so at least one lock must be an adapter or a library.
func OnNodes(texts []string, nodes string) (all []string, err error) {
	var refusal error
	hasMoved := false
	for _, text := range texts {
		bare, chosen := SplitSettings(text)
		for layout := range strings.SplitSeq(nodes, ",") {
			moved, err := onLayout(bare, strings.TrimSpace(layout))
			if errors.Is(err, errBuiltIn) {
				refusal = fmt.Errorf("%s %w", bare, err)
				all = append(all, text)
				break
			}
			if err != nil {
				return nil, err
			}
			hasMoved = true
			all = append(all, strings.Join(append([]string{moved}, chosen...), ":"))
		}
	}
	if !hasMoved {
		return nil, refusal
	}
	return all, nil
}

var errBuiltIn = errors.New("has its own nodes: only an adapter or a library can choose them")

func onLayout(bare, layout string) (string, error) {
	lock, err := scenario.ParseLock(bare)
	if err != nil {
		return "", err
	}
	moved, err := scenario.OnNodes(bare, layout)
	if isBuiltIn := lock.Title() == "" && !strings.ContainsAny(bare, "./ "); err != nil && isBuiltIn {
		return "", errBuiltIn
	}
	if err != nil {
		return "", err
	}
	return moved, CheckLayout(moved, layout)
}

// CheckLayout returns an error if the text of a lock names other nodes than a flag has asked for.
func CheckLayout(text, layout string) error {
	lock, err := scenario.ParseLock(text)
	if err == nil && lock.Layout != "" && string(lock.Layout) != layout {
		return fmt.Errorf("%s, but the lock says nodes=%s: name its servers only once", layout, lock.Layout)
	}
	return err
}

// Place names the servers of a user's adapter. It is "" for any other lock, which says so itself.
func (c *Column) Place() string {
	layout := string(c.Lock.Layout)
	_, err := strconv.Atoi(layout)
	switch {
	case !c.External() || c.Lock.Title() != "" || !strings.ContainsAny(c.Text, "./ "):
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

// nameByServers adds the servers to the names of the columns that have the same adapter on different ones.
func nameByServers(all []*Column) {
	var alike []*Column
	for _, c := range all {
		differs := func(other *Column) bool {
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
