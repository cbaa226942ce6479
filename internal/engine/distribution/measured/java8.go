//go:build !js

package measured

import (
	"strings"

	"lockchaos/internal/text/lazy"
)

// oldPause is a pause in a log of Java 8 or older. Its brackets nest the times of its phases, and other
// lines can interrupt it anywhere. So its length is the longest time up to the start of the next pause.
type oldPause struct {
	line         int // of its start; 0 if the log begins within the pause
	depth        int // of its open brackets
	length, unit string
}

var oldStart = lazy.Compile(`^(?:(?:Full )?GC(?: \(| pause| remark| cleanup|--| *[\[{\d]|\s*$)|Pause )`)

// readOld takes a line bracket by bracket, because it can have the end of one pause and the start of the next.
func (r *jvmReader) readOld(line string) error {
	concurrent := false // within the brackets of a concurrent phase
	for rest := line; ; {
		i := strings.IndexAny(rest, "[]")
		if i < 0 {
			return nil
		}
		before, opens := rest[:i], rest[i] == '['
		rest = rest[i+1:]
		switch {
		case opens && isOldStart(rest):
			if r.old.line != r.line {
				r.stamp(line)
			}
			if err := r.endOld(); err != nil {
				return err
			}
			r.old, concurrent = oldPause{line: r.line, depth: 1}, false
		case opens:
			concurrent = strings.HasPrefix(rest, "GC concurrent") || strings.HasPrefix(rest, "Concurrent")
			if r.old.depth > 0 && !strings.HasPrefix(rest, "0x") { // a range of addresses ends with ")"
				r.old.depth++
			}
		default:
			if !concurrent {
				r.old.phase(before)
			}
			r.old.depth, concurrent = max(0, r.old.depth-1), false
		}
	}
}

func isOldStart(text string) bool {
	return text != "" && strings.IndexByte("FGP", text[0]) >= 0 && oldStart.MatchString(text[:min(len(text), 20)])
}

// phase reads the text before a closing bracket, such as "9K->1K(9K), 0.4 secs". Shenandoah writes "ms".
func (p *oldPause) phase(text string) {
	unit := "s"
	rest, ok := strings.CutSuffix(text, " secs")
	if !ok && p.depth == 1 {
		unit = "ms"
		rest, ok = strings.CutSuffix(text, " ms")
	}
	length := lengthBefore(rest)
	if !ok || length == "" || !strings.HasSuffix(rest, ", "+length) {
		return
	}
	if logNumber(length)*units[unit] >= logNumber(p.length)*units[p.unit] {
		p.length, p.unit = length, unit
	}
}

// endOld counts the current pause, if there is one.
func (r *jvmReader) endOld() error {
	p := r.old
	r.old = oldPause{}
	if p.depth > 0 {
		r.unended(p.line)
	}
	if p.length == "" {
		return nil
	}
	return r.note(collection, p.length, p.unit)
}
