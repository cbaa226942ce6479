package manifests

import (
	"errors"
	"fmt"

	"golang.org/x/mod/modfile"
)

func readGoMod(_ *Tree, m *manifest, text []byte) error {
	file, err := modfile.Parse(m.file, text, nil)
	if list, ok := errors.AsType[modfile.ErrorList](err); ok && len(list) > 0 {
		return fmt.Errorf("%w (line %d)", list[0].Err, list[0].Pos.Line)
	}
	if err != nil {
		return err
	}
	m.module = true
	replaced := map[[2]string]*modfile.Replace{}
	for _, r := range file.Replace {
		replaced[[2]string{r.Old.Path, r.Old.Version}] = r
	}
	for _, required := range file.Require {
		name := required.Mod.Path
		r := replaced[[2]string{name, required.Mod.Version}]
		if r == nil {
			r = replaced[[2]string{name}]
		}
		switch {
		case r == nil:
			m.add(exactly(name, required.Mod.Version))
		case r.New.Path == name:
			m.add(exactly(name, r.New.Version))
		default:
			m.add(unresolved(name, "from "+r.New.Path))
		}
	}
	return nil
}
