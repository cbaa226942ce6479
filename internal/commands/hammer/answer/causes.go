package answer

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"lockchaos/checker/diagnosis"
	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/plural"
)

// This file says why the work was down or stuck: what we observed, the general fix, and the setting of the client.

// outageCause is one cause of one lock, with all the trials that had it.
type outageCause struct {
	diagnosis.Diagnosis
	trials tally.Cell
}

// mainCauses leaves out what only distracts beside a cause in the client: workers that no server could help, and
// those of which we know nothing.
func mainCauses(all []diagnosis.Diagnosis) []diagnosis.Diagnosis {
	for _, minor := range [][]diagnosis.Cause{{diagnosis.Unknown, diagnosis.NoServer}, {diagnosis.NoServer}, nil} {
		if main := slices.DeleteFunc(slices.Clone(all), func(d diagnosis.Diagnosis) bool { return slices.Contains(minor, d.Cause) }); len(main) > 0 {
			return main
		}
	}
	return []diagnosis.Diagnosis{{Cause: diagnosis.Unknown}}
}

// downCauses has the causes of the trials that were down until a repair. comebacks has those of a failover behind one address.
func (t table) downCauses(l *tally.Lock) (all []outageCause) {
	for _, k := range t.r.Kinds() {
		down := l.Cell(k).WithWork(trial.Down)
		causes := down.Sum().Causes
		isExplained := causes == nil && l.Wait == "" // by the cell
		if l.Service(k).NeedsRemedy() || len(down) == 0 || isExplained {
			continue
		}
		for _, d := range mainCauses(causes) {
			isMinor := d.Cause == diagnosis.NoServer || d.Cause == diagnosis.Unknown
			if isMinor && !t.showsOutage(l, k) || d.Cause == diagnosis.Unknown && down.Sum().Saw == "" {
				continue
			}
			i := slices.IndexFunc(all, func(c outageCause) bool { return c.Cause == d.Cause })
			if i < 0 {
				i, all = len(all), append(all, outageCause{Diagnosis: d})
			}
			all[i].trials = append(all[i].trials, down...)
		}
	}
	return all
}

// showsOutage reports whether the cell of a fault says that the work stayed down.
func (t table) showsOutage(l *tally.Lock, k *catalogue.Fault) bool {
	shown := t.faultCell(l, k).kind
	return shown != nil && l.Cell(shown).Worst() == trial.Down
}

// causesBelowTable leaves those of built-in locks to the page, if the sentences that compare them have their outages.
func (t table) causesBelowTable() (all []document.Block) {
	for _, l := range t.locks {
		blocks := t.whyDown(l)
		if t.comparesSetUps() && isBuiltIn(l) && l.Fix == nil && hadTwoHolders(l) && t.r.IsSound(l) {
			blocks = beyondScreen(blocks)
		}
		all = append(all, blocks...)
	}
	return all
}

// whyDown has a paragraph for each cause of a lock.
func (t table) whyDown(l *tally.Lock) (all []document.Block) {
	var shown []*deployment.Advice
	for _, c := range t.downCauses(l) {
		words := fmt.Sprintf("%s was down after %s", l.Name, nouns(c.trials))
		if c.Cause == diagnosis.Unknown {
			words += ". The cause is unknown: " + c.trials.Sum().Saw + "."
		} else {
			words += ": " + tally.Explained(c.Diagnosis, t.manual)
		}
		all = slices.Concat(all, aside(joined(words, onErrors(c.trials), onGrants(c.trials))), t.setting(l, c.Diagnosis, &shown))
	}
	return all
}

// onErrors quotes the commonest error of each kind of call in some trials, or returns "".
func onErrors(trials tally.Cell) string {
	if words := tally.OnErrors(trials.Sum().Errors); words != "" {
		return strings.TrimPrefix(words, ". ") + "."
	}
	return ""
}

// mostGrants returns those of the trial with the most, and that trial.
func mostGrants(trials tally.Cell) (most trial.Grants, of tally.Cell) {
	for i, x := range trials {
		if x.Meanwhile != nil && x.Meanwhile.Length >= time.Second && x.Meanwhile.N > most.N {
			most, of = *x.Meanwhile, trials[i:i+1]
		}
	}
	return most, of
}

