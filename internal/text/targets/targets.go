// Package targets words the targets of a fault.
package targets

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
)

const mostLinks = 4

// Words lists the targets. Many links, such as "w1>n2", become the two groups between which they run.
func Words(all []string) string {
	if len(all) <= mostLinks || linksOf(all) == nil {
		return strings.Join(all, ", ")
	}
	words := plural.Count(len(all), "link")
	if one, other, isSplit := Sides(all); isSplit {
		return fmt.Sprintf("%s between %s and %s", words, group(one), group(other))
	}
	return words
}

// linksOf returns nil unless each target is a link.
func linksOf(all []string) (links [][2]string) {
	for _, target := range all {
		from, to, isLink := strings.Cut(target, ">")
		if !isLink {
			return nil
		}
		links = append(links, [2]string{from, to})
	}
	return links
}

// Ends returns where some links begin, and where they end.
func Ends(all []string) (near, far []string, areLinks bool) {
	for _, l := range linksOf(all) {
		near, far = lists.AppendNew(near, l[0]), lists.AppendNew(far, l[1])
	}
	return near, far, near != nil
}

// Sides returns two sorted groups, if each link leads from one of them to the other.
func Sides(all []string) (one, other []string, isSplit bool) {
	links := linksOf(all)
	isFirst := sides(links)
	if links == nil || slices.ContainsFunc(links, func(l [2]string) bool { return isFirst[l[0]] == isFirst[l[1]] }) {
		return nil, nil, false
	}
	groups := map[bool][]string{}
	for _, name := range slices.Sorted(maps.Keys(isFirst)) {
		groups[isFirst[name]] = append(groups[isFirst[name]], name)
	}
	return groups[true], groups[false], true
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
	if more := len(names) - mostNames; more > 1 {
		names = append(names[:mostNames], fmt.Sprint(more, " more"))
	}
	return "{" + strings.Join(names, ", ") + "}"
}
