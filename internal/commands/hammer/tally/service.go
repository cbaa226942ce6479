package tally

import (
	"cmp"
	"fmt"
	"time"

	"lockchaos/checker/trial"
	"lockchaos/internal/engine/deployment"
	"lockchaos/internal/text/lists"
)

// This file sums up the times in which single workers had no service.

// NeverBack names the incident of a worker that never came back.
const NeverBack = "never-came-back"

// Patience is how long a run waits for a worker after a failover. Redisson needs up to two of its pings, which come every 30 s.
const Patience = 70 * time.Second

// Service says how long the workers had no service after the failovers of one kind.
type Service struct {
	// Workers counts each worker once for each failover. Least and Most are the times of those that came back.
	Workers int           `json:"workers"`
	Never   int           `json:"never,omitempty"`
	Least   time.Duration `json:"least"`
	Most    time.Duration `json:"most"`
	// Each has all workers of one failover: the first after which one never came back, or else the first. Run is its folder.
	Each []trial.Absence `json:"each"`
	Run  string          `json:"run"`
}

// Stranded returns the workers of Each that never came back.
func (s *Service) Stranded() []trial.Absence {
	return lists.Where(s.Each, func(a trial.Absence) bool { return a.Never })
}

// with returns the sum of both. Either may be nil.
func (s *Service) with(other *Service) *Service {
	if s == nil || other == nil {
		return cmp.Or(s, other)
	}
	sum := *s
	if s.Never == 0 && other.Never > 0 {
		sum.Each, sum.Run = other.Each, other.Run
	}
	switch {
	case s.Never == s.Workers:
		sum.Least = other.Least
	case other.Never < other.Workers:
		sum.Least = min(s.Least, other.Least)
	}
	sum.Most = max(s.Most, other.Most)
	sum.Workers += other.Workers
	sum.Never += other.Never
	return &sum
}

// countService adds up the absences of the workers since the failover of their run.
func (c *counter) countService() {
	if s := c.progress.Stranded; s != nil {
		words := fmt.Sprintf("%d of %d workers never recovered. The run waited %.0f s for %s. %s", s.Workers, s.All, s.First.Length.Seconds(), s.First.Worker, s.First.Error)
		if s.OnOldPrimary {
			words = "the workers stayed on the old primary, so a new process would be a second holder"
		}
		c.counts.Stranded = &Stranding{Problem{words, c.Dir}, s.Workers, s.First.From, s.First.From + s.First.Length}
	}
	var sum *Service
	for _, a := range c.progress.Away {
		one := &Service{Workers: 1, Least: a.Length, Most: a.Length}
		if a.Never {
			one = &Service{Workers: 1, Never: 1}
		}
		sum = sum.with(one)
	}
	if sum != nil {
		sum.Each, sum.Run = c.progress.Away, c.Dir
		c.counts.Service = map[string]*Service{c.Verdict.Trials[0].Label: sum} // such a failover has the run to itself
	}
}

// Stranding is a run in which workers never recovered.
type Stranding struct {
	Problem
	Workers int           `json:"workers"`
	From    time.Duration `json:"from"`
	To      time.Duration `json:"to"`
}

// Remedy is the setting of a client against a kind of failover, and what a run with it has shown.
type Remedy struct {
	deployment.Advice
	// Lock has the same setting as a text of --locks.
	Lock string `json:"lock,omitempty"`
	// NotRun is set if no run could have the setting. Earlier releases set Guessed if the lock might use another client.
	NotRun  bool `json:"not_run,omitempty"`
	Guessed bool `json:"guessed,omitempty"`
	// With is nil if the run has proved nothing. Untested is set unless the version of the client is the reason.
	Untested bool     `json:"untested,omitempty"`
	With     *Service `json:"with,omitempty"`
}

// longAbsence is the time without service above which a setting is worth a try.
const longAbsence = 10 * time.Second

// NeedsRemedy reports whether a worker stayed away for long. s may be nil.
func (s *Service) NeedsRemedy() bool { return s != nil && (s.Never > 0 || s.Most > longAbsence) }

// Works reports whether the run with the setting was clearly better than those without it.
func (m *Remedy) Works(without *Service) bool {
	return m.With != nil && m.With.Never == 0 && (without.Never > 0 || m.With.Most < without.Most*2/3)
}
