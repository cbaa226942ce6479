package share

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/cli/resultstore"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/lazy"
)

// Releases up to 0.10.0 named an adapter after its values. A copy gets today's names, in its files and in their paths.

// renaming maps the former names in a folder to today's.
type renaming struct {
	dir   string
	names map[string]string
}

// renamings has the parts of a result before the whole, so the first that contains a file is its own.
type renamings []renaming

func renamingsOf(found []*results.Result) (all renamings) {
	for _, r := range found {
		whole := map[string]string{}
		for _, p := range r.Leaves() {
			names := resultstore.FormerNames(r, p)
			maps.DeleteFunc(names, func(former, _ string) bool { return mayBeOurs.MatchString(former) })
			all = append(all, renaming{p.Dir, names})
			maps.Copy(whole, names)
		}
		all = append(all, renaming{r.Dir, whole})
	}
	return all
}

var (
	// mayBeOurs matches a name that other texts may have too, because it is one word or a small number.
	mayBeOurs  = lazy.Compile(`^(?:[a-z]{1,12}|\d{1,5})$`)
	wordOfName = lazy.Compile(`[a-z0-9][a-z0-9-]*`)
)

// in renames the locks in the text or the path of a file.
func (all renamings) in(file, text string) string {
	i := slices.IndexFunc(all, func(x renaming) bool {
		way, err := filepath.Rel(x.dir, file)
		return err == nil && filepath.IsLocal(way)
	})
	if i < 0 || !slices.ContainsFunc(slices.Collect(maps.Keys(all[i].names)), func(former string) bool { return strings.Contains(text, former) }) {
		return text
	}
	return wordOfName.ReplaceAllStringFunc(text, func(word string) string {
		if today, isFormer := all[i].names[word]; isFormer {
			return today
		}
		return word
	})
}
