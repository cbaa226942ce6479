package table

import (
	"strings"
	"testing"

	"lockchaos/cluster/sim/vtime"
	"lockchaos/internal/testtier"
	"lockchaos/report"
	"lockchaos/scenario"
)

// The plain columns up to 35e96a05, as docs/choose.md spells them.
const (
	earlierServers  = ":appendonly=yes:maxmemory=1gb:maxmemory-policy=allkeys-lru"
	earlierSingle   = "single" + earlierServers
	earlierSentinel = "sentinel" + earlierServers + ":down_after=1s"
	earlierRedlock  = "redlock" + earlierServers + ":tries=1:fail_fast=true:context_timeout=true"
)

// The expected cells are those of 35e96a05 with a YES.
func TestEarlierPlainColumnsCanBeSpelled(t *testing.T) {
	testtier.Rest(t, testtier.Slow)
	const holder = "paused suspended late-write"
	vtime.Tune()
	for text, want := range map[string]string{
		earlierSingle:   "restarts-empty loses-power evicts flushed clock-jump " + holder,
		earlierSentinel: "dies-unreplicated planned-failover restarts restarts-empty loses-power evicts flushed hangs slow(overload) clock-jump split " + holder + " minority-restart minority-clock",
		earlierRedlock:  "restarts-empty(race) loses-power(race) evicts(race) flushed(race) clock-jump(race) " + holder + " minority-restart minority-clock",
	} {
		table, err := New(Defaults(), scenario.Simulation, []string{text})
		if err != nil {
			t.Fatal(err)
		}
		var broken []string
		for c := range table.cells() {
			found, err := table.search(func(f func()) { vtime.Bubble(t, f) }, c.row, c.lock)
			if err != nil || found.Answer == Unclear {
				t.Fatalf("%s, %s: %s, %v", text, c.row.ID, found.Answer, err)
			}
			switch only := table.worst(c.row, c.lock, &way{picks: found.Picks}).condition; {
			case !found.Answer.failed():
			case only != nil:
				broken = append(broken, c.row.ID+"("+only.Short+")")
			default:
				broken = append(broken, c.row.ID)
			}
		}
		if got := strings.Join(broken, " "); got != want {
			t.Errorf("%s:\n     got %s\nexpected %s", text, got, want)
		}
	}
}

// asEarlier gives a table the plain columns that 35e96a05 saved.
func asEarlier(t *testing.T, table *Table) *Table {
	t.Helper()
	table.Settings.Persistence = "everysec"
	for _, l := range table.Locks {
		if l.Stock {
			l.Stock, l.Times, l.Setup.Persistence, l.Setup.NoEviction = false, nil, "everysec", false
			delete(l.Options, "tries")
		}
	}
	return reloaded(t, table)
}

func TestStockCellIsNotNewlyBroken(t *testing.T) {
	made := func(text string, fails bool) *Table {
		return filled(planned(t, Defaults(), scenario.Simulation, "restarts", text), func(*Cell) bool { return fails })
	}
	for name, c := range map[string]struct {
		a, b *Table
		code int
	}{
		"a plain column that became stock": {asEarlier(t, made("single", false)), made("single", true), 0},
		"two stock columns":                {reloaded(t, made("single", false)), made("single", true), 1},
		"a hardened column is unchanged":   {asEarlier(t, made("single:hardened", false)), made("single:hardened", true), 1},
	} {
		if x := report.CompareChecks(c.a.Describe(), reloaded(t, c.b).Describe()); x.ExitCode() != c.code {
			t.Errorf("%s: exit code %d: %s", name, x.ExitCode(), x.Headline())
		}
	}
}

func TestWordsFitThePlainColumns(t *testing.T) {
	made := func() *Table {
		return filled(planned(t, Defaults(), scenario.Simulation, "dies evicts paused", "single", "single:hardened", "redlock"), isPaused)
	}
	for _, c := range []struct {
		table       *Table
		says, lacks []string
	}{
		{
			reloaded(t, made()),
			[]string{"no limit prevented no limit", "no limit: Redis evicts nothing", "single and redlock ran stock", "single is stock, except"},
			[]string{"no safeguard", "persistence", "allkeys-lru", "to change"},
		},
		{
			asEarlier(t, made()),
			[]string{"No column is stock", "single differs from the defaults: appendonly yes, maxmemory-policy allkeys-lru", "plain: not hardened"},
			[]string{"no safeguard", "is stock,", "plain: the defaults"},
		},
	} {
		text := strings.Join(strings.Fields(terminal(t, c.table)+verbose(t, c.table)), " ")
		for _, words := range c.says {
			if !strings.Contains(text, words) {
				t.Errorf("expected %q in %s", words, text)
			}
		}
		for _, words := range c.lacks {
			if strings.Contains(text, words) {
				t.Errorf("expected no %q in %s", words, text)
			}
		}
	}
}

func TestDownAfterIsNeverZero(t *testing.T) {
	s := Defaults()
	s.DownAfter = 0
	if _, err := New(s, scenario.Simulation, []string{"sentinel"}); err == nil {
		t.Error("a down-after of 0s was accepted")
	}
}
