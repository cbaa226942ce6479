package search

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/nearest"
)

// allCallers selects the generated callers.
const allCallers = "callers"

// selection is Search.Only, sorted by what the names stand for. An empty list selects everything.
type selection struct {
	situations []string // with allCallers, and the names of single callers
	numbers    []int    // of these callers
	kinds      []stepping.Kind
	met        bool // a schedule has offered a selected deviation
}

// CheckOnly refuses a name that no lock has. Only its search can tell which test programs one lock has.
func CheckOnly(names []string) error {
	_, err := newSelection(names, stepping.SituationNames(), func(name string, allowed []string) string {
		return cmp.Or(nearest.Hint(name, allowed), ": expected a name such as contention or lost-reply")
	})
	return err
}

// newSelection ends the error for an unknown name with the result of instead.
func newSelection(names, situations []string, instead func(name string, allowed []string) string) (s selection, err error) {
	allowed := append(slices.Clone(situations), allCallers)
	for _, kind := range stepping.Kinds {
		if kind != stepping.Arrival {
			allowed = append(allowed, string(kind))
		}
	}
	for _, name := range names {
		number, _ := strconv.Atoi(strings.TrimPrefix(name, stepping.CallerPrefix)) // 0 for any other name
		switch {
		case number > 0 && name == fmt.Sprint(stepping.CallerPrefix, number):
			s.situations, s.numbers = append(s.situations, name), append(s.numbers, number)
		case name == string(stepping.Arrival):
			return s, input.BadValue("only", "%s: a request arrives after %s or %s, so select one of these", name, stepping.LostRequest, stepping.LateRequest)
		case !slices.Contains(allowed, name):
			return s, input.BadValue("only", "%q is no test program of this lock and no fault%s", name, instead(name, allowed))
		case slices.Contains(stepping.Kinds, stepping.Kind(name)):
			s.kinds = append(s.kinds, stepping.Kind(name))
		default:
			s.situations = append(s.situations, name)
		}
	}
	return s, nil
}

func (s selection) hasSituation(name string) bool {
	generated := strings.HasPrefix(name, stepping.CallerPrefix)
	return s.situations == nil || slices.Contains(s.situations, name) || generated && slices.Contains(s.situations, allCallers)
}

func (s selection) hasKind(k stepping.Kind) bool {
	return s.kinds == nil || k == stepping.Arrival || slices.Contains(s.kinds, k)
}

func (s selection) hasCallers() bool { return s.numbers != nil || s.hasSituation(allCallers) }

// callerNumbers returns the selected callers. The fixed set has this size.
func (s selection) callerNumbers(size int) []int {
	if !s.hasSituation(allCallers) {
		size = 0
	}
	return union(s.numbers, stepping.Span(1, size+1))
}
