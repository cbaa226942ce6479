package answer

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/catalogue"
	"lockchaos/internal/report/document"
	"lockchaos/internal/text/clean"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/lists"
	"lockchaos/internal/text/plural"
	"lockchaos/internal/text/program"
)

// This file words the failovers behind one address.

func (t table) moves() []*catalogue.Fault {
	return lists.Where(t.r.Kinds(), func(k *catalogue.Fault) bool { return k.Moves })
}

// service has the shortest and the longest time for which a worker had no service.
func (t table) service() (all []line) {
	for _, k := range t.moves() {
		all = append(all, t.line(1, k.Title, func(l *tally.Lock) cell {
			if !l.Applies(k) {
				return cell{Text: notApplicable}
			}
			return serviceCell(l.Service(k)).about(k)
		}))
	}
	return under(line{Label: "Each worker was without service for"}, ", ", all)
}

func serviceCell(s *tally.Service) cell {
	switch {
	case s == nil:
		return cell{Text: noAnswer, Tone: unclear}
	case s.Never == s.Workers:
		return cell{Text: "never back", Tone: bad}
	case s.Never > 0:
		return cell{Text: fmt.Sprintf("%d never back", s.Never), Tone: bad}
	}
	return cell{Text: between(s.Least, s.Most)}
}

func between(least, most time.Duration) string {
	if duration.Seconds(least) == duration.Seconds(most) {
		return duration.Seconds(most)
	}
	return fmt.Sprintf("%.1f to %s", least.Seconds(), duration.Seconds(most))
}

// comebacks has a paragraph for each failover that kept workers away: what happened, and what fixes it.
func (t table) comebacks() (all []document.Block) {
	for _, l := range t.locks {
		for _, k := range t.moves() {
			if s := l.Service(k); s.NeedsRemedy() {
				why := t.causeSentences(l.Cell(k).Sum().Causes)
				all = slices.Concat(all, decided(joined(t.happened(l, k, s), why)), remedy(l.Remedy(k), k, s, why != ""))
			}
		}
	}
	return all
}

func (t table) happened(l *tally.Lock, k *catalogue.Fault, s *tally.Service) string {
	words := l.Name + ", " + k.Title + ": "
	if s.Never == 0 {
		return words + "a worker was without service for " + duration.Seconds(s.Most) + "."
	}
	first := s.Stranded()[0]
	words += fmt.Sprintf("%d of %d workers never recovered. We waited %.0f s. %s", s.Never, s.Workers, first.Length.Seconds(), said(first))
	if slices.Contains(t.r.Accept, tally.NeverBack) {
		words += " You have accepted that."
	}
	return words
}

// longestError is the most characters that an answer quotes from a client or a server.
const longestError = 160

func said(a trial.Absence) string {
	return strings.TrimSuffix(clean.Line(a.Error, longestError), ".") + "."
}

// remedy follows the general fix if hasCause is set.
func remedy(m *tally.Remedy, k *catalogue.Fault, without *tally.Service, hasCause bool) []document.Block {
	switch {
	case m == nil && (without.Never == 0 || hasCause):
		return nil
	case m == nil:
		return decided(joined("The cause is unknown.", needs(k)))
	case m.Code == "":
		return decided(withoutSetting(m.Advice))
	case m.NotRun:
		return slices.Concat(snippet(m.Advice, "To fix it"), decided("Then repeat the test."))
	case m.Untested:
		return slices.Concat(snippet(m.Advice, "To fix it"), decided("The run with this setting did not finish, so it is untested."))
	case !m.Works(without):
		return decided(fmt.Sprintf("We repeated the run with the recommended setting of %s, and it did not help. Your version may lack that setting. %s", m.Client, needs(k)))
	}
	proof := fmt.Sprintf("In a run with this setting, each worker recovered after %s. To test the setting with all faults:", between(m.With.Least, m.With.Most))
	return slices.Concat(snippet(m.Advice, "To fix it"), decided(proof), []document.Block{document.Code{Text: "--locks " + program.Quote(m.Lock)}})
}

