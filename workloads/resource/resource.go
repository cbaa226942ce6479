// Package resource is the resource that the lock protects, on a Redis or a PostgreSQL server. A
// workload defines the code of an operation. This package executes it atomically with the check of
// the fencing token and with an entry in a ledger.
package resource

import (
	"context"
	"fmt"
	"time"

	"lockchaos/internal/history"
	"lockchaos/workloads/workload"
)

// Attempt is one operation of a host on the resource.
type Attempt struct {
	Op    int64 // unique in the run, and rising
	Job   int64 // the id of the job of a write; 0 means Op
	Host  string
	Grant int64
	Owner string // if the host tells none, a fence takes Host
	Token int64  // 0 if the grant has none
	// Asked is the argument of a write. Seen is the version that the host has read.
	Asked, Seen int64
	TTL         time.Duration // the TTL of the lock
}

// Entry is one entry of the ledger. The ledger lists all attempts that reached the resource, in the
// order in which they took effect.
type Entry struct {
	Op     int64      `json:"op"`
	Do     history.Do `json:"do"`
	Host   string     `json:"host"`
	Grant  int64      `json:"grant"`
	Token  int64      `json:"token"`
	OK     bool       `json:"ok"`
	Before int64      `json:"before"`
	Value  int64      `json:"value"`
}

// Resource is the resource that the lock protects, in one form of its workload.
type Resource interface {
	Read(ctx context.Context, a Attempt) workload.Answer
	Write(ctx context.Context, a Attempt) workload.Answer
	// Ledger and Final are called after the run, and do not use the hosts' links.
	Ledger(ctx context.Context) ([]Entry, error)
	Final(ctx context.Context) (int64, error)
}

// Answer returns the result of an operation that the server has answered. status is 1 if the operation passed, 2 if
// its job is stored already, and otherwise 0.
func Answer(form string, status, value, version int64) workload.Answer {
	switch status {
	case 1:
		return workload.Answer{Result: history.OK, Value: value, Version: version}
	case 2:
		return workload.Answer{Result: history.Refused, Duplicate: true, Value: value, Text: "the job is stored already"}
	}
	return workload.Answer{Result: history.Refused, Value: value, Text: "refused by the guard " + form}
}

// Find returns a form of a workload, or an error if the workload does not run on this server.
func Find(w workload.Workload, form string, s workload.Store, server string) (workload.Form, error) {
	f, ok := w.Form(form)
	switch {
	case !ok:
		return f, fmt.Errorf("resource: the workload %s has no guard %q", w.Name, form)
	case s.Value == "":
		return f, fmt.Errorf("resource: the workload %s does not run on %s", w.Name, server)
	}
	return f, nil
}
