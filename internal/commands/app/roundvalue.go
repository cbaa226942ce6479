package app

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/protocol/rediscmd"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/redact"
)

// value returns a round that has ended as a plain value.
func (r *round) value() *verdict.Round {
	t, v := r.trial, r.Round
	v.Holds, v.Gaps = len(t.Holds), r.gaps()
	for _, l := range t.locks {
		v.Busy += len(l.refused)
	}
	for _, w := range t.Writes {
		if !w.opaque && !w.notRun {
			v.Writes = append(v.Writes, w.value())
		}
	}
	for i, result := range r.results {
		v.Copies[i] = result.value(r.Serve != "")
	}
	v.Check = r.checkValue()
	return &v
}

// checkValue returns the last run of Twice.Check, or nil.
func (r *round) checkValue() *verdict.Copy {
	if r.check == nil {
		return nil
	}
	return &verdict.Copy{Failed: r.check.Failed, Summary: shorten(r.check.Failure())}
}

func (w *Write) value() verdict.Write {
	v := verdict.Write{Class: w.step().Class, Tables: w.tables, Phase: w.phase, Sender: w.copy, Fate: verdict.Accepted}
	carried := w.words
	if carried == nil {
		carried = w.Values
	}
	v.Numbers = state.Numbers(strings.Join(carried, " "))
	switch {
	case w.Unknown:
		v.Fate = verdict.Unknown
	case w.Accepted.IsZero():
		v.Fate = verdict.Refused
	case w.mayHideRefusal():
		v.Fate = verdict.Unsure
	}
	return v
}

var successStatus = lazy.Compile(`\b20\d$`)

// value describes a copy. The standard error of a request does not count, because curl prints its
// progress there.
func (r *Result) value(request bool) verdict.Copy {
	c := verdict.Copy{
		Failed: r.Failed, TimedOut: r.stopped > 0, Summary: shorten(cmp.Or(r.lastLine(), r.exit)), Stdout: r.stdout, Tail: lastLines(r.Output),
		Ending: r.exit + " " + withoutRandomWords(successStatus.ReplaceAllString(r.lastLine(), "success")), Report: r.exit + withoutRandomWords(r.Output),
	}
	message := r.warning()
	if request {
		c.Report, message = c.Ending+withoutRandomWords(r.stdout), r.lastLine()
	}
	if r.Failed {
		message = r.Failure()
	}
	c.Error = redact.Message(shorten(logTime.ReplaceAllString(message, "")))
	return c
}

// logTime matches the time at the start of a line of a log.
var logTime = lazy.Compile(`^\[?\d{4}[-/]\d\d[-/]\d\d[ T][\d:.,]+\S*\s+`)

// warningLine matches a line that reports an error. Stack traces and continued messages are indented.
var warningLine = lazy.Compile(`(?im)^(?:\S.*)?(?:err|exception|fail|warn|retry|again|lost|closed|reset).*`)

// warning returns the last warning in the standard error, or "".
func (r *Result) warning() string {
	all := append([]string{""}, warningLine.FindAllString(strings.TrimPrefix(r.Output, r.stdout), -1)...)
	return all[len(all)-1]
}

func (r *Result) lastLine() string {
	text := strings.TrimSpace(r.stdout)
	if json.Valid([]byte(text)) {
		return shorten(text)
	}
	return text[strings.LastIndexByte(text, '\n')+1:]
}

// gaps names the writes that were not seen, and the keys that may have kept the second copy out although
// their lease was not ended.
func (r *round) gaps() (list []string) {
	t := r.trial
	for _, reason := range t.Unseen {
		list = append(list, "Not all writes were seen. "+reason+".")
	}
	if r.gate.breakAt != nil { // no other copy was at work
		return lists.AppendNew(list, r.unjudged)
	}
	for _, d := range r.known.doubts {
		refused := slices.ContainsFunc(t.Writes, func(w *Write) bool {
			return w.key != "" && w.Accepted.IsZero() && r.known.pattern(w.key) == strings.Split(d.Pattern, "#")[0]
		})
		if d.mayExclude && (len(r.known.Locks) == 0 || r.Second == verdict.Retrying && refused) {
			list = append(list, d.either())
		}
	}
	r.addTemporaryKeys(&list)
	return list
}

// addTemporaryKeys names the keys that may be locks, because they exist only while the command works.
func (r *round) addTemporaryKeys(list *[]string) {
	t := r.trial
	secondWorked := r.Second == verdict.Blocked || slices.ContainsFunc(t.Writes, func(w *Write) bool { return !w.Accepted.IsZero() && w.phase == verdict.Second })
	for _, w := range t.Writes {
		if w.key == "" || w.Accepted.IsZero() || rediscmd.Named(strings.Fields(w.Text)[0]).Action == rediscmd.Delete {
			continue
		}
		temporary := r.Round.Start[w.tables[0]] == nil && r.End.State[w.tables[0]] == nil && t.locks[w.key] == nil && !r.lockParts[w.key]
		if temporary && (!secondWorked && w.phase == verdict.First || len(r.known.Locks)+len(r.known.doubts) == 0) {
			verdict.AddOnce(list, Doubt{Pattern: keyPattern(w.key), Reason: "it exists only while the command works"}.either())
		}
	}
}
