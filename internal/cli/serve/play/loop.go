// Package play simulates the choices of the playground. A Choice becomes a scenario file, and a
// Worker runs it.
//
// Simulations run in a child process, because a crash in virtual time ends the whole process. The
// child is reused for the next choice, has a timeout in real time, and ends with the server.
package play

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"io"

	"lockchaos/checker"
	"lockchaos/checker/timeline"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/history"
)

// Task is one simulation.
type Task struct {
	Scenario []byte `json:"scenario"` // the scenario file
	Guard    string `json:"guard"`
	Seed     int64  `json:"seed"`
}

// Answer is the result of a task.
type Answer struct {
	Verdict  *checker.Verdict   `json:"verdict,omitempty"`
	Timeline *timeline.Timeline `json:"timeline,omitempty"`
	// Hash is the hash of the history. The same task always has the same hash.
	Hash  string `json:"hash,omitempty"`
	Error string `json:"error,omitempty"`
}

// Loop runs the tasks of the input one by one and writes their answers. It returns after a write
// error. At the end of the input, it calls gone at once, even during a task, because nobody waits
// for the answer. bubble runs a function in virtual time.
func Loop(in io.Reader, out io.Writer, gone func(), bubble func(func())) error {
	tasks := make(chan Task)
	go func() {
		d := json.NewDecoder(in)
		for {
			var t Task
			if d.Decode(&t) != nil {
				gone()
				return
			}
			tasks <- t
		}
	}()
	e := json.NewEncoder(out)
	for {
		if err := e.Encode(Simulate(<-tasks, bubble)); err != nil {
			return err
		}
	}
}

// eventCapacity is the initial capacity for events. It is enough for most histories, so the list is
// rarely copied to grow.
const eventCapacity = 8 << 10

// Simulate runs one task in its own bubble of virtual time, and judges the result.
func Simulate(t Task, bubble func(func())) Answer {
	s, err := scenario.Parse(t.Scenario, File)
	if err != nil {
		return Answer{Error: err.Error()}
	}
	h, hash := &history.History{Events: make([]history.Event, 0, eventCapacity)}, sha256.New()
	r := runner.Run{Name: s.Name, World: scenario.Simulation, Scenario: s, Guard: t.Guard, Seed: t.Seed, Keep: h}
	err = r.DoIn(bubble, runner.Simulated, hash)
	a := Answer{Hash: hex.EncodeToString(hash.Sum(nil))}
	if err == nil {
		a.Verdict, a.Timeline, err = timeline.Examine(h)
	}
	if err != nil {
		a.Error = err.Error()
	}
	return a
}
