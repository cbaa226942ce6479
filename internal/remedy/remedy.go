// Package remedy has the safeguards that chaos advises, each as the steps that an operator takes. The runs get their
// settings and their commands from the same steps, so the printed step is the proved step.
package remedy

import "fmt"

// Remedy is one safeguard.
type Remedy struct {
	// Name is the same for a weaker and a stronger form of a safeguard. Rank orders the remedies of one column.
	Name  string `json:"name"`
	Rank  int    `json:"rank"`
	Title string `json:"title"`
	Steps []Step `json:"steps"`
	Price string `json:"price"`
}

// Step is one thing to do.
type Step struct {
	// Words has each command and each line in backticks. A word in capitals with an underscore is a placeholder.
	Words string `json:"words"`
	// Do and Command let a run take the step itself.
	Do      Action `json:"-"`
	Command string `json:"-"`
	// Setting is what the step changes in a column of --locks, or "".
	Setting string `json:"setting,omitempty"`
}

// Settings returns the settings of a column whose operator has taken the steps of some remedies.
func Settings(remedies []Remedy) (all []string) {
	for _, r := range remedies {
		for _, s := range r.Steps {
			if s.Setting != "" {
				all = append(all, s.Setting)
			}
		}
	}
	return all
}

func step(format string, args ...any) Step { return Step{Words: fmt.Sprintf(format, args...)} }

// setting returns the step with its effect on a column.
func (s Step) setting(name string, value any) Step {
	s.Setting = fmt.Sprintf("%s=%v", name, value)
	return s
}