// onGrants says that a lock which was down did not stop, or returns "".
func onGrants(trials tally.Cell) string {
	most, of := mostGrants(trials)
	if most.N == 0 {
		return ""
	}
	return fmt.Sprintf("With %s, it still gave %s in %.0f s.", nouns(of), plural.Count(most.N, "grant"), most.Length.Seconds())
}

// isBuiltIn reports whether chaos chose the client of a lock. A library has its client in its name, and an adapter has none.
func isBuiltIn(l *tally.Lock) bool { return !strings.Contains(l.Name, l.Client) }

// whyStuck has a paragraph for each cause that kept workers of a lock from ever getting it again.
func (t table) whyStuck() (all []document.Block) {
	for _, l := range t.locks {
		var shown []*deployment.Advice
		for _, d := range l.StuckCauses() {
			words := "Why " + l.Name + " is stuck: " + tally.Explained(d, t.manual)
			if d.Cause == diagnosis.Unknown {
				words = "We do not know why " + l.Name + " is stuck."
			}
			all = slices.Concat(all, decided(words), t.setting(l, d, &shown))
		}
	}
	return all
}

// causeSentences explains the main causes of one outage, or returns "" if they are unknown.
func (t table) causeSentences(causes []diagnosis.Diagnosis) (words string) {
	for _, d := range mainCauses(causes) {
		if d.Cause != diagnosis.Unknown {
			words = joined(words, "The cause: "+tally.Explained(d, t.manual))
		}
	}
	return words
}

// setting has the snippet against a cause, unless the answer shows it elsewhere.
func (t table) setting(l *tally.Lock, d diagnosis.Diagnosis, shown *[]*deployment.Advice) []document.Block {
	a := l.SettingAgainst(d)
	if a == nil {
		return nil
	}
	isSame := func(other *deployment.Advice) bool {
		return other != nil && other.Client == a.Client && (other.Against == a.Against || a.Code != "" && other.Code == a.Code)
	}
	ofYear, isMeasured := t.neededAdvice(l) // a measured setting that does not help is left out
	if isMeasured && ofYear == nil || slices.ContainsFunc(ofYear, isSame) || slices.ContainsFunc(*shown, isSame) || isAmongRemedies(l, a) {
		return nil
	}
	*shown = append(*shown, a)
	if a.Code == "" {
		return decided(withoutSetting(*a))
	}
	return slices.Concat(snippet(*a, "To shorten the outages of "+l.Name), t.onWrapper(a), onUntried(l, a))
}

// causeEvidence has each cause of each cell, with the traffic of one of its workers.
func (t table) causeEvidence() (all []document.Block) {
	add := func(l *tally.Lock, during string, causes []diagnosis.Diagnosis) {
		for _, d := range causes {
			if len(d.Workers) > 0 {
				words := fmt.Sprintf("%s, %s, %s: %s.", l.Name, during, plural.List(d.Workers, "and"), tally.Observed(d))
				all = slices.Concat(all, document.Paragraphs(document.Usual, words), trafficTable(d))
			}
		}
	}
	for _, l := range t.locks {
		for _, k := range t.r.Kinds() {
			add(l, k.Title, l.Cell(k).WithWork(trial.Down).Sum().Causes)
		}
		add(l, "at the end", l.StuckCauses())
	}
	return all
}

func trafficTable(d diagnosis.Diagnosis) []document.Block {
	if len(d.Traffic) == 0 {
		return nil
	}
	table := document.Table{Groups: make([][]document.Row, 1)}
	for _, name := range []string{"dials", "open", "waiting", "requests", "replies", "last request", "topology", "errors"} {
		table.Columns = append(table.Columns, document.Column{Name: name})
	}
	for _, l := range d.Traffic {
		var errors []string
		for _, class := range slices.Sorted(maps.Keys(l.Errors)) {
			errors = append(errors, fmt.Sprint(l.Errors[class].N, " ", class))
		}
		row := document.Row{Label: l.Host + " to " + l.Node}
		for _, text := range []string{
			strconv.Itoa(l.Opened.N), strconv.Itoa(l.Open), strconv.Itoa(l.Waiting), strconv.Itoa(l.Requests.N), strconv.Itoa(l.Replies.N),
			l.Command, strconv.Itoa(l.Topology.N), strings.Join(errors, ", "),
		} {
			row.Cells = append(row.Cells, document.Cell{Text: text})
		}
		table.Groups[0] = append(table.Groups[0], row)
	}
	return one(table)
}
