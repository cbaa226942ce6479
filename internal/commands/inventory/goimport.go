package inventory

import (
	"path"
	"regexp"
)

// importsNamesake reports whether a file of Go knows the package of a wrapper by another name than this
// one. Two packages can have the same last element, as locks/redis and queues/redis do.
func (c caller) importsNamesake(name string, w *wrapper) bool {
	dir := path.Dir(w.inner.File)
	last := path.Base(dir)
	ours := `".*/` + regexp.QuoteMeta(path.Join(path.Base(path.Dir(dir)), last)) + `"`
	const start = `^(?:import|\t)\s*`
	renamed := c.hasLine(last, start+regexp.QuoteMeta(name)+` "`)
	return path.Ext(c.name) == ".go" && renamed && c.hasLine(last, start+`\w* ?`+ours) && !c.hasLine(last, start+regexp.QuoteMeta(name)+` `+ours)
}