// needs says what any client must do, or returns "".
func needs(k *catalogue.Fault) string {
	switch k {
	case catalogue.Demoted:
		return "A client recovers only if it closes a connection that answers READONLY. Set that on a separate client for locks."
	case catalogue.Silent:
		return "A client recovers only if each command has a timeout, after which it closes the connection. Set that on a separate client for locks."
	case catalogue.Dropped:
		return "A client recovers only if it connects again, and loads its scripts again."
	}
	return ""
}

// allWorkers explains why a lock has more workers than the heading says.
func (t table) allWorkers() []string {
	runs := len(t.locks[0].Rows)
	if runs == 1 {
		return nil
	}
	return []string{fmt.Sprintf("Each guard has a separate run, so each lock has %d workers in total.", runs*t.r.Settings.Workers)}
}

// addressNotes says what the runs behind one address stand for.
func (t table) addressNotes() (all []string) {
	if len(t.moves()) == 0 {
		return nil
	}
	all = t.allWorkers()
	if locks := locksOf(t.r, func(row *tally.Row) bool { return row.OurClient && row.Service != nil }); locks != nil {
		all = append(all, fmt.Sprintf("The client of %s is go-redis, which reconnects on READONLY. Most other clients do not, so try yours: "+
			"--locks redis-py@8.2.1:nodes=managed. %s list names the libraries.", plural.List(locks, "and"), program.Name()))
	}
	if locks := locksOf(t.r, func(row *tally.Row) bool { return row.Lags }); locks != nil {
		all = append(all, "In the failovers of "+plural.List(locks, "and")+", the replica lacked the latest writes. To test a replica that is up to date, give the lock the setting lag=false.")
	}
	const documentedGap = 15 * time.Second
	isShort := func(l *tally.Lock) bool { return l.AddressGap > 0 && l.AddressGap < documentedGap }
	if i := slices.IndexFunc(t.locks, isShort); i >= 0 && slices.Contains(t.moves(), catalogue.Dropped) {
		all = append(all, fmt.Sprintf("After the connections were dropped, the address was unreachable for only %s. Google documents 15 to 30 s for Memorystore. "+
			"To test such an outage, use --locks %s.", duration.Exact(t.locks[i].AddressGap), program.Quote(t.locks[i].WithLongGap)))
	}
	outlastsLease := func(l *tally.Lock) bool { return l.AddressGap >= t.r.Settings.TTL }
	if i := slices.IndexFunc(t.locks, outlastsLease); i >= 0 && slices.Contains(t.moves(), catalogue.Dropped) {
		all = append(all, fmt.Sprintf("After the connections were dropped, the lease ended during the gap of %s, so this test cannot show a lost lock. "+
			"If your own lease is longer than the gap, pass it as --ttl.", duration.Exact(t.locks[i].AddressGap)))
	}
	if slices.ContainsFunc(t.r.Kinds(), func(k *catalogue.Fault) bool { return !k.Moves && !k.AppliesTo(catalogue.Setup{OneAddress: true}) }) {
		all = append(all, "In a managed Redis, a dead, hung or partitioned server causes a failover. Those rows therefore say n/a, and the failovers have their own rows.")
	}
	return append(all, "These servers imitate a managed Redis. No vendor's service was tested.")
}

// eachWorker has the time without service of each worker, in a table for each run behind one address.
func (t table) eachWorker() (all []document.Block) {
	for _, row := range t.r.Rows {
		one := document.Table{Groups: make([][]document.Row, 1)}
		for _, k := range t.moves() {
			s := row.Service[k.Name]
			if s == nil {
				continue
			}
			l := document.Row{Label: k.Title}
			one.Columns = nil
			for _, a := range s.Each {
				c := absenceCell(a)
				one.Columns, l.Cells = append(one.Columns, document.Column{Name: a.Worker}), append(l.Cells, document.Cell{Text: c.Text, Tone: c.Tone})
			}
			one.Groups[0] = append(one.Groups[0], l)
		}
		all = append(all, document.Details{Summary: "The time without service of each worker: " + nameOf(row), IsFolded: true, Blocks: []document.Block{one}})
	}
	return all
}

func absenceCell(a trial.Absence) cell {
	if a.Never {
		return cell{Text: "never back", Tone: bad}
	}
	return cell{Text: duration.Seconds(a.Length)}
}
