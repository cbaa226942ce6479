package lists

import "slices"

// AppendNew appends the words that are not empty and not in the list yet.
func AppendNew(list []string, words ...string) []string {
	for _, w := range words {
		if w != "" && !slices.Contains(list, w) {
			list = append(list, w)
		}
	}
	return list
}
