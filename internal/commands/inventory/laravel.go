package inventory

import (
	"strings"

	"lockchaos/internal/text/lazy"
)

// uniqueFor matches the ways in which a unique job of Laravel sets its TTL. The groups are the seconds.
var uniqueFor = lazy.Compile(`\$uniqueFor\s*=\s*([^;]+)|->uniqueFor\s*=\s*([^;]+)|function uniqueFor\([^{]*\{\s*(?:return\s+([^;]+))?|\bUniqueFor\(([^)]+)`)

// classAround returns the declaration of the class that begins in the line of an offset, with its attributes.
func (s *source) classAround(at int) string {
	row := s.row(at)
	for row > 0 && !strings.Contains(s.lineText(row), "class ") {
		row--
	}
	width, _ := s.indent(row)
	return s.annotated(row, width) + s.text[min(len(s.text), s.line[row]+len(s.lineText(row))):s.endOf(row, width)]
}

// uniqueForever reports whether a unique job has no TTL. A base class may set one.
func uniqueForever(x *site, start, _ int) bool {
	class := x.classAround(start)
	head, _, _ := strings.Cut(class, "{")
	return !uniqueFor.MatchString(class) && !strings.Contains(head, "extends")
}

// chainAfter returns the code from an offset to the end of its statement, or of its item in a list.
func (s *source) chainAfter(end int) string {
	depth := 0
	for i := end; i < min(len(s.code), end+maxArgs); i++ {
		switch c := s.code[i]; {
		case c == '(' || c == '[':
			depth++
		case (c == ')' || c == ']') && depth > 0:
			depth--
		case c == ';' || c == ',' && depth == 0:
			return s.text[end:i]
		}
	}
	return ""
}

// overlapForever reports whether the middleware WithoutOverlapping has no TTL.
func overlapForever(x *site, start, end int) bool {
	call := x.text[start:end]
	_, args, _ := strings.Cut(call, "(")
	inCall := len(split(args)) > 2 || strings.Contains(args, "expiresAfter")
	later := strings.Contains(x.chainAfter(end), "expireAfter") || len(x.calls(`{lock}expireAfter\(`)) > 0
	return !inCall && !later
}
