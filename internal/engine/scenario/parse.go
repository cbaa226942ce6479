package scenario

import (
	"bytes"
	"errors"
	"slices"

	"lockchaos/internal/client/locks"
	"lockchaos/internal/engine/distribution"
	"lockchaos/internal/text/input"
	"lockchaos/internal/text/yamlfile"
)

// Load reads and validates a scenario file. Errors about its content are *yamlfile.Error.
func Load(path string) (*Scenario, error) {
	b, err := yamlfile.Read(path)
	if err != nil {
		return nil, err
	}
	return Parse(b, path)
}

// LoadSaved is Load for the copy in a result. Up to 0.10.0, a copy could have bytes that are not UTF-8, and
// each stood for U+FFFD.
func LoadSaved(path string) (*Scenario, error) {
	b, err := yamlfile.Read(path)
	if err != nil {
		return nil, err
	}
	b, _ = input.UTF8(b, path) // Parse checks the text
	return Parse([]byte(string(bytes.Runes(b))), path)
}

// Parse reads and validates a scenario. Errors use file as the name of the file.
func Parse(source []byte, file string) (*Scenario, error) {
	source, err := yamlfile.Content(source, file)
	if err != nil {
		return nil, err
	}
	s := &Scenario{File: file, Source: source, Deadline: locks.Duration(DefaultDeadline)}
	if err := s.read(source, file); err != nil {
		return nil, err
	}
	s.readAliases(source)
	return s, nil
}

// read decodes and validates.
func (s *Scenario) read(source []byte, file string) error {
	// Use the median of each law. A run later draws other values.
	fixed := func(source []byte) ([]byte, error) {
		return s.withTimes(source, 1, func(l distribution.Law) float64 { return l.Above(0.5) })
	}
	return yamlfile.Parse(source, file, s, fixed, func() error {
		w := readKeys(source)
		s.defaults(w)
		if p := s.Lock.expandLibrary(); p != nil {
			return locate(source, file, p)
		}
		ps := []*problem{s.validateName(w), s.validateZeros(w)}
		if ps[1] == nil { // after an invalid zero, these checks could also report a missing key
			for _, p := range s.validate() {
				ps = append(ps, w.explainAbsent(p))
			}
		}
		return locate(source, file, ps...)
	})
}

// problem is an error in the content of a file that is valid YAML.
type problem struct {
	path    string // as returned by yaml.PathString, but without "$."
	message string
}

// requiredBy maps a key to the key that requires it. If the required key is absent, the error
// points to the key that requires it.
var requiredBy = map[string]string{"expect": "guards", "guards": "expect"}

// maxProblems limits the errors of one file, because the file is parsed again to locate each.
const maxProblems = 20

// locate returns the first problems as errors of the file, in the order of the file. It ignores problems
// that are nil, and returns nil if there are no others.
func locate(source []byte, file string, ps ...*problem) error {
	var all []*yamlfile.Error
	seen := map[problem]bool{}
	for _, p := range ps {
		if p != nil && !seen[*p] && len(all) < maxProblems {
			seen[*p] = true
			all = append(all, yamlfile.At(source, file, p.path+": "+p.message, p.path, requiredBy[p.path]))
		}
	}
	slices.SortStableFunc(all, func(a, b *yamlfile.Error) int { return a.Line - b.Line })
	var errs error
	for _, e := range all {
		errs = errors.Join(errs, e)
	}
	return errs
}
