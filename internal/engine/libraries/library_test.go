package libraries

import (
	"slices"
	"testing"
)

func TestCatalogue(t *testing.T) {
	for _, l := range All() {
		known := slices.Contains([]string{"Maven", "npm", "PyPI", "Go", "Packagist"}, l.Ecosystem)
		if l.Title == "" || l.About == "" || len(l.Packages) == 0 || !known {
			t.Errorf("%s is incomplete: %+v", l.Name, l)
		}
		if (l.Version == "") != (len(l.Forms()) == 0) {
			t.Errorf("%s has the version %q and the forms %q: it needs both or none", l.Name, l.Version, l.Forms())
		}
	}
	if _, ok := find("redisson"); !ok {
		t.Error("the catalogue lacks redisson")
	}
}
