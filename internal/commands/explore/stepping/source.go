package stepping

import (
	"path/filepath"
	"strconv"

	"lockchaos/internal/client/host"
	"lockchaos/internal/history"
	"lockchaos/internal/text/lazy"
)

var (
	sourceForm = lazy.Compile(`^(\PC{1,200}):([1-9]\d{0,6})(?:, in ([\pL\d_$#.]{1,80}))?$`)
	typeName   = lazy.Compile(`^[\pL\d_$.]{1,60}$`)
)

// SplitSource returns the parts of a place such as "locks/redis.py:48, in release". All are empty for any other text,
// and for a path that leaves the project.
func SplitSource(source string) (file string, line int, function string) {
	parts := sourceForm.FindStringSubmatch(source)
	if parts == nil || !filepath.IsLocal(parts[1]) {
		return "", 0, ""
	}
	line, _ = strconv.Atoi(parts[2]) // it has only a few digits
	return parts[1], line, parts[3]
}

// checkedSource returns "" unless a text of a host is a place. So no history gets source text or an absolute path.
func checkedSource(text string) string {
	if file, _, _ := SplitSource(text); file == "" {
		return ""
	}
	return text
}

// noteRaised records an exception that has ended a thread or a task of a host.
func (p *play) noteRaised(h *actor, e *host.Event) {
	if p.route.Sources && p.log.begun() && !h.dead && typeName.MatchString(e.Text) {
		p.log.Add(history.Event{Kind: history.Note, Code: history.CodeAnswer, Host: h.name, Text: e.Text + " ends a thread or task", Source: checkedSource(e.Source)})
	}
}
