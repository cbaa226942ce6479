package plan

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

var usual = Times{TTL: time.Second, Work: 10 * time.Millisecond, Failover: 3 * time.Second}

func TestEachSeedHasEachKindWithoutOverlap(t *testing.T) {
	for _, times := range []Times{usual, {TTL: 10 * time.Second, Work: 4 * time.Second, Failover: 32 * time.Second}} {
		length := Needs(Kinds(), times)
		for seed := range int64(2000) {
			var kinds []*Kind
			var end time.Duration
			for _, f := range Draw(seed, Kinds(), times, 0).Round(length) {
				if f.At < end+times.TTL/2 || f.End() > length {
					t.Fatalf("seed %d: a %s lasts from %s to %s, and the fault before it until %s", seed, f.Kind.Noun, f.At, f.End(), end)
				}
				if f.Kind.OfHolder && f.Size <= times.TTL+times.Work || f.Kind == Crash && f.Size < times.Failover {
					t.Fatalf("seed %d: a %s of %s is too short", seed, f.Kind.Noun, f.Size)
				}
				kinds, end = append(kinds, f.Kind), f.End()
			}
			if slices.ContainsFunc(Kinds(), func(k *Kind) bool { return !slices.Contains(kinds, k) }) {
				t.Fatalf("seed %d has only %d faults, and lacks a kind", seed, len(kinds))
			}
		}
	}
}

// The command that repeats a hammer has only its seed, so a later release must draw the same.
func TestASeedKeepsItsPlan(t *testing.T) {
	var got []string
	for _, f := range Draw(1, Kinds()[:6], usual, 0).Round(12 * time.Second) {
		got = append(got, fmt.Sprintf("%s at %s, %s", f.Kind.Name, f.At, f.Size))
	}
	const want = "pause at 979ms, 2.002s; late-write at 3.961s, 2.1s; delay at 6.89s, 579ms"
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

func TestAHistoryTellsTheKind(t *testing.T) {
	for _, k := range Kinds() {
		for i, s := range (Fault{Kind: k, Size: time.Second}).Specs(usual) {
			if got, main := KindOf(s.Kind, s.How); got != k || main != (i == 0) {
				t.Errorf("%s of a %s counts as %+v, main: %t", s.Kind, k.Noun, got, main)
			}
		}
	}
}
