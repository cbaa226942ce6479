package state

import (
	"slices"
	"strings"
)

// Name returns the name of an SQL table without its schema and quotes. The names of other tables have
// a space, and stay as they are.
func Name(table string) string {
	if !isSQL(table) {
		return table
	}
	return strings.ToLower(strings.Trim(table[strings.LastIndexByte(table, '.')+1:], `"`))
}

func isSQL(table string) bool { return !strings.Contains(table, " ") || strings.HasSuffix(table, `"`) }

// Among reports whether a table, or one of a family, is among some results of Name.
func Among(table string, names []string) bool {
	start, family := strings.CutSuffix(table, "*")
	return slices.ContainsFunc(names, func(name string) bool { return name == Name(table) || family && strings.HasPrefix(name, start) })
}

// MayShow reports whether a statement that reads some names may show an SQL table without naming it.
// An unknown name may be a view or a function, which can read any table.
func (s State) MayShow(names []string, table string) bool {
	return isSQL(table) && slices.ContainsFunc(names, func(name string) bool {
		for known := range s {
			if Name(known) == name {
				return false
			}
		}
		return isSQL(name) && !strings.HasPrefix(name, "pg_")
	})
}

// Numbers returns the numbers in a text.
func Numbers(text string) []string { return digits.FindAllString(text, -1) }
