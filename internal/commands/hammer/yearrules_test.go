package hammer

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/commands/hammer/annual"
	"lockchaos/internal/commands/hammer/answer"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/testkit/testtier"
)

// This file checks the rules that a reviewer can check on the printed estimate.

// printedRow is a row of the table, as a reader sees it.
type printedRow struct {
	machines            int
	minutes, violations string
	fits                bool
}

const figure = `(below [\d.]+|[\d.]+ to [\d.]+|[\d.]+)`

var rowOfEstimate = regexp.MustCompile(`(?m)^  .*?  +(\d) +` + figure + ` ?(✓?)°? +` + figure + ` *$`)

func printedRows(t *testing.T, screen string, want int) (all []printedRow) {
	_, table, _ := strings.Cut(screen, "Annual estimate")
	for _, m := range rowOfEstimate.FindAllStringSubmatch(table, -1) {
		machines, _ := strconv.Atoi(m[1])
		all = append(all, printedRow{machines, m[2], m[4], m[3] != ""})
	}
	if len(all) != want {
		t.Fatalf("%d rows:\n%s", len(all), table)
	}
	return all
}

func endsOf(figure string) (low, high float64) {
	words := strings.Fields(figure)
	low, _ = strconv.ParseFloat(words[0], 64) // "below" is 0
	high, _ = strconv.ParseFloat(words[len(words)-1], 64)
	return low, high
}

func (r printedRow) dominates(other printedRow) bool {
	isNoWorse, isBetter := r.fits && r.machines <= other.machines, r.machines < other.machines
	for _, pair := range [][2]string{{r.minutes, other.minutes}, {r.violations, other.violations}} {
		_, high := endsOf(pair[0])
		otherLow, otherHigh := endsOf(pair[1])
		isNoWorse, isBetter = isNoWorse && high < otherHigh, isBetter || high < otherLow // rounding decides a tie
	}
	return isNoWorse && isBetter
}

// drawCosts changes the costs of each set-up, and draws other rates and another budget.
func drawCosts(y *annual.Year, rng *rand.Rand) {
	factor := func() float64 { return math.Exp(2 * rng.NormFloat64()) }
	for i := range y.Assumed {
		y.Assumed[i].Rate *= min(factor(), 5)
	}
	for _, col := range y.Columns {
		minutes, violations, more := min(factor(), 5), factor(), factor()
		for i, cost := range col.Costs {
			for _, curve := range [][]annual.Point{cost.Curve, cost.Least, cost.Most} {
				for n := range curve {
					curve[n].Seconds = minutes*curve[n].Seconds + 3*more
				}
			}
			col.Costs[i].TwoHolders = new(annual.Sum(*cost.TwoHolders, annual.Estimate{Mean: 0.01, Low: 0.005, High: 0.02}).Times(violations))
		}
	}
	y.Budget = time.Duration(20 * factor() * float64(time.Minute)).Round(time.Second)
}

// Promise: one quantity has one figure, no title is an estimate, and no recommended set-up is dominated.
func TestThePrintedEstimateKeepsItsRules(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	c := saved(t)
	measured, title := c.result.Year, answer.Review(loaded(t, example).result).Title
	chosen := map[string]bool{}
	for seed := range uint64(40) {
		y := reopened(t, measured)
		drawCosts(y, rand.New(rand.NewPCG(seed, 153)))
		c.result.Year = y
		if c.result.Decide() != nil {
			t.Fatal("no decision")
		}
		screen := written(t, c, "terminal", "")
		rows, review := printedRows(t, screen, len(y.Columns)), strings.Join(strings.Fields(screen), " ")
		for i, col := range y.Columns {
			for text, e := range map[string]annual.Estimate{rows[i].minutes: col.Without, rows[i].violations: *col.TwoHolders} {
				if low, high := endsOf(text); low > e.Low*(1+1e-6) || high < e.High*(1-1e-6) || e.High <= 0 {
					t.Errorf("seed %d, %s: %q stands for %+v", seed, col.Name, text, e)
				}
			}
		}
		if got := answer.Review(c.result).Title; got != title {
			t.Errorf("seed %d: the title is %q", seed, got)
		}
		i := slices.IndexFunc(y.Columns, func(col annual.Column) bool { return col.Name == y.Take })
		chosen[y.Take] = true
		if i < 0 {
			continue
		}
		if want := fmt.Sprintf("It has %s minutes of downtime and %s violation", rows[i].minutes, rows[i].violations); !strings.Contains(review, want) {
			t.Errorf("seed %d: the text lacks %q", seed, want)
		}
		for n, other := range rows {
			if isCandidate := y.Columns[n].Cure == nil || y.Helps(y.Columns[n]); isCandidate && other.dominates(rows[i]) {
				t.Errorf("seed %d: %s dominates %s: %+v", seed, y.Columns[n].Name, y.Take, rows)
			}
		}
	}
	if len(chosen) < 5 {
		t.Errorf("the draws lead only to %v", chosen)
	}
}

