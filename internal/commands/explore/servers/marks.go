package servers

import "bytes"

// A host that got Init.Sources writes a mark into a connection before it sends: markStart, a place, and a newline.
// The marks travel with the commands, so no command can get the place of another.
var markStart = []byte("\xffsource ")

// longestMark limits a mark without an end.
const longestMark = 4096

// marks removes the marks from the bytes of a connection.
type marks struct {
	source string // of the last mark
	rest   []byte // may be the beginning of a mark
}

// strip passes the bytes between the marks to take, and reports whether the connection can go on.
func (m *marks) strip(read []byte, take func([]byte) bool) bool {
	m.rest = append(m.rest, read...)
	for {
		at := nextMark(m.rest)
		if !take(m.rest[:at]) {
			return false
		}
		m.rest = m.rest[at:]
		mark, after, isWhole := bytes.Cut(m.rest, []byte("\n"))
		if !isWhole {
			return len(m.rest) <= longestMark
		}
		m.source, m.rest = string(mark[len(markStart):]), after
	}
}

// nextMark returns where a mark begins or may begin, or else the length of b.
func nextMark(b []byte) int {
	at := bytes.Index(b, markStart)
	if at >= 0 {
		return at
	}
	at = bytes.LastIndexByte(b, markStart[0])
	if at >= 0 && bytes.HasPrefix(markStart, b[at:]) {
		return at
	}
	return len(b)
}
