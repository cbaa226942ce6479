package simulated

import (
	"context"
	"encoding/json"
	"errors"
	"io"

	"lockchaos/internal/commands/explore/search"
	"lockchaos/internal/commands/explore/stepping"
	"lockchaos/internal/sys/worker"
)

// Workers is an search.Runner whose schedules run in child processes.
type Workers struct {
	all  []*worker.Process
	free chan *worker.Process
}

type answer struct {
	Outcome *search.Outcome `json:"outcome,omitempty"`
	Error   string          `json:"error,omitempty"`
}

// StartWorkers starts n copies of this program with args, which must make it call Serve.
func StartWorkers(ctx context.Context, s stepping.Subject, n int, args ...string) (*Workers, error) {
	w := &Workers{free: make(chan *worker.Process, n)}
	for range n {
		p, err := worker.Start(ctx, args)
		if err == nil {
			w.all = append(w.all, p)
			err = p.Ask(s, new(answer))
		}
		if err != nil {
			w.Close()
			return nil, err
		}
		w.free <- p
	}
	return w, nil
}

// Run runs a schedule in the next free worker.
func (w *Workers) Run(_ context.Context, job search.Job) (*search.Outcome, error) {
	p := <-w.free
	defer func() { w.free <- p }()
	var a answer
	err := p.Ask(job, &a)
	if a.Error != "" {
		err = errors.New(a.Error)
	}
	return a.Outcome, err
}

// Close ends the workers.
func (w *Workers) Close() {
	for _, p := range w.all {
		p.Close()
	}
}

// Serve is the loop of a worker. It reads a subject, and then jobs, until its input fails.
func Serve(bubble func(func()), in io.Reader, out io.Writer) error {
	questions, answers, r := json.NewDecoder(in), json.NewEncoder(out), Runner{Bubble: bubble}
	if err := questions.Decode(&r.Subject); err != nil {
		return err
	}
	for a := (answer{}); ; {
		var job search.Job
		if err := errors.Join(answers.Encode(a), questions.Decode(&job)); err != nil {
			return err
		}
		o, err := r.Run(context.Background(), job)
		a = answer{Outcome: o}
		if err != nil {
			a.Error = err.Error()
		}
	}
}
