package node

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"lockchaos/internal/cluster/sim/node/resp"
)

var sortedSetCommands = []*command{
	{name: "zadd", arity: -4, run: doZAdd},
	{name: "zrem", arity: -3, run: doZRem},
	{name: "zcard", arity: 2, run: onSorted(func(s sorted, _ []string) any { return int64(len(s)) })},
	{name: "zscore", arity: 3, run: onSorted(doZScore)},
	{name: "zrank", arity: 3, run: onSorted(doZRank)},
	{name: "zcount", arity: 4, run: doZCount},
	{name: "zrange", arity: -4, run: doZRange},
	{name: "zrevrange", arity: -4, run: doZRange},
	{name: "zrangebyscore", arity: -4, run: doZRange},
	{name: "zremrangebyscore", arity: 4, run: doZRemRange},
	{name: "zremrangebyrank", arity: 4, run: doZRemRange},
}

const (
	errNotFloat = resp.Error("ERR value is not a valid float")
	errBounds   = resp.Error("ERR min or max is not a float")
)

// sorted is a sorted set, by score and then by name. Clones of an entry share it, so a change needs a copy.
type sorted []member

type member struct {
	name  string
	score float64
}

func (s sorted) find(name string) int {
	return slices.IndexFunc(s, func(m member) bool { return m.name == name })
}

func (n *Node) sortedOf(key string) (sorted, any) {
	e, failed := n.typed(key, aSortedSet)
	if e == nil {
		return nil, failed
	}
	return e.sorted, nil
}

// storeSorted stores the result of a command that has changed a sorted set.
func (n *Node) storeSorted(argv []string, s sorted) {
	next := &entry{kind: aSortedSet, sorted: s}
	if e := n.keys[argv[1]]; e != nil {
		next.expire = e.expire
	}
	n.replace(argv, next, len(s))
}

// onSorted returns a command that only reads. f gets the arguments after the key.
func onSorted(f func(s sorted, args []string) any) func(*Node, []string) any {
	return func(n *Node, argv []string) any {
		s, failed := n.sortedOf(argv[1])
		if failed != nil {
			return failed
		}
		return f(s, argv[2:])
	}
}

func parseScore(text string) (float64, bool) {
	score, err := strconv.ParseFloat(text, 64)
	return score, err == nil && !math.IsNaN(score)
}

func formatScore(score float64) string {
	if math.IsInf(score, 0) {
		return strings.TrimPrefix(strings.ToLower(strconv.FormatFloat(score, 'g', 1, 64)), "+")
	}
	return strconv.FormatFloat(score, 'g', 17, 64)
}

// doZAdd runs ZADD with at most one of NX, XX, GT and LT, and with CH.
func doZAdd(n *Node, argv []string) any {
	only, countChanges, args := "", false, argv[2:]
	for ; len(args) > 0 && slices.Contains([]string{"NX", "XX", "GT", "LT", "CH", "INCR"}, strings.ToUpper(args[0])); args = args[1:] {
		switch option := strings.ToUpper(args[0]); {
		case option == "CH":
			countChanges = true
		case option == "INCR" || only != "":
			return n.unsupported(argv)
		default:
			only = option
		}
	}
	if len(args) == 0 || len(args)%2 != 0 {
		return errSyntax
	}
	var given sorted
	for pair := range slices.Chunk(args, 2) {
		score, fine := parseScore(pair[0])
		if !fine {
			return errNotFloat
		}
		given = append(given, member{pair[1], score})
	}
	old, failed := n.sortedOf(argv[1])
	if failed != nil {
		return failed
	}
	s, changes := old.with(given, only)
	if changes > 0 {
		n.storeSorted(argv, s)
	}
	if countChanges {
		return changes
	}
	return int64(len(s) - len(old))
}

