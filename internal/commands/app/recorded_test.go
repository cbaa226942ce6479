package app

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"lockchaos/internal/commands/app/state"
	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/testkit/repo"
	"lockchaos/internal/testkit/testtier"
)

func roundsPath(name string) string {
	return filepath.Join("testdata", "rounds", strings.ReplaceAll(strings.TrimSuffix(name, " long"), " ", "_")+".json.gz")
}

// keepRounds saves rounds in testdata/rounds, for "make app-test RECORD=-record".
func keepRounds(t *testing.T, name string, rounds any) {
	if testtier.App.Setting("RECORD") == "" {
		return
	}
	text, err := json.Marshal(rounds)
	if err != nil {
		t.Fatal(err)
	}
	root := repo.Root
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	w.Write(bytes.ReplaceAll(text, []byte(root), []byte(".")))
	w.Close()
	if err := os.WriteFile(roundsPath(name), packed.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}

func recorded(t *testing.T, name string) []byte {
	t.Helper()
	return unpacked(t, roundsPath(name))
}

func unpacked(t *testing.T, path string) []byte {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatalf("%v: run make app-test RECORD=-record", err)
	}
	defer f.Close()
	r, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func decode[T any](t *testing.T, text []byte) (v T) {
	t.Helper()
	if err := json.Unmarshal(text, &v); err != nil {
		t.Fatal(err)
	}
	return v
}

func printed(c *Comparison) string {
	var out bytes.Buffer
	for _, s := range c.Stops {
		out.WriteString(s.String())
		show(&out, 0, s.differences(2*maxListed, shorten))
	}
	show(&out, 0, c.remarks())
	return strings.Join(strings.Fields(out.String()+c.Conclusion()), " ")
}

func TestRecordedJobs(t *testing.T) {
	for _, c := range twiceCases {
		got := compare(decode[*verdict.Case](t, recorded(t, c.job)))
		if text := printed(got); got.Verdict != c.want || !strings.Contains(text, c.says) {
			t.Errorf("%s: want %s and %q:\n%s", c.job, c.want, c.says, text)
		}
	}
}

func judgeAll(runs [][]sighting) *Report {
	r, without := &Report{}, map[string]Answer{}
	for _, seen := range runs {
		var o Outcome
		for _, s := range seen {
			a := judge(s)
			if s.Fault == NoLock {
				without[s.Lock] = a
			} else {
				a.useNoLockResult(without[s.Lock])
			}
			o.Answers = append(o.Answers, a)
		}
		r.Trials = append(r.Trials, o)
	}
	return r
}

func TestRecordedApplications(t *testing.T) {
	for _, c := range acceptanceCases {
		code, text := 0, ""
		if strings.Contains(c.args, "--twice") {
			got := compare(decode[*verdict.Case](t, recorded(t, c.name)))
			code, text = map[Verdict]int{Damage: 1, NoAnswer: 2}[got.Verdict], got.Conclusion()
		} else {
			runs := decode[[][]sighting](t, recorded(t, c.name))
			got := judgeAll(runs)
			if len(runs) == 0 { // the only locks are advisory locks
				got.Advisory = []Advisory{{}}
			}
			text = got.Conclusion()
			if got.Broken() {
				code = 1
			} else if !got.Answered() && !strings.Contains(c.args, "--require-answer=false") {
				code = 2
			}
		}
		if code != c.code || !strings.Contains(text, c.says) {
			t.Errorf("%s: exit code %d, want %d and %q: %s", c.name, code, c.code, c.says, text)
		}
	}
}

// hide removes one observation from a case, and describes it.
func hide(c *verdict.Case, r *rand.Rand) string {
	rounds := slices.Clone(c.Serial)
	for _, a := range c.Attempts {
		rounds = append(rounds, a.Rounds...)
	}
	round := rounds[len(c.Serial)+r.IntN(len(rounds)-len(c.Serial))]
	switch r.IntN(5) {
	case 0:
		round.Between = state.End{}
		return "the data at the stop"
	case 1:
		if len(round.Writes) > 0 {
			round.Writes[r.IntN(len(round.Writes))].Fate = verdict.Unknown
		}
		return "the fate of a write"
	case 2:
		for i := range round.Writes {
			round.Writes[i].Numbers = nil
		}
		return "the values of the writes"
	case 3:
		last := c.Attempts[len(c.Attempts)-1]
		last.Rounds = last.Rounds[:1]
		return "the repeat"
	}
	for _, round := range rounds { // each changed number gets noise that is new in each round
		noise := 7 + r.IntN(1000)
		for _, s := range []state.State{round.Between.State, round.End.State} {
			for name, table := range s {
				for _, row := range table.Rows {
					for column, text := range row.Values {
						n, err := strconv.Atoi(text)
						old := round.Start[name] != nil && slices.ContainsFunc(round.Start[name].Rows, func(o state.Row) bool { return o.Values[column] == text })
						if err == nil && !old && n < 1e6 {
							row.Values[column] = strconv.Itoa(n + noise)
						}
					}
				}
			}
		}
	}
	return "the changed numbers"
}

// If less is seen, damage may become no answer, but never no damage.
func TestHiding(t *testing.T) {
	testtier.In(t, testtier.CI)
	for _, c := range twiceCases {
		for seed := range uint64(40) {
			if c.want != Damage {
				break
			}
			r, rounds := rand.New(rand.NewPCG(seed, 0)), decode[*verdict.Case](t, recorded(t, c.job))
			var hidden []string
			for range 1 + r.IntN(3) {
				hidden = append(hidden, hide(rounds, r))
			}
			if got := compare(rounds); got.Verdict == NoDamage {
				t.Errorf("%s, seed %d, without %q:\n%s", c.job, seed, hidden, printed(got))
				break
			}
		}
	}
}

// countRuns lets each copy raise a counter before it does anything else. It counts in words, because a
// number could pass for a fencing token.
func countRuns(c *verdict.Case) {
	add := func(r *verdict.Round, between string) {
		set := func(s state.State, n string) {
			if s != nil {
				s["tally"] = &state.Table{Rows: []state.Row{{Key: "id=1", Values: map[string]string{"n": n}}}}
			}
		}
		set(r.Start, "none")
		set(r.Between.State, between)
		set(r.End.State, "two")
		for _, phase := range []verdict.Phase{verdict.First, verdict.Second} {
			at := slices.IndexFunc(r.Writes, func(w verdict.Write) bool { return w.Phase >= phase })
			if at < 0 {
				at = len(r.Writes)
			}
			r.Writes = slices.Insert(r.Writes, at, verdict.Write{Class: "count", Tables: []string{"tally"}, Phase: phase, Fate: verdict.Accepted})
		}
	}
	for _, r := range c.Serial {
		add(r, "one")
	}
	for _, a := range c.Attempts {
		for _, r := range a.Rounds {
			add(r, "two")
		}
		a.Rounds = append(a.Rounds, a.Rounds[0]) // each difference repeats
	}
}

// A counter of runs neither causes nor hides damage.
func TestCountingRuns(t *testing.T) {
	for _, c := range twiceCases {
		rounds := decode[*verdict.Case](t, recorded(t, c.job))
		countRuns(rounds)
		if got := compare(rounds); (got.Verdict == Damage) != (c.want == Damage) {
			t.Errorf("%s: %s without the counter, but with it:\n%s", c.job, c.want, printed(got))
		}
	}
}

// A late write whose effect was not seen is never taken for a refused one.
func TestHidingLateWrites(t *testing.T) {
	hidden := 0
	for _, c := range acceptanceCases {
		if strings.Contains(c.args, "--twice") {
			continue
		}
		for _, s := range slices.Concat(decode[[][]sighting](t, recorded(t, c.name))...) {
			for i := range s.Late {
				blind := s
				blind.Late = slices.Clone(s.Late)
				blind.Late[i].Fate = verdict.Unknown
				hidden++
				if got := judge(blind).Verdict; got == Fenced || got == Harmless {
					t.Errorf("%s, %s: %s without the effect of %s", c.name, s.Fault, got, s.Late[i].Text)
				}
			}
		}
	}
	if hidden == 0 {
		t.Error("no recorded run has a late write")
	}
}
