// Package replay repeats a saved run, and decides whether its bug is gone on another lock.
package replay

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"lockchaos/internal/cli/exit"
	"lockchaos/internal/cli/failure"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/runner"
	"lockchaos/internal/text/program"
)

// Replay is one call of chaos replay.
type Replay struct {
	Lock        string // replaces the saved lock, unless it is empty
	Yes         bool
	Out         io.Writer
	Source      string          // the saved run or the file
	File        *failure.Opened // nil unless the run comes from a failure file
	RanStranger bool            // the host of that file was started
	// PrepareControl gets the saved lock ready beside Lock. It is nil in the simulation.
	PrepareControl func() error

	known *results.KnownBug // of the saved run; may be nil
}

// Again runs a saved scenario with do, and says what has changed.
func (r *Replay) Again(ctx context.Context, saved *Saved, do func(runner.Run, io.Writer) error) error {
	r.nameKnownBug(saved.knownBug())
	if r.Lock != "" {
		return r.recheck(ctx, saved, do)
	}
	return saved.repeat(r.Out, do)
}

// Prepare gets the host of a replay ready, and changes into the folder that has its files. It sees the command
// that will really run. ranIn is the folder in which the saved host ran.
func (r *Replay) Prepare(ctx context.Context, command []string, ranIn string) error {
	if r.File != nil {
		if err := r.File.CheckValues(command, r.line()); err != nil {
			return err
		}
	}
	if hostcmd.NamesCommand(r.Lock, command) || failure.IsOurs(command) {
		return hostcmd.PrepareTyped(ctx, command)
	}
	return r.prepareSaved(ctx, command, ranIn, failure.Repeat)
}

// PrepareAsControl is like Prepare for the saved host, after that of --lock has run. Both may have the same command.
func (r *Replay) PrepareAsControl(ctx context.Context, command []string, ranIn string) error {
	if r.File == nil || failure.IsOurs(command) {
		return r.Prepare(ctx, command, ranIn)
	}
	if err := r.File.CheckValues(command, r.line()); err != nil {
		return err
	}
	use := failure.Control
	if hostcmd.NamesCommand(r.Lock, command) {
		use = failure.ControlOfItself
	}
	if err := r.prepareSaved(ctx, command, ranIn, use); err != nil {
		return err
	}
	if why := r.File.Doubts().Code; why != "" {
		return errors.New(why)
	}
	return nil
}

// Qualify takes the result of a replay of a failure file. It makes it inconclusive if other code may have run in place
// of the sender's, or if the outcome differs and a dependency may be the reason.
func (r *Replay) Qualify(result error) error {
	if !r.RanStranger || r.Lock != "" {
		return result
	}
	switch code, d := exit.Code(result), r.File.Doubts(); {
	case code <= results.ExitUnexpected && d.Code != "":
		return inconclusive(fmt.Errorf("the replay may not have run the sender's code: %s. %s", d.Code, r.File.HowToBeSure()))
	case code == results.ExitUnexpected && d.Dependencies != "":
		return inconclusive(fmt.Errorf("the outcome may differ because %s. %s", d.Dependencies, r.File.HowToBeSure()))
	}
	return result
}

// line returns this call for a shell.
func (r *Replay) line() string {
	line := program.Name() + " replay " + program.Quote(r.Source)
	if r.Lock != "" {
		line += " --lock " + program.Quote(r.Lock)
	}
	if r.Yes {
		line += " --yes"
	}
	return line
}

func (r *Replay) prepareSaved(ctx context.Context, command []string, ranIn string, use failure.Use) error {
	saved, err := filepath.Abs(r.Source) // the working folder changes
	if err != nil {
		return err
	}
	from := hostcmd.Origin{Saved: saved, Yes: r.Yes}
	switch {
	case r.File != nil:
		if ranIn, from.Files, err = r.File.Restore(ctx, use); err != nil {
			return err
		}
	case hostcmd.FitsHere(command) && failure.NamesFiles(command, "."), !failure.NamesFiles(command, ranIn):
		ranIn = "."
	}
	if err := os.Chdir(ranIn); err != nil {
		return err
	}
	if err := hostcmd.Find(command); err != nil && r.File == nil {
		return fmt.Errorf("%w. Name your adapter with --lock, or replay in a copy of its project", err)
	}
	if err := from.Admit(ctx, command); err != nil {
		return err
	}
	r.RanStranger = r.File != nil
	if r.RanStranger {
		r.File.SetEnvironment()
		if err := r.File.Redirect(ctx); err != nil {
			return err
		}
		if err := r.File.Build(ctx, r.Out); err != nil {
			return err
		}
	}
	return hostcmd.Find(command)
}
