// Package answer words the result of a hammer. It judges nothing. Of, Review and Page have all that hammer says.
package answer

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"lockchaos/internal/cluster"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/commands/hammer/tally"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/report/document"
	"lockchaos/internal/report/versions"
	"lockchaos/internal/text/duration"
	"lockchaos/internal/text/program"
)

// Of returns the answer for a terminal, where the end is what stays in sight. page is the path of the saved page.
// If that has another answer, toPage is the command that writes this one.
func Of(r *tally.Result, page, toPage string) document.Document {
	t := tableOf(r)
	return document.Document{Blocks: slices.Concat(
		t.findings(page),
		t.decision().blocks(),
		t.toEstimate(),
		one(document.Code{Label: "page", Text: cmp.Or(toPage, page)}),
		one(document.Code{Label: "share", Text: t.shareCommand(page)}),
		one(document.Code{Label: "repeat", Text: r.Command}),
		t.appendix(folded(document.Full, sumTitle, t.yearSum())),
	)}
}

// Review returns the answer for a pull request or a wiki, which are read from the top.
func Review(r *tally.Result) document.Document {
	t := tableOf(r)
	return document.Document{Title: t.title(), Blocks: slices.Concat(
		t.decision().blocks(),
		t.findings(""),
		t.toEstimate(),
		one(document.Code{Label: "repeat", Text: r.Command}),
		t.appendix(folded(document.Full, sumTitle, t.yearSum())),
	)}
}

// findings has the two tables, with what a reader needs to read them.
func (t table) findings(page string) []document.Block {
	return slices.Concat(
		document.Paragraphs(document.Usual, heading(t.r)),
		one(t.whatBreaks()),
		aside(t.footnotes()...),
		t.databaseTable(),
		t.pathToPicture(page),
		t.causesBelowTable(),
		t.remarks(page, t.files()),
		t.yearTable(),
		t.yearTerms(),
		t.clientSettings(),
	)
}

// toEstimate gives the command for an annual estimate, if the test could have had one.
func (t table) toEstimate() []document.Block {
	if _, isScripted := t.mode().(scripted); !isScripted || t.r.Year != nil || t.r.Unfinished != "" || len(t.r.Kinds()) == 0 || t.r.Command == "" {
		return nil
	}
	return one(document.Code{Label: "annual estimate", Text: program.ParseCall(t.r.Command).With("budget", fmt.Sprint(annual.UsualBudget, "%")).String()})
}

// pathToPicture leads to Porcupine's picture, which lies beside the page. A review has no paths.
func (t table) pathToPicture(page string) []document.Block {
	line := document.Paragraph{Text: t.onPicture(), Style: document.Aside}
	if page != "" {
		line.Private = filepath.Join(filepath.Dir(page), t.r.Picture)
	}
	return one(line)
}

// remarks has the limits of the first table, and the next steps. files lists the failure files.
func (t table) remarks(page string, files []document.Item) []document.Block {
	reach, _ := t.reach()
	return slices.Concat(
		aside(slices.Concat(t.untested(true), t.untestedJobs(), t.inconclusive(), notes(t.r))...),
		t.journal(),
		one(document.List{Title: "Each cause has a failure file next to the HTML report. To reproduce one, pass it to chaos replay:", Items: files}),
		one(document.Code{Label: "shrink", Text: t.shrinkCommand(page)}),
		aside(reach),
		t.onExplore(),
	)
}

// appendix has the sum of the estimate, unless the format has shown it already.
func (t table) appendix(sum []document.Block) []document.Block {
	_, foldedReach := t.reach()
	return slices.Concat(
		folded(document.Comment, "Settings that the results depend on",
			one(document.List{Items: document.Items(t.conditions()...)}), aside(foldedReach)),
		folded(document.Comment, "Settings and versions", one(document.List{Items: document.Items(t.settings()...)})),
		folded(document.Comment, "The assumed rates", t.assumptions()),
		sum,
		folded(document.Full, "The evidence for the cause of each outage", t.causeEvidence()),
		folded(document.Full, "What else the test shows",
			document.Paragraphs(document.Usual, slices.Concat(t.onStuckFences(), t.onLostReleases(), t.untested(false), []string{firstIncident(t.r)})...),
			one(t.grid("Longest outage", t.outages())),
			one(t.grid("Porcupine: is it linearizable?", t.verdicts())),
			t.eachWorker(),
		),
	)
}

func folded(from document.Depth, summary string, blocks ...[]document.Block) []document.Block {
	return one(document.Details{From: from, Summary: summary, IsFolded: true, Blocks: slices.Concat(blocks...)})
}

func aside(texts ...string) []document.Block { return document.Paragraphs(document.Aside, texts...) }

func one(b document.Block) []document.Block { return []document.Block{b} }

func decided(texts ...string) []document.Block { return document.Paragraphs(document.Key, texts...) }

func (t table) onExplore() (all []document.Block) {
	for _, l := range t.locks {
		if l.Explore != "" {
			all = append(all, document.Code{Label: "next", Text: l.Explore})
		}
	}
	if all == nil {
		return nil
	}
	return append(document.Paragraphs(document.Usual, "To search the code of the lock for bugs, use explore, which finds far more of them than this test."), all...)
}

