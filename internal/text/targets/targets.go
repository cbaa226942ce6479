// Package targets words the targets of a fault.
package targets

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/text/plural"
)

const mostLinks = 4

// Words lists the targets. Many links, such as "w1>n2", become the two groups between which they run.
func Words(all []string) string {
	var links [][2]string
	for _, target := range all {
		if from, to, isLink := strings.Cut(target, ">"); isLink {
			links = append(links, [2]string{from, to})
		}
	}
	if len(links) <= mostLinks || len(links) < len(all) {
		return strings.Join(all, ", ")
	}
	words, isFirst := plural.Count(len(links), "link"), sides(links)
	if slices.ContainsFunc(links, func(l [2]string) bool { return isFirst[l[0]] == isFirst[l[1]] }) {
		return words
	}
	groups := map[bool][]string{}
	for name, side := range isFirst {
		groups[side] = append(groups[side], name)
	}
	return fmt.Sprintf("%s between %s and %s", words, group(groups[true]), group(groups[false]))
}

// sides puts the ends of each link on different sides, if that is possible. A source that shares no server with the
// first one lies on the other side, as after a split of the network.
func sides(links [][2]string) map[string]bool {
	isFirst := map[string]bool{}
	var put func(name string, side bool)
	put = func(name string, side bool) {
		if _, isPut := isFirst[name]; isPut {
			return
		}
		isFirst[name] = side
		for _, l := range links {
			if end := slices.Index(l[:], name); end >= 0 {
				put(l[1-end], !side)
			}
		}
	}
	for i, l := range links {
		put(l[0], i == 0)
	}
	return isFirst
}

func group(names []string) string {
	const mostNames = 12
	slices.Sort(names)
	if more := len(names) - mostNames; more > 1 {
		names = append(names[:mostNames], fmt.Sprint(more, " more"))
	}
	return "{" + strings.Join(names, ", ") + "}"
}
