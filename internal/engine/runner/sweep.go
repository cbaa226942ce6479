package runner

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"

	"lockchaos/checker"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
	"lockchaos/internal/history/spare"
	"lockchaos/internal/sys/standstill"
)

// Seed is the result of one seed in a sweep through the simulation.
type Seed struct {
	Scenario string `json:"scenario"`
	System   string `json:"system"`
	Guard    string `json:"guard"`
	Seed     int64  `json:"seed"`
	// Repeat is the command that runs this seed again.
	Repeat string `json:"repeat"`
	// Hash is the hash of the whole history. The same seed must give the same hash.
	Hash     string          `json:"hash"`
	Outcome  checker.Outcome `json:"outcome"`
	Findings []SeedFinding   `json:"findings,omitempty"`
	Reasons  []string        `json:"reasons,omitempty"`
	Grants   int             `json:"grants"`
	// Refused is the number of operations of superseded grants that the guard refused.
	Refused int `json:"refused,omitempty"`
	Faults  int `json:"faults"`
	// Simulated is how long the run took in virtual time, in seconds.
	Simulated float64 `json:"simulated"`
	Error     string  `json:"error,omitempty"`
	// Unstable is the hash of a second run of the same seed, if it differs.
	Unstable string `json:"unstable,omitempty"`
}

// SeedFinding is one kind of finding of a seed, with its first instance in words.
type SeedFinding struct {
	Kind      string `json:"kind"` // the kind with its cause: double-grant/state-loss
	Contained bool   `json:"contained,omitempty"`
	Count     int    `json:"count"`
	Words     string `json:"words"`
	// Library is set if an instance is a fault of the library. It is not saved.
	Library bool `json:"-"`

	at time.Duration // the time of the first instance
}

// RunSeed runs one seed of a scenario with one guard in its own bubble, and saves nothing. If the
// result is not safe or has findings, it runs the seed again and compares the hashes.
func RunSeed(bubble func(func()), w World, s *scenario.Scenario, guard string, seed int64) Seed {
	out := runSeed(bubble, w, s, guard, seed, nil)
	if standstill.In(out.Error) {
		return out
	}
	if out.Outcome != checker.Safe || len(out.Findings) > 0 {
		drawn, err := s.Drawn(seed)
		if err != nil { // the first run had the same error
			return out
		}
		r := Run{Name: s.Name, World: scenario.Simulation, Scenario: drawn, Guard: guard, Seed: seed}
		if again, _ := r.hash(bubble, w); again != out.Hash {
			out.Unstable = again
		}
	}
	return out
}

// Thin returns the run with the faster client of the simulation, see cluster.Spec.
func (r Run) Thin() Run {
	r.thin = true
	return r
}

// hash does the run in a bubble with the thin client, and returns the hash of its history.
func (r Run) hash(bubble func(func()), w World) (string, error) {
	hash := sha256.New()
	err := r.Thin().DoIn(bubble, w, hash)
	return hex.EncodeToString(hash.Sum(nil)), err
}

// runSeed lends the history to read, unless that is nil.
func runSeed(bubble func(func()), w World, s *scenario.Scenario, guard string, seed int64, read func(*history.History, *scenario.Scenario)) Seed {
	out := Seed{Scenario: s.Name, System: s.Lock.System, Guard: guard, Seed: seed,
		Repeat: repeat(s, scenario.Simulation, guard, seed)}
	drawn, err := s.Drawn(seed)
	if err != nil {
		out.Error = err.Error()
		return out
	}
	h := spare.History()
	defer spare.Return(h) // after a standstill, the process ends
	r := Run{Name: s.Name, World: scenario.Simulation, Scenario: drawn, Guard: guard, Seed: seed, Keep: h}
	out.Hash, err = r.hash(bubble, w)
	out.Faults = len(drawn.Faults)
	if n := len(h.Events); n > 0 {
		out.Simulated = h.Events[n-1].T.Seconds()
	}
	var v *checker.Verdict
	if err == nil {
		v, err = checker.Judge(h)
	}
	if err != nil {
		out.Error = err.Error()
		return out
	}
	out.Outcome, out.Reasons, out.Grants, out.Refused = v.Outcome, v.Reasons, v.Counts.Grants, v.Counts.Stale
	out.Findings = seedFindings(v)
	if read != nil {
		read(h, drawn)
	}
	return out
}

func seedFindings(v *checker.Verdict) []SeedFinding {
	var all []SeedFinding
	index := map[string]int{}
	for _, f := range v.Findings {
		if f.ID == checker.NoConclusion {
			continue
		}
		kind := f.Kind()
		i, ok := index[kind]
		if !ok {
			i = len(all)
			index[kind] = i
			all = append(all, SeedFinding{Kind: kind, Contained: f.Contained, Words: f.Words, at: f.At})
		}
		all[i].Count++
		all[i].Library = all[i].Library || f.LibraryFault()
		all[i].Contained = all[i].Contained && f.Contained
	}
	return all
}

// String names a seed for a reader.
func (s Seed) String() string { return fmt.Sprintf("%s guard %s seed %d", s.Scenario, s.Guard, s.Seed) }