// Promise: violations are an expected count, so ten times the workers, keys and jobs have ten times as many.
func TestViolationsGrowWithTheLocksThatAreHeld(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	for seed := range uint64(3) {
		rng := rand.New(rand.NewPCG(seed, 153))
		keys, work, load := 5+rng.IntN(20), time.Duration(2+rng.IntN(5))*time.Second, 0.3+0.3*rng.Float64()
		with := func(times int) annual.Estimate {
			o := withYear(t, options(0, "", "single"), only("crashes=2/year", fmt.Sprintf("jobs=%g/s", load*float64(times*keys)/work.Seconds()))...)
			o.TTL, o.Work.Value, o.Workers.Value, o.Keys = given(time.Minute), work.String(), 2*times*keys, given(times*keys)
			return *yearAlone(t, o).Columns[0].TwoHolders
		}
		if few, many := with(1), with(10); few.Low <= 0 || many.High < 10*few.Low || many.Low > 10*few.High || many.Mean < 7*few.Mean {
			t.Errorf("%d keys have %+v, and ten times as many %+v", keys, few, many)
		}
	}
}

func TestEachSetUpHasItsFixesAndItsVerdicts(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := withYear(t, options(0, "pause", "sentinel", "redlock"), only("upgrades=4/year")...)
	o.Guards.Value = []string{"version"}
	c, _ := simulated(t, o, nil)
	y := c.result.Year
	plain, fixed := y.Find("Sentinel"), y.Find("Sentinel with a safe handover")
	if y.Find("Redlock (3)").Machines != 3 || fixed.TwoHolders == nil || fixed.TwoHolders.Mean >= plain.TwoHolders.Low {
		t.Fatalf("expected three servers, and fewer violations with the handover:\n%s", said(t, c))
	}
	if !slices.ContainsFunc(reopened(t, y).Find("Sentinel").Trials, func(x annual.Trial) bool { return x.Outcome == checker.Violated && x.Fault == "upgrades" }) {
		t.Error("no saved verdict has a violation")
	}
	expect(t, c, results.ExitExpected, "a safe handover for Sentinel", "chaos init planned-failover", "The table of faults has not tested Redlock (3).")
}

func TestALongDeathCostsOneRedisItsWholeLength(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := withYear(t, options(0, "", "single"), only("deaths=2/year", "jobs=1/day")...)
	o.TTL, o.Work.Value, o.Workers.Value = given(2*time.Hour), "20m", 3
	y := yearAlone(t, o)
	if err := y.Revise([]string{"deaths=24h"}, ""); err != nil || y.Columns[0].Without.Low < 2879 {
		t.Errorf("%+v, %v", y.Columns[0].Without, err)
	}
}

func TestAWideRangeSaysHowToNarrowIt(t *testing.T) {
	c := revised(t, func(y *annual.Year) {
		y.Columns, y.Budget = y.Columns[:2], 10*time.Minute
	})
	expectInEachFormat(t, c, "No set-up is sure to meet", "Sentinel may fit, but its range is wide, most of all for deaths: by the trials, one such fault costs")
}

func TestAResultWithoutAnEstimateNamesTheTestThatHasOne(t *testing.T) {
	c := loaded(t, example)
	c.result.Command = "chaos hammer --locks single,redlock"
	expectInEachFormat(t, c, "chaos hammer --locks single,redlock --budget 99.99%")
	if err := c.Revise([]string{"deaths=1h"}, "99.9%"); !errors.Is(err, ErrUnmeasured) || !strings.HasSuffix(err.Error(), "\nchaos hammer --locks single,redlock --assume 'deaths=1h' --budget 99.9%") {
		t.Error(err)
	}
	if err := c.Revise([]string{"death=1h"}, ""); err == nil || errors.Is(err, ErrUnmeasured) {
		t.Errorf("a wrong name: %v", err)
	}
}

func TestNoAnswerHidesJobsThatOutlastTheLease(t *testing.T) {
	testtier.In(t, testtier.Main)
	t.Parallel()
	o := options(0, "holder-crash", "single")
	o.Work.Value, o.Guards.Value = "0s-2s", []string{"version"}
	c, _ := simulated(t, o, nil)
	expectInEachFormat(t, c, "The lease is 1 s. About 50 % of your jobs outlast the lease.", "mutual exclusion held")
	if title := answer.Review(c.result).Title; !strings.HasSuffix(title, ", but 50 % of your jobs outlast the lease") {
		t.Error(title)
	}
}

func TestTheDefaultAnswerComparesTheSetUpsAndBlamesTheClient(t *testing.T) {
	expectInEachFormat(t, loaded(t, example), "One Redis survived a dead holder and a late lock command, but had two holders after",
		"Sentinel survived", "and had two holders after each other fault.", "failed after each other fault, because redsync waited",
		"Our redsync wrapper survived a dead server", "seen with one or five Redis", "with one Redis, our test counter survived every fault that ran")
}

func TestAUsersRedlockAlsoGetsThreeServers(t *testing.T) {
	for _, x := range []struct {
		locks    []string
		machines []int
	}{
		{[]string{"nodes=sentinel ./my-lock", "nodes=5 ./my-lock"}, []int{3, 5, 3}},
		{[]string{"single", "redlock:hardened"}, []int{1, 5, 3}},
		{[]string{"redlock", "redlock:nodes=3"}, []int{5, 3}},
		{[]string{"nodes=5 ./my-lock"}, []int{5}},
	} {
		o := withYear(t, options(0, "pause", x.locks...))
		o.World.Value = scenario.Local
		var machines []int
		names := map[string]bool{}
		for _, l := range planned(t, o).yearLocks() {
			machines, names[l.Name] = append(machines, l.lab.Lock.Machines), true
		}
		if !slices.Equal(machines, x.machines) || len(names) != len(machines) {
			t.Errorf("%q: %v with %v machines", x.locks, names, machines)
		}
	}
}