// decision says what is wrong, what follows from the table, and what to do. The page shows each part in its own place.
type decision struct {
	failures, comebacks, warnings, accepted []document.Block
	onGroups, onExpiries, onData, onYear    string
	onLocks                                 []string
	// A terminal has no room for these.
	moreOnLock, moreOnYear string
}

// decision gives no advice after an unfinished test, or one that lacks more than some cells.
func (t table) decision() (d decision) {
	failures, accepted := problems(t.r)
	for _, words := range failures {
		d.failures = append(d.failures, document.Paragraph{Text: words, Tone: bad})
	}
	d.failures = slices.Concat(d.failures, t.whyStuck(), t.ends())
	d.comebacks = t.comebacks()
	switch {
	case t.r.NoAdvice != "":
		d.warnings = decided(t.r.NoAdvice)
	case t.r.Unfinished != "":
		d.warnings = decided("The test did not finish (" + t.r.Unfinished + "), so it gives no advice.")
	case t.isInconclusive():
		d.onExpiries, d.onLocks = t.onExpiries(), t.onLockAlone()
		d.warnings = decided(t.onWrongGuards(), t.onNoFailover(), "The test is inconclusive, so it gives no advice.")
	default:
		onGuards, limits := t.onGuards()
		d.onExpiries, d.onLocks = t.onExpiries(), t.onLockAlone()
		d.onData, d.moreOnLock = joined(onGuards, t.withoutGuard()), limits
		d.warnings = decided(t.onWrongGuards(), t.onNoFailover(), t.onUntested())
		d.onYear, d.moreOnYear = t.choice()
	}
	if len(d.blocks()) == 0 {
		d.warnings = decided("This test supports no conclusion.")
	}
	d.onGroups = t.onGroups()
	d.accepted = document.Paragraphs(document.Usual, accepted...)
	return d
}

// onGroups has the condition of each recovery time and downtime, if the user's servers differ from those of the test.
func (t table) onGroups() (words string) {
	for _, l := range t.locks {
		if l.Group != nil {
			words = joined(words, l.Name+": "+l.Group.Warning())
		}
	}
	return words
}

func (d decision) blocks() []document.Block {
	return slices.Concat(decided(d.onGroups), d.failures, d.comebacks, d.accepted, decided(d.onExpiries, joined(d.onLocks...), d.onData), d.warnings, decided(d.onYear), beyondScreen(decided(d.moreOnYear, d.moreOnLock)))
}

// Decision returns the first sentences of the decision, for a list of several results.
func Decision(r *tally.Result) string {
	const enough = 400
	words := ""
	for _, b := range tableOf(r).decision().blocks() {
		p, isProse := b.(document.Paragraph)
		if !isProse || strings.HasSuffix(p.Text, ":") || len(words) > enough {
			break
		}
		words = joined(words, p.Text)
	}
	return words
}

// settings has those of the workers, those of each lock, and the versions.
func (t table) settings() []string {
	s := t.r.Settings
	all := []string{fmt.Sprintf("Lease %s, work %s, rest %s, seed %d. A worker that finds the lock taken retries after about %s.",
		duration.Exact(s.TTL), workOf(s), duration.Exact(s.Rest), s.Seed, duration.Exact(s.Retry))}
	isNoted := func(sentence string) bool { return slices.Contains(notes(t.r), sentence) }
	for _, l := range t.locks {
		words := joined(slices.DeleteFunc(slices.Clone(l.Settings), isNoted)...)
		if rest, hasSeries := strings.CutPrefix(words, l.Series+" "); hasSeries {
			words = l.Name + " " + rest
		}
		if l.Machines > 1 {
			words = joined(words, fmt.Sprintf("%s needs %d machines.", l.Name, l.Machines))
		}
		all = append(all, words)
	}
	return append(all, versions.Of(t.withoutOtherClients(t.r.Machine), t.r.Started))
}

// withoutOtherClients omits the versions of our Go clients that no lock has used.
func (t table) withoutOtherClients(m results.Machine) results.Machine {
	usesGo := slices.ContainsFunc(t.locks, func(l *tally.Lock) bool { return l.Client == "go-redis" || strings.HasSuffix(l.Client, "redsync") })
	m.Modules = maps.Clone(m.Modules)
	maps.DeleteFunc(m.Modules, func(path, _ string) bool {
		return !usesGo && strings.Contains(path, "/red") || m.Services[cluster.KindPostgres] == "" && strings.Contains(path, "/pgx")
	})
	return m
}

func (t table) method() []string {
	return []string{
		"Each worker takes the lock, checks its lease, reads, works, checks its lease again, writes, and releases the lock. Each combination of a lock and a guard runs separately, and every run counts for the result.",
		t.mode().remarks().method,
		"Porcupine, a linearizability checker, checks mutual exclusion (one worker at a time has the lock), and whether the values that the workers saw are linearizable. " +
			"A second, independent check sorts the holds by time and looks for overlaps. If the two checks disagree, the run counts as an error.",
		"A wrong write is one that undid the write of another worker, or broke a rule of the workload.",
	}
}
