// Package remedy has the safeguards that chaos advises, each as the steps that an operator takes. The runs get their
// settings from the same steps. A procedure on live servers is a script.
package remedy

import (
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/engine/lockspec"
)

// Edition rises when the steps of the last release turn out to do harm. A saved result then no longer shows them.
const Edition = 1

// MasterName is the placeholder for the name under which the Sentinels know a master.
const MasterName = "MASTER_NAME"

// Remedy is one safeguard.
type Remedy struct {
	// Name is the same for a weaker and a stronger form of a safeguard. Rank orders the remedies of one column.
	Name  string `json:"name"`
	Rank  int    `json:"rank"`
	Title string `json:"title"`
	Steps []Step `json:"steps"`
	Price string `json:"price"`
	// Untested has the advice that no test has followed.
	Untested []string `json:"untested,omitempty"`
}

// Step is one thing to do.
type Step struct {
	// Words has each command and each line in backticks. A word in capitals with an underscore is a placeholder.
	Words string `json:"words"`
	// Setting is what the step changes in a column of --locks, or "". Colons separate several settings.
	Setting string `json:"setting,omitempty"`
}

// Settings returns the settings of a column whose operator has taken the steps of some remedies.
func Settings(remedies []Remedy) (all []string) {
	for _, r := range remedies {
		for _, s := range r.Steps {
			if s.Setting != "" {
				all = append(all, lockspec.ParseSettings(s.Setting).Strings()...)
			}
		}
	}
	return all
}

// Distinct returns each remedy of one column once, the cheapest first.
func Distinct(all []Remedy) []Remedy {
	slices.SortStableFunc(all, func(a, b Remedy) int { return a.Rank - b.Rank })
	return slices.CompactFunc(all, func(a, b Remedy) bool { return a.Rank == b.Rank })
}

func step(format string, args ...any) Step { return Step{Words: fmt.Sprintf(format, args...)} }

// setting returns the step with one more effect on a column.
func (s Step) setting(name string, value any) Step {
	s.Setting = strings.TrimPrefix(fmt.Sprintf("%s:%s=%v", s.Setting, name, value), ":")
	return s
}
