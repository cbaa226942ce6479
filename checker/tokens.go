package checker

import (
	"cmp"
	"slices"

	"lockchaos/checker/facts"
	"lockchaos/internal/history/tolerance"
)

// token-regression: A new holder got a fencing token that is not higher than the token of an earlier holder. A
// [fence](fencing.md) can then accept the old holder, or refuse the new one. Findings that result from the low token
// get the same blame.
//
// If the two acquires ran at the same time, only an equal token is a finding, except in `explore`. If a
// fence then refuses the holder because of a lower token, the finding is refused-holder.
func (d *detector) tokens(l *facts.Lock) {
	var minted []*facts.Grant // in the order of their returns
	for _, g := range l.Grants {
		if g.Minted() {
			minted = append(minted, g)
		}
	}
	began := (*facts.Grant).Called
	if d.r.History.Header.Stepped { // the order at the servers is exact, so it also counts for concurrent acquires
		began = (*facts.Grant).Order
	}
	byCall := slices.Clone(minted)
	slices.SortFunc(byCall, func(a, b *facts.Grant) int { return cmp.Compare(began(a), began(b)) })
	told := map[facts.Pair]bool{}
	var top *facts.Grant // the grant with the greatest token among those that returned before g began
	i := 0
	for _, g := range byCall {
		for ; i < len(minted) && minted[i].Returned() < began(g); i++ {
			if top == nil || minted[i].Token() > top.Token() {
				top = minted[i]
			}
		}
		if top != nil && g.Token() <= top.Token() {
			told[facts.Pair{A: top.Index, B: g.Index}] = true
			d.regression(top, g)
		}
	}
	d.twins(minted, told)
}

// twins finds grants with equal tokens that are not reported yet.
func (d *detector) twins(minted []*facts.Grant, told map[facts.Pair]bool) {
	first := map[int64]*facts.Grant{}
	for _, g := range minted {
		twin, ok := first[g.Token()]
		if !ok {
			first[g.Token()] = g
			continue
		}
		if !told[facts.Pair{A: twin.Index, B: g.Index}] {
			d.regression(twin, g)
		}
	}
}

func (d *detector) regression(g1, g2 *facts.Grant) {
	f := clue{ID: TokenRegression, why: lowToken(d.r, g1, g2), Grants: ids(g1, g2), Events: seqs(g1.Ret(), g2.Ret()), At: g2.Got()}
	d.add(f, func(j *judge) string { return j.tellRegression(g1, g2) })
}

// lowToken returns why the token of g2 is not greater than that of the earlier grant g1.
func lowToken(r *facts.Run, g1, g2 *facts.Grant) circumstance {
	first := min(g1.Order(), g2.Order()) // the reply to the first of two twins may come last
	if g1.Token() < tolerance.ClockToken && (r.FailsOver() || !r.Survived(first, g2.Returned())) {
		return counterLost
	}
	return tokenApart
}
