package redact

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"lockchaos/internal/text/lazy"
)

// This file redacts the texts that a lock has sent to its servers: keys, owner values, scripts and the arguments of
// commands. Each value gets a placeholder of its own, so texts that were equal stay equal, and others stay different.

// placeholder matches what stands for a form. The numbers are the range of its bytes, if the text had only a part of it.
var placeholder = lazy.Compile(Mark + `\(([\w.-]+)(?:/(\d+)-(\d*))?\)`)

func placeholderOf(label string) string { return Mark + "(" + label + ")" }

// shortestCut is the length from which the start of a value counts, if a limit or the lock has cut off the rest.
const shortestCut = 16

// hit is the place of a form in a text.
type hit struct {
	span
	label string
}

// find returns the forms in a text from left to right. If two overlap, the second one begins where the first one ends.
func (x formIndex) find(text string) (hits []hit) {
	if len(x) == 0 {
		return nil
	}
	done := 0
	for at := 0; at+shortestSent <= len(text); at++ {
		if n := placeholderAt(text, at); n > 0 {
			at += n - 1
			continue
		}
		f, n := x.longestAt(text, at)
		if n == 0 || at+n <= done {
			continue
		}
		h := hit{span{max(at, done), at + n}, f.label}
		if n < len(f.text) {
			h.label = fmt.Sprintf("%s/%d-%d", wholeLabel(f.label), h.from-at, n)
		} else if at < done {
			h.label = fmt.Sprintf("%s/%d-", wholeLabel(f.label), h.from-at)
		}
		hits, done = append(hits, h), h.to
	}
	return hits
}

func wholeLabel(label string) string {
	whole, _, _ := strings.Cut(label, "/")
	return whole
}

// placeholderAt returns the length of the placeholder that begins at a place, or 0.
func placeholderAt(text string, at int) int {
	if !strings.HasPrefix(text[at:], Mark+"(") {
		return 0
	}
	if found := placeholder.FindStringIndex(text[at:]); found != nil && found[0] == 0 {
		return found[1]
	}
	return 0
}

func (x formIndex) longestAt(text string, at int) (longest form, length int) {
	for _, f := range x[text[at:at+shortestSent]] {
		n := 0
		for n < len(f.text) && at+n < len(text) && f.text[n] == text[at+n] {
			n++
		}
		for n < len(f.text) && n > 0 && !utf8.RuneStart(f.text[n]) {
			n--
		}
		fits := n >= shortestCut || n == len(f.text) && (n >= shortestGiven || isWholeWord(text, span{at, at + n}))
		if fits && (n > length || n == length && n == len(f.text) && n < len(longest.text)) {
			longest, length = f, n
		}
	}
	return longest, length
}

func isWholeWord(text string, s span) bool {
	before, _ := utf8.DecodeLastRuneInString(text[:s.from])
	after, _ := utf8.DecodeRuneInString(text[s.to:])
	return !isOfWord(before) && !isOfWord(after)
}

func withPlaceholders(text string, hits []hit) string {
	if hits == nil {
		return text
	}
	slices.SortFunc(hits, func(a, b hit) int { return cmp.Or(a.from-b.from, b.to-a.to, strings.Compare(a.label, b.label)) })
	var now strings.Builder
	done := 0
	for _, h := range hits {
		if h.to > done {
			now.WriteString(text[done:max(done, h.from)] + placeholderOf(h.label))
			done = h.to
		}
	}
	return now.String() + text[done:]
}

// Sent notes the values in texts that a lock has sent, so that Value also finds them where a sentence quotes such a text.
func Sent(texts ...string) {
	x := currentForms()
	for _, text := range texts {
		noteHits(text, x.find(text))
	}
}

// SentAs is like Sent for a text of which we show only a shape, such as a key with * in place of each number. It
// returns that shape.
func SentAs(text string, shape func(string) string) string {
	const fewestLeft = 4 // fewer characters of a value tell nothing, and may appear anywhere
	for _, h := range currentForms().find(text) {
		before, value := shape(text[:h.from]), shape(text[h.from:h.to])
		if value == text[h.from:h.to] || len(strings.ReplaceAll(value, "*", "")) >= fewestLeft {
			noteHits(before+value+shape(text[h.to:]), []hit{{span{len(before), len(before) + len(value)}, h.label}})
		}
	}
	return shape(text)
}

// redact returns a text that a lock has sent, with placeholders.
func (x formIndex) redact(text string) string {
	hits := x.find(text)
	noteHits(text, hits)
	if areShown.Load() {
		return text
	}
	return withPlaceholders(text, hits)
}

// WithValues undoes the redaction of a lock's key, with the values of an adapter and of our environment. It returns the
// names of the variables, flags or settings that it lacks.
func WithValues(key string, command []string, settings ...map[string]any) (_ string, missing []string) {
	forms := formsOfCommand(command)
	for _, s := range settings {
		forms = append(forms, formsOfSettings(s)...)
	}
	forms = append(forms, formsOfEnvironment(1)...)
	return placeholder.ReplaceAllStringFunc(key, func(found string) string {
		m := placeholder.FindStringSubmatch(found)
		name, _, _ := strings.Cut(m[1], ".")
		i := slices.IndexFunc(forms, func(f form) bool { return f.label == m[1] })
		if i < 0 { // an encoding may leave another value as it is
			i = slices.IndexFunc(forms, func(f form) bool { return f.label == name })
		}
		if i < 0 {
			missing = append(missing, name)
			return found
		}
		text := forms[i].text
		if to, err := strconv.Atoi(m[3]); err == nil {
			text = text[:min(to, len(text))]
		}
		from, _ := strconv.Atoi(m[2]) // a whole value has no range
		return text[min(from, len(text)):]
	}), missing
}
