package checker

import (
	"maps"
	"slices"
	"strings"
)

// BlameOf words the row of the blame table for a kind of finding.
func BlameOf(kind string) string {
	id, cause, _ := strings.Cut(kind, "/")
	row := blames[id]
	if cause != "" {
		return row[lostThrough(cause)]
	}
	var items []string
	for _, why := range slices.Sorted(maps.Keys(row)) {
		if row[why] != row[plain] {
			items = append(items, "\n- **"+row[why]+"** if "+string(why)+".")
		}
	}
	slices.Sort(items)
	switch {
	case row[plain] == "":
		return "The blame depends on the case:\n" + strings.Join(items, "")
	case items == nil:
		return "Blame: **" + row[plain] + "**."
	}
	return "Blame: **" + row[plain] + "**, with these exceptions:\n" + strings.Join(items, "")
}
