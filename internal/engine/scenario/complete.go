package scenario

import "fmt"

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
