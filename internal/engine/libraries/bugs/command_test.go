package bugs

import (
	"path"
	"strconv"
	"strings"
)

// Command returns the arguments of chaos that show the bug on a lock, from the root of the repository.
// It returns nil for a bug without such a command.
func (b *Bug) Command(lock string) (args []string) {
	switch {
	case b.Schedule != "":
		return []string{"replay", b.beside(b.Schedule)}
	case b.Scenario != "":
		args = []string{"run", b.beside(b.Scenario)}
	case b.Search:
		args = append([]string{"explore"}, b.SearchFlags...)
		if b.Nodes > 0 {
			args = append(args, "--nodes", strconv.Itoa(b.Nodes))
		}
	default:
		return nil
	}
	if lock != "" {
		args = append(args, "--lock", lock)
	}
	if b.Form != "" && b.Form != b.Library.Forms()[0] {
		args = append(args, "--option", "kind="+b.Form)
	}
	return append(args, b.Flags...)
}

// beside returns the path in the repository for a name that begins with ./, and any other name as it is.
func (b *Bug) beside(name string) string {
	if strings.HasPrefix(name, "./") {
		return path.Join(path.Dir(b.File), name)
	}
	return name
}
