package app

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"lockchaos/internal/cluster/witness"
	"lockchaos/internal/text/lazy"
	"lockchaos/internal/text/redact"
)

// Names has the user's word on keys. In a pattern, * stands for any text.
type Names struct {
	Locks  []string // these keys are locks
	Ignore []string // these keys are not locks; with Twice, also values that are not compared
}

// database matches the number of the database at the start of a lock's name or pattern.
var database = lazy.Compile(`^db[0-9*]+:`)

// firstMatch returns the first pattern for a key, or "". A pattern need not name the database or the
// field.
func firstMatch(patterns []string, name string) string {
	if len(patterns) == 0 {
		return ""
	}
	short := name[len(database.FindString(name)):]
	key, _, _ := strings.Cut(short, "#")
	for _, p := range patterns {
		if matches(p, name) || matches(p, short) || matches(p, key) {
			return p
		}
	}
	return ""
}

// matches reports whether a text fits a pattern. Only * is special, because keys contain [ and \.
func matches(pattern, text string) bool {
	parts := strings.Split(pattern, "*")
	rest, ok := strings.CutPrefix(text, parts[0])
	if !ok || len(parts) == 1 {
		return ok && rest == ""
	}
	for _, part := range parts[1 : len(parts)-1] {
		_, rest, ok = strings.Cut(rest, part)
		if !ok {
			return false
		}
	}
	return strings.HasSuffix(rest, parts[len(parts)-1])
}

func (n Names) named(key string) bool   { return firstMatch(n.Locks, key) != "" && !n.ignored(key) }
func (n Names) ignored(key string) bool { return firstMatch(n.Ignore, key) != "" }

// ignoreAll reports whether there are tables or keys, and each is ignored.
func (n Names) ignoreAll(tables []string) bool {
	return len(tables) > 0 && !slices.ContainsFunc(tables, func(name string) bool { return !n.ignored(name) && !n.ignored(strings.TrimPrefix(name, "Redis ")) })
}

// naming sorts keys into kinds.
type naming struct {
	Names
	steady map[string]bool // patterns that each quiet run used
	random []string        // patterns for keys with ids that keyPattern does not know
}

// pattern returns the pattern of the kind that a key belongs to.
func (n *naming) pattern(key string) string {
	if p := firstMatch(n.Locks, key); p != "" {
		return p
	}
	own := keyPattern(key)
	if n.steady[own] {
		return own
	}
	for _, p := range n.random {
		if strings.Count(p, ":") == strings.Count(key, ":") && matches(p, key) {
			return p
		}
	}
	return own
}

// maxRandom limits the number of patterns for random ids, and the keys that are compared to find them.
const maxRandom = 200

// newNaming finds random ids in keys: they are the parts that differ from run to run. With one run,
// only their look can tell.
func newNaming(trials []*Trial) naming {
	n := naming{Names: trials[0].names, steady: map[string]bool{}}
	runs := make([]map[string]*Hold, len(trials)) // one hold for each pattern
	used := map[string]int{}
	for i, t := range trials {
		runs[i] = map[string]*Hold{}
		for _, h := range t.Holds {
			if p := keyPattern(h.Key); runs[i][p] == nil {
				runs[i][p] = h
				used[p]++
			}
		}
	}
	changing := make([][]string, len(runs))
	for i, run := range runs {
		for _, p := range slices.Sorted(maps.Keys(run)) {
			if len(runs) == 1 {
				n.addRandom(withoutRandomWords(run[p].Key), p)
				continue
			}
			n.steady[p] = used[p] == len(runs)
			if used[p] == 1 && len(changing[i]) < maxRandom {
				changing[i] = append(changing[i], p)
			}
		}
	}
	for i, patterns := range changing {
		next := (i + 1) % len(runs)
		for _, p := range patterns {
			closest := ""
			for _, other := range changing[next] {
				if both := commonPattern(p, other); runs[i][p].form == runs[next][other].form && len(both) > len(closest) {
					closest = both
				}
			}
			n.addRandom(closest, "")
		}
	}
	slices.SortStableFunc(n.random, func(a, b string) int { return cmp.Compare(len(b), len(a)) })
	return n
}

func (n *naming) addRandom(pattern, unless string) {
	if pattern != "" && pattern != unless && len(n.random) < maxRandom && !slices.Contains(n.random, pattern) {
		n.random = append(n.random, pattern)
	}
}

// commonPattern returns a pattern for two patterns, or "" if they have different numbers of parts. In
// each part between colons, it keeps the words at the start and at the end that both have.
func commonPattern(a, b string) string {
	as, bs := strings.Split(a, ":"), strings.Split(b, ":")
	if len(as) != len(bs) {
		return ""
	}
	inWord := func(b byte) bool { return alphanumeric(b) || b == '*' }
	for i, x := range as {
		y := bs[i]
		if x == y {
			continue
		}
		start, end := "", ""
		for at := 2; at < len(x)-2; at++ { // shorter words are equal by chance
			if inWord(x[at]) {
				continue
			}
			if strings.HasPrefix(y, x[:at+1]) {
				if inWord(x[at-1]) { // a second sign may be part of the id
					start = x[:at+1]
				}
			} else if end == "" && inWord(x[at+1]) && strings.HasSuffix(y[len(start):], x[at:]) {
				end = x[at:]
			}
		}
		as[i] = start + "*" + end
	}
	return strings.Join(as, ":")
}

var (
	longWord = lazy.Compile(`[A-Za-z0-9]{8,}`)
	// mixture matches a change between digits and letters, or from lower to upper case.
	mixture = lazy.Compile(`[0-9][A-Za-z]|[A-Za-z][0-9]|[a-z][A-Z]`)
)

// withoutRandomWords is keyPattern, but also replaces words such as 3NxQ7bLk.
func withoutRandomWords(key string) string { return redact.SentAs(key, withoutRandomParts) }

func withoutRandomParts(key string) string {
	if witness.HasID(key) {
		return withoutIDs(key)
	}
	return withoutIDs(longWord.ReplaceAllStringFunc(key, func(word string) string {
		if n := len(mixture.FindAllStringIndex(word, -1)); n >= 3 && (strings.ContainsAny(word, "0123456789") || 4*n >= len(word)) {
			return "*"
		}
		return word
	}))
}
