package faults

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lockchaos/internal/cluster"
	"lockchaos/internal/history"
)

// `db-lost-reply` lets the database commit the next write, and then resets the connection before the reply arrives.
// `hosts` limits it to the writes of these workers. In a scenario with a fault of the database, a worker repeats each
// job whose outcome it does not know, as a queue would. These faults need the workload `counter`.
//
//	faults:
//	  - {fault: db-lost-reply, from: after w1 read 2}
//
// Proof: `chaos` has held back the reply.
var dbLostReply = databaseKind(Kind{
	Name: "db-lost-reply", Noun: "a lost reply of the database", About: "commits a write, and breaks the connection before the reply",
}, func(Controls, Spec) databaseOutage { return databaseOutage{} })

// `db-restart` kills the database between the commit of the next write and its reply, and restarts it with its disk.
// It needs `resource: postgres`.
//
//	faults:
//	  - {fault: db-restart, from: after w1 read 2}
//
// Proof: as for [`db-lost-reply`](#db-lost-reply) and [`crash-node`](#crash-node).
var dbRestart = databaseKind(Kind{
	Name: "db-restart", Noun: "a restart of the database", About: "kills the database after a commit, and restarts it with its disk",
	Effects: []string{history.EndsResource}, Real: true, Changes: "process", holds: restartChanges,
}, func(c Controls, _ Spec) databaseOutage {
	return databaseOutage{strike: []action{c.CrashNode}, repair: []action{c.StartNode}}
})

// `db-failover` stops the replication to a streaming replica, and lets the database acknowledge two more writes. It
// then kills the database as `db-restart` does, and gives its address to the promoted replica. With `synchronous`,
// the database acknowledges no write that the replica lacks, so the replication stops just before the kill. The fault
// needs `resource: postgres` and `--on local`, and a scenario can have it only once.
//
//	faults:
//	  - {fault: db-failover, synchronous: true, from: after w1 read 2}
//
// Proof: as for `db-restart`, and the database no longer lists its replica. With `synchronous`, a further commit waits.
var dbFailover = databaseKind(Kind{
	Name: DatabaseFailover, Noun: "a failover of the database", About: "replaces the database with a replica that lacks the last commits, unless it is synchronous",
	Effects: []string{history.EndsResource, history.ReplacesResource}, Real: true, Changes: "role", holds: restartChanges, Keys: []string{"synchronous"},
}, func(c Controls, s Spec) databaseOutage {
	standby, hasStandby := c.(cluster.StandbyControl)
	switch {
	case !hasStandby:
		return databaseOutage{prepare: []action{func(context.Context, string) (string, error) { return "", errors.New("it has no replica") }}}
	case s.Synchronous:
		return databaseOutage{strike: []action{standby.CutStandby, c.CrashNode}, repair: []action{standby.PromoteStandby}}
	}
	return databaseOutage{prepare: []action{standby.CutStandby}, spared: 2, strike: []action{c.CrashNode}, repair: []action{standby.PromoteStandby}}
})

// DatabaseFailover is the name of the fault that needs a replica of the resource.
const DatabaseFailover = "db-failover"

// HitsDatabase reports whether the fault hits a write to the resource.
func (s Spec) HitsDatabase() bool {
	kind, _ := Find(s.Kind)
	return kind.Database
}

// databaseOutage is what a fault does to the server besides losing a reply.
type databaseOutage struct {
	prepare []action // at the start
	spared  int      // the number of writes that get their reply before the strike
	strike  []action // between the commit of a write and its reply
	repair  []action
}

func databaseKind(k Kind, outage func(Controls, Spec) databaseOutage) Kind {
	k.Database, k.Hosts, k.NoHostsByDefault = true, true, true
	k.Effects = append(k.Effects, history.LosesReply)
	k.make = func(c Controls, s Spec, id string) Fault {
		return &databaseFault{databaseOutage: outage(c, s), reply: newReplyTrap(c, id), hosts: s.Hosts}
	}
	return k
}

// databaseFault hits a job at its worst moment: the worker cannot know that its write has taken effect.
type databaseFault struct {
	databaseOutage
	reply *replyTrap
	hosts []string

	proofs    []string
	hasStruck bool
}

// Targets implements Targeter.
func (f *databaseFault) Targets() []string { return []string{cluster.Resource} }

func (f *databaseFault) Start(ctx context.Context) (string, error) {
	f.reply.spared = f.spared
	return "", f.do(ctx, f.prepare)
}

// do adds the proofs of the actions to those of the fault.
func (f *databaseFault) do(ctx context.Context, actions []action) error {
	for _, act := range actions {
		proof, err := act(ctx, cluster.Resource)
		if err != nil {
			return fmt.Errorf("the database: %w", err)
		}
		f.proofs = append(f.proofs, proof)
	}
	return nil
}

func (f *databaseFault) meets(worker string) bool {
	return len(f.hosts) == 0 || slices.Contains(f.hosts, worker)
}

// Prove strikes, if a reply is held back.
func (f *databaseFault) Prove(ctx context.Context) (string, error) {
	worker := f.reply.close()
	if worker == "" {
		return "", errors.Join(fmt.Errorf("%w: the database answered no write", errIdle), f.reply.release(ctx))
	}
	f.proofs = append(f.proofs, fmt.Sprintf("the reply to a write of %s was lost", worker))
	err := f.do(ctx, f.strike)
	f.hasStruck = err == nil
	return f.takeProofs(), errors.Join(err, f.reply.release(ctx))
}

func (f *databaseFault) Heal(ctx context.Context) (string, error) {
	if !f.hasStruck || f.repair == nil {
		return "new connections work", nil
	}
	f.hasStruck = false
	err := f.do(ctx, f.repair)
	return f.takeProofs(), err
}

func (f *databaseFault) takeProofs() string {
	defer func() { f.proofs = nil }()
	return strings.Join(f.proofs, "; ")
}
