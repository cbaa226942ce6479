package plan

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

var usual = Times{TTL: time.Second, Work: 10 * time.Millisecond, Failover: 3 * time.Second}

// inStream returns the kinds that share a round.
func inStream() []*Kind { return slices.DeleteFunc(Kinds(), func(k *Kind) bool { return k.Alone }) }

func TestEachSeedHasEachKindWithoutOverlap(t *testing.T) {
	for _, times := range []Times{usual, {TTL: 10 * time.Second, Work: 4 * time.Second, Failover: 32 * time.Second}} {
		length := Needs(inStream(), times)
		for seed := range int64(2000) {
			var kinds []*Kind
			var end time.Duration
			for _, f := range Draw(seed, inStream(), times, 0).Round(length) {
				if f.At < end+times.TTL/2 || f.End(times) > length {
					t.Fatalf("seed %d: a %s lasts from %s to %s, and the fault before it until %s", seed, f.Kind.Noun, f.At, f.End(times), end)
				}
				if f.Kind.OfHolder && f.Kind.Repaired && f.Size <= times.TTL+times.Work || f.Kind == Crash && f.Size < times.Failover {
					t.Fatalf("seed %d: a %s of %s is too short", seed, f.Kind.Noun, f.Size)
				}
				if !f.Kind.OfHolder && (f.Moment <= 0 || f.Moment > times.Hold()-times.TTL/2) {
					t.Fatalf("seed %d: a %s strikes %s into a hold of %s", seed, f.Kind.Noun, f.Moment, times.Hold())
				}
				kinds, end = append(kinds, f.Kind), f.End(times)
			}
			if slices.ContainsFunc(inStream(), func(k *Kind) bool { return !slices.Contains(kinds, k) }) {
				t.Fatalf("seed %d has only %d faults, and lacks a kind", seed, len(kinds))
			}
		}
	}
}

// The command that repeats a hammer has only its seed, so a later release must draw the same, or raise tally.Method.
func TestASeedKeepsItsPlan(t *testing.T) {
	var got []string
	for _, f := range Draw(1, inStream(), usual, 0).Round(12 * time.Second) {
		got = append(got, fmt.Sprintf("%s at %s, %s", f.Kind.Name, f.At, f.Size))
	}
	const want = "pause at 579ms, 2.005s; partition at 3.406s, 3s"
	if strings.Join(got, "; ") != want {
		t.Errorf("the plan is %s", strings.Join(got, "; "))
	}
}

func TestRareFaultsKeepTheirDistanceAcrossRounds(t *testing.T) {
	const round, every = 30 * time.Second, 70 * time.Second
	var starts []time.Duration
	s := Draw(1, []*Kind{ClockJump}, usual, every)
	for i := range time.Duration(5) {
		for _, f := range s.Round(round) {
			starts = append(starts, i*round+f.At)
		}
	}
	if len(starts) != 3 || starts[1]-starts[0] != every || starts[2]-starts[1] != every {
		t.Errorf("the faults start at %v", starts)
	}
}

func TestALengthHasExactlyItsFaults(t *testing.T) {
	for seed := range int64(2000) {
		length := Draw(seed, inStream(), usual, 0).Length(2 * len(inStream()))
		got := map[*Kind]int{}
		for _, f := range Draw(seed, inStream(), usual, 0).Round(length) {
			got[f.Kind]++
		}
		if slices.ContainsFunc(inStream(), func(k *Kind) bool { return got[k] != 2 }) {
			t.Fatalf("seed %d: a round of %s does not have each kind twice", seed, length)
		}
	}
}

func TestEachPartNamesItsRowAndTry(t *testing.T) {
	for _, k := range Kinds() {
		specs := Fault{Kind: k, Size: time.Second}.Specs(7, usual, Target{HasMinority: true, HasReplicas: true, OneAddress: k.Moves})
		if len(specs) == 0 || slices.ContainsFunc(specs, func(s spec) bool { return s.Row != k.Name || s.Try != 7 }) {
			t.Errorf("%s: %+v", k.Name, specs)
		}
	}
}
