package app

import (
	"context"
	"errors"
	"path/filepath"
	"runtime"
	"slices"

	"lockchaos/internal/cluster/local/process"
	"lockchaos/internal/commands/app/verdict"
	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/text/lazy"
)

// This file plays the rounds of the experiments LostReply and Kill.

// interrupted returns a round in which the first copy gets no reply at a step. A patient round gives a server more time
// for a retry in the background.
func (c *contest) interrupted(ctx context.Context, fault verdict.Experiment, at verdict.Step, patient bool) task {
	return func(lane *snapshot) (*round, error) {
		return c.play(ctx, lane, c.known, false, func(r *round, ctx context.Context) error { return r.interrupt(ctx, fault, at, patient) })
	}
}

func (r *round) interrupt(ctx context.Context, fault verdict.Experiment, at verdict.Step, patient bool) (err error) {
	r.gate.aim(at)
	r.gate.arm(nil)
	r.results[1] = &Result{}
	first, err := r.lab.start(r.commands[0])
	if err != nil {
		return err
	}
	defer first.stop()
	settle := func() error {
		if !patient || len(r.servers) == 0 {
			return nil
		}
		return concurrent.Sleep(ctx, r.patience)
	}
	if r.Stopped = r.reaches(ctx, first); r.Stopped && fault == verdict.Kill {
		if err := r.kill(first); err != nil {
			return err
		}
	}
	r.gate.open()
	if err := r.finish(ctx, 0, first); err != nil || !r.Stopped || r.Survived || r.results[0].stopped > 0 {
		return err
	}
	if r.Reran = fault == verdict.Kill; !r.Reran {
		if err := settle(); err != nil {
			return err
		}
		if r.Reran, err = r.failedHalfway(ctx); err != nil || !r.Reran {
			return err
		}
	}
	if err := r.prepareRerun(ctx); err != nil {
		return err
	}
	return errors.Join(r.runCopy(ctx, 1), settle())
}

// kill kills the job or its server, unless the connection belongs to a process that chaos has not started.
func (r *round) kill(first *child) error {
	worker := r.worker(0, first)
	r.mu.Lock()
	from := r.gate.breakAt.from
	r.mu.Unlock()
	group, _ := process.GroupOf(worker.Pid) // the job may have ended
	if r.Survived = runtime.GOOS == "linux" && worker.Exit() == "" && socketOwner(group, from.addr) == 0; r.Survived {
		r.unjudged = "chaos cannot kill the process that writes, because it is no child of the command, as in a container. Leave kill out of --faults."
		return nil
	}
	if err := errors.Join(worker.End(), first.stop()); err != nil { // a client may keep asking its dead server
		return err
	}
	return r.cleanUp(r.contest.known)
}

// failedHalfway reports whether the first copy has failed, and has left other data than that of one run or none.
func (r *round) failedHalfway(ctx context.Context) (bool, error) {
	c := r.contest
	if c.record.Succeeded(r.results[0].value(c.Serve != ""), c.names.ignored) {
		return false, nil
	}
	left, err := r.leftover(ctx, c.Check)
	return left == verdict.Partial, err
}

// leftover reads the data, and compares it with that of undisturbed runs.
func (r *round) leftover(ctx context.Context, check string) (verdict.Leftover, error) {
	end, err := r.outcome(ctx, check)
	if err != nil {
		return 0, err
	}
	r.judging.Lock()
	defer r.judging.Unlock()
	return verdict.Left(r.record, &verdict.Round{Start: r.Round.Start, End: end, Check: r.checkValue()}, r.contest.names.ignored), nil
}

// prepareRerun ends the sessions and the locks of the first copy, and replaces a killed server.
func (r *round) prepareRerun(ctx context.Context) error {
	wasKilled := len(r.servers) > 0 && r.servers[0].Exit() != ""
	if len(r.servers) == 0 || wasKilled && len(r.servers) == 1 { // a living server keeps its sessions
		soon, cancel := context.WithTimeout(ctx, r.patience)
		defer cancel()
		if process.Poll(soon, func() (bool, error) { return r.sessions.Load() == 0, nil }) != nil {
			r.unjudged = "A session of the job in PostgreSQL outlived the job, so it may have kept the next run from its work."
		}
	}
	if err := r.cleanUp(r.contest.known); err != nil {
		return err
	}
	r.gate.phase.Store(int64(verdict.Second))
	r.commands[1] = r.commands[0]
	if !wasKilled {
		return nil
	}
	before, err := r.leftover(ctx, "")
	if err := errors.Join(err, r.servers[0].stop()); err != nil {
		return err
	}
	r.command.Store(0)
	server, request, err := r.lab.serve(ctx, r.contest.Command, r.Serve)
	if err != nil {
		return err
	}
	r.servers[0], r.commands[1] = server, request
	after, err := r.leftover(ctx, "")
	if before != verdict.Untouched && after == verdict.Untouched {
		r.unjudged = "The server restores the starting state when it starts, which hides what a kill has left. Move that code to --setup."
	}
	return err
}

// failFlag matches the flags with which curl reports a server error in its exit code.
var failFlag = lazy.Compile(`^(?:-[a-zA-Z]*f[a-zA-Z]*|--fail.*)$`)

// hidesStatus reports whether the command is a request that exits with 0 after a server error.
func (t Twice) hidesStatus() bool {
	return t.Serve != "" && filepath.Base(t.Args[0]) == "curl" && !slices.ContainsFunc(t.Args, failFlag.MatchString)
}
