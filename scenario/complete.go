package scenario

import (
	"fmt"

	"github.com/goccy/go-yaml"
)

// Complete fills in the defaults of a scenario that a program has built, and validates it. A zero in Needs or
// NeedsEach demands nothing. The scenario gets no Source, so its runs cannot be saved.
func (s *Scenario) Complete() error {
	needs, each := s.Needs, s.NeedsEach
	s.defaults(presentKeys{})
	s.Needs, s.NeedsEach = needs, each
	p := s.Lock.expandLibrary()
	if p == nil {
		p = first(s.validate()...)
	}
	if p != nil {
		return fmt.Errorf("scenario %s: %s: %s", s.Name, p.path, p.message)
	}
	return nil
}

// AsSaved writes and reads a scenario, so that a run gets exactly what its replay will get.
func (s *Scenario) AsSaved() (*Scenario, error) {
	source, err := yaml.Marshal(s)
	if err != nil {
		return nil, fmt.Errorf("write the scenario %s: %w", s.Name, err)
	}
	parsed, err := Parse(source, s.Name)
	if err != nil {
		return nil, err
	}
	parsed.File = ""
	return parsed, nil
}
