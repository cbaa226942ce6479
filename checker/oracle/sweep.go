package oracle

import (
	"cmp"
	"slices"
)

// ordered reports whether the keys are distinct and agree with real time: no step began after
// a step with a greater key had returned.
func ordered(steps []step) bool {
	byKey := slices.Clone(steps)
	slices.SortFunc(byKey, func(a, b step) int { return cmp.Compare(a.key, b.key) })
	for i := range byKey {
		if i > 0 && byKey[i].key == byKey[i-1].key {
			return false
		}
	}
	firstRet := int64(1<<63 - 1) // the earliest return among steps with greater keys
	for i := len(byKey) - 1; i >= 0; i-- {
		if byKey[i].call > firstRet {
			return false
		}
		firstRet = min(firstRet, byKey[i].ret)
	}
	return true
}
