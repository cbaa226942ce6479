package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/goccy/go-yaml"

	"lockchaos/internal/client/locks"
)

// twinsFile lists the scenarios of a catalogue that are another scenario with a different lock.
const twinsFile = "twins.yml"

// twin is a scenario without a file of its own. The first part of its name is its lock system.
type twin struct {
	Of     string         `yaml:"of"`
	About  string         `yaml:"about"`
	TTL    locks.Duration `yaml:"ttl"`
	Guards []string       `yaml:"guards"` // default: all guards that the lock supports
}

func (c Catalogue) twins() (map[string]twin, error) {
	b, err := fs.ReadFile(c.files, twinsFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var all map[string]twin
	if err == nil {
		err = yaml.UnmarshalWithOptions(b, &all, yaml.Strict())
	}
	return all, err
}

// source returns the file of a scenario. For a twin, it makes one.
func (c Catalogue) source(name string) ([]byte, error) {
	b, missing := fs.ReadFile(c.files, name+".yaml")
	if !errors.Is(missing, fs.ErrNotExist) {
		return b, missing
	}
	all, err := c.twins()
	t, ok := all[name]
	if !ok {
		return nil, cmp.Or(err, missing)
	}
	s, err := NewCatalogue(c.files).Get(t.Of) // not from the cache, because the twin changes it
	if err != nil {
		return nil, err
	}
	s.Name, s.About = name, cmp.Or(t.About, s.About)
	s.Lock.System, s.Lock.TTL = path.Dir(name), cmp.Or(t.TTL, s.Lock.TTL)
	if t.Guards != nil {
		s = s.Only(t.Guards)
	}
	if !s.mints() {
		s = s.withoutFences()
	}
	if s, err = s.withSource(fmt.Sprintf("%s with the lock %s", t.Of, s.Lock.System)); err != nil {
		return nil, err
	}
	return s.Source, nil
}
