package redact

import (
	"html"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"lockchaos/internal/text/lazy"
)

// This file finds the values that a lock has sent in our own texts, which may quote its keys, owner values and commands.
// A value such as "single" may also be a word of ours. It then counts only beside the characters that the lock sent with it.

// sighting is a value in a text of a lock. A value that cannot be a word of ours needs no Before and After.
type sighting struct {
	Text   string `json:"text"`
	Label  string `json:"label"`
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
}

// neighbours is the largest length of Before and After.
const neighbours = 3

// needle is one way in which our texts write a value.
type needle struct {
	label         string
	isDistinct    bool
	before, after map[string]bool
}

var sighted struct {
	sync.RWMutex
	all     map[sighting]bool
	needles map[string]*needle
	// public has the public words of the known commands, from which we make the names of locks and runs.
	public map[string]bool
	keeper keeper
}

var (
	// likeOurs matches a word in lower case, a path, a time, and a name such as single/baseline.
	likeOurs = words(`[A-Z]?[a-z /:.-]+|[/.].*|(?:[\d.]+(?:[mnuµ]?s|m|h))+`)
	notAlnum = lazy.Compile(`[^\pL\pN]+`)
)

func folded(text string) string { return strings.ToLower(notAlnum.ReplaceAllString(text, "")) }

// isDistinct reports whether no name, number or word of ours can have a value. The caller locks sighted.
func isDistinct(value string) bool {
	const fewestLetters = 3 // a date has two
	letters := 0
	for _, r := range value {
		if unicode.IsLetter(r) {
			letters++
		}
	}
	if len(value) < shortestGiven || letters < fewestLetters || likeOurs.MatchString(value) || !isPrivate(value) {
		return false
	}
	for public := range sighted.public {
		if strings.Contains(public, folded(value)) {
			return false
		}
	}
	return true
}

func notePublic(command []Word) {
	var public strings.Builder
	for _, w := range command {
		public.WriteString(w.Public)
	}
	sighted.Lock()
	defer sighted.Unlock()
	if sighted.public == nil {
		sighted.public = map[string]bool{}
	}
	sighted.public[folded(public.String())] = true
}

func noteHits(text string, hits []hit) {
	if hits == nil {
		return
	}
	sighted.Lock()
	defer sighted.Unlock()
	for _, h := range hits {
		s := sighting{Text: text[h.from:h.to], Label: h.label}
		if sighted.all[s] || isDistinct(s.Text) {
			note(s)
			continue
		}
		before, after := text[max(0, h.from-neighbours):h.from], text[h.to:min(len(text), h.to+neighbours)]
		if len(before) < 2 && len(after) < 2 { // it is a whole key or owner value
			note(sighting{s.Text, s.Label, ` "` + before, ""})
			if isPrivate(s.Text) {
				note(sighting{s.Text, s.Label, " " + before, ""})
			}
			continue
		}
		// One character, such as a colon, is too common in our own texts.
		if before = strings.ToValidUTF8(before, ""); len(before) > 1 {
			note(sighting{s.Text, s.Label, before, ""})
		}
		if after = strings.ToValidUTF8(after, ""); len(after) > 1 {
			note(sighting{s.Text, s.Label, "", after})
		}
	}
}

// note needs sighted to be locked.
func note(s sighting) {
	if sighted.all[s] || s.Text == "" {
		return
	}
	if sighted.all == nil {
		sighted.all, sighted.needles = map[sighting]bool{}, map[string]*needle{}
	}
	sighted.all[s] = true
	sighted.keeper.add(s)
	for _, write := range []func(string) string{
		func(text string) string { return text },
		func(text string) string { return escaped(strconv.Quote, text) },
		func(text string) string { return escaped(strconv.QuoteToASCII, text) },
		func(text string) string { return whitespace.ReplaceAllString(text, " ") },
		html.EscapeString,
	} {
		n := sighted.needles[write(s.Text)]
		if n == nil {
			n = &needle{label: s.Label, before: map[string]bool{}, after: map[string]bool{}}
			sighted.needles[write(s.Text)] = n
		}
		n.isDistinct = n.isDistinct || s.Before == "" && s.After == ""
		for _, context := range []string{s.Before, write(s.Before)} {
			n.before[context] = context != ""
		}
		for _, context := range []string{s.After, write(s.After)} {
			n.after[context] = context != ""
		}
	}
}

var whitespace = lazy.Compile(`\s+`)

// hasNeighbours reports whether a place in a text has the characters before or after it that the lock has sent.
func (n *needle) hasNeighbours(text string, s span) bool {
	const longestEscaped = neighbours * len("&#34;")
	for size := 1; size <= longestEscaped; size++ {
		if size <= s.from && n.before[text[s.from-size:s.from]] || s.to+size <= len(text) && n.after[text[s.to:s.to+size]] {
			return true
		}
	}
	return false
}

const ellipsis = "…"

// in returns the places of a value in a text, and those of its start or end beside an ellipsis.
func (n *needle) in(text, value string) (hits []hit) {
	const shortestPart = 4
	for _, at := range indexes(text, value) {
		s := span{at, at + len(value)}
		isCut := strings.HasSuffix(text[:at], ellipsis) || strings.HasPrefix(text[s.to:], ellipsis)
		if n.isDistinct || isCut || n.hasNeighbours(text, s) && (len(value) >= shortestGiven && !n.before[" "] || isWholeWord(text, s)) {
			hits = append(hits, hit{s, n.label})
		}
	}
	for _, at := range indexes(text, ellipsis) {
		end := at + len(ellipsis)
		for size := min(len(value)-1, at); size >= shortestPart; size-- {
			if strings.HasSuffix(text[:at], value[:size]) {
				hits = append(hits, hit{span{at - size, at}, n.label})
				break
			}
		}
		for size := min(len(value)-1, len(text)-end); size >= shortestPart; size-- {
			if strings.HasPrefix(text[end:], value[len(value)-size:]) {
				hits = append(hits, hit{span{end, end + size}, n.label})
				break
			}
		}
	}
	if n.isDistinct && len(value) > shortestCut { // %.80q cuts a text without an ellipsis
		for _, at := range indexes(text, value[:shortestCut]) {
			size := shortestCut
			for size < len(value) && at+size < len(text) && text[at+size] == value[size] {
				size++
			}
			hits = append(hits, hit{span{at, at + size}, n.label})
		}
	}
	return hits
}

func indexes(text, part string) (all []int) {
	for at := 0; ; at++ {
		next := strings.Index(text[at:], part)
		if next < 0 {
			return all
		}
		at += next
		all = append(all, at)
	}
}

// withoutSent puts a placeholder in place of each value that a text quotes from a lock.
func withoutSent(text string) string {
	var hits []hit
	sighted.RLock()
	for value, n := range sighted.needles {
		hits = append(hits, n.in(text, value)...)
	}
	sighted.RUnlock()
	if hits == nil {
		return text
	}
	for _, p := range placeholder.FindAllStringIndex(text, -1) {
		hits = slices.DeleteFunc(hits, func(h hit) bool { return h.from < p[1] && p[0] < h.to })
	}
	return withPlaceholders(text, hits)
}