// with returns the set after a ZADD with the condition only, and the number of added or changed members.
func (s sorted) with(given sorted, only string) (_ sorted, changes int64) {
	s = slices.Clone(s)
	for _, m := range given {
		switch i := s.find(m.name); {
		case i < 0 && only != "XX":
			s, changes = append(s, m), changes+1
		case i >= 0 && only != "NX" && (m.score > s[i].score && only != "LT" || m.score < s[i].score && only != "GT"):
			s[i], changes = m, changes+1
		}
	}
	slices.SortFunc(s, func(a, b member) int { return cmp.Or(cmp.Compare(a.score, b.score), cmp.Compare(a.name, b.name)) })
	return s, changes
}

func doZRem(n *Node, argv []string) any {
	s, failed := n.sortedOf(argv[1])
	if failed != nil {
		return failed
	}
	return n.removeMembers(argv, s, func(m member) bool { return slices.Contains(argv[2:], m.name) })
}

func (n *Node) removeMembers(argv []string, s sorted, gone func(member) bool) int64 {
	rest := slices.DeleteFunc(slices.Clone(s), gone)
	if len(rest) < len(s) {
		n.storeSorted(argv, rest)
	}
	return int64(len(s) - len(rest))
}

func doZScore(s sorted, args []string) any {
	if i := s.find(args[0]); i >= 0 {
		return formatScore(s[i].score)
	}
	return nil
}

func doZRank(s sorted, args []string) any {
	if i := s.find(args[0]); i >= 0 {
		return int64(i)
	}
	return nil
}

// selected returns the whole set, and a copy of the part between the two bounds that follow the key.
func (n *Node) selected(argv []string, byScore, reversed bool) (all, part sorted, failed any) {
	var scores [2]float64
	for i, bound := range argv[2:4] {
		var fine bool
		if scores[i], fine = parseScore(strings.TrimPrefix(bound, "(")); byScore && !fine {
			return nil, nil, errBounds
		}
		if _, fine = integer(bound); !byScore && !fine {
			return nil, nil, errNotInteger
		}
	}
	all, failed = n.sortedOf(argv[1])
	if part = slices.Clone(all); reversed {
		slices.Reverse(part)
	}
	if !byScore {
		from, to := span(argv[2:], len(part))
		return all, part[from:to], failed
	}
	return all, slices.DeleteFunc(part, func(m member) bool {
		return m.score < scores[0] || m.score > scores[1] || m.score == scores[0] && argv[2][0] == '(' || m.score == scores[1] && argv[3][0] == '('
	}), failed
}

func doZCount(n *Node, argv []string) any {
	_, part, failed := n.selected(argv, true, false)
	return cmp.Or(failed, any(int64(len(part))))
}

func doZRemRange(n *Node, argv []string) any {
	all, part, failed := n.selected(argv, strings.EqualFold(argv[0], "zremrangebyscore"), false)
	if failed != nil {
		return failed
	}
	return n.removeMembers(argv, all, func(m member) bool { return slices.Contains(part, m) })
}

// doZRange runs ZRANGE, ZREVRANGE and ZRANGEBYSCORE. It has the options WITHSCORES and BYSCORE, and LIMIT
// for scores.
func doZRange(n *Node, argv []string) any {
	name := strings.ToLower(argv[0])
	byScore, withScores, skip, most := name == "zrangebyscore", false, int64(0), int64(-1)
	for args := argv[4:]; len(args) > 0; args = args[1:] {
		switch option := strings.ToUpper(args[0]); {
		case option == "WITHSCORES":
			withScores = true
		case option == "BYSCORE" && name == "zrange" && !byScore:
			byScore = true
		case option == "LIMIT" && byScore && len(args) > 2:
			var fine, fineToo bool
			skip, fine = integer(args[1])
			if most, fineToo = integer(args[2]); !fine || !fineToo {
				return errNotInteger
			}
			args = args[2:]
		default:
			return n.unsupported(argv)
		}
	}
	_, part, failed := n.selected(argv, byScore, name == "zrevrange")
	out := []any{}
	for i, m := range part {
		if skip < 0 || int64(i) < skip || most >= 0 && int64(i)-skip >= most {
			continue
		}
		if out = append(out, m.name); withScores {
			out = append(out, formatScore(m.score))
		}
	}
	if failed != nil {
		return failed
	}
	return out
}
