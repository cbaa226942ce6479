package cli

import (
	"context"

	"github.com/spf13/cobra"

	"lockchaos/internal/cli/appcall"
	"lockchaos/internal/cli/call"
	"lockchaos/internal/cli/hostcmd"
	"lockchaos/internal/cli/suiterun"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/engine/scenario"
	"lockchaos/internal/sys/gate"
)

// admitParts admits the hosts of all parts of a night, because a part cannot ask. A part refuses each host that
// this function has missed, and reports a wrong call itself.
func admitParts(ctx context.Context, parts []suiterun.Part) error {
	for _, p := range parts {
		if err := admitCall(ctx, p.From, p.Kind, p.Call); err != nil {
			return err
		}
	}
	return gate.HandOn()
}

func admitCall(ctx context.Context, o hostcmd.Origin, kind results.Kind, args []string) error {
	if kind == results.KindApp {
		return o.Admit(ctx, appcall.Command(args))
	}
	if !o.TypedServers {
		if err := o.Admit(ctx, call.Remote(args)); err != nil {
			return err
		}
	}
	if kind == results.KindRun {
		what, world := scenariosOfCall(args[1:])
		return o.AdmitScenarios(ctx, what.withCanary(), world)
	}
	for _, command := range hostsOfCall(kind, args[1:]) {
		if err := o.Admit(ctx, command); err != nil {
			return err
		}
	}
	return nil
}

// scenariosOfCall returns the scenarios that chaos run selects as a part of a night.
func scenariosOfCall(args []string) (what *selection, world string) {
	f := new(runFlags)
	cmd := f.command()
	if parseFlags(cmd, args) != nil || f.read(cmd, cmd.Flags().Args()) != nil {
		return &selection{}, ""
	}
	f.into = f.results
	last, _ := f.lastResult() // a part has no error here
	what, err := f.find(cmd.Flags().Args(), last)
	if err != nil {
		return &selection{}, ""
	}
	return what, f.World.Value
}

// hostsOfCall returns the commands of the hosts in a call of explore, versus or hammer.
func hostsOfCall(kind results.Kind, args []string) (commands [][]string) {
	if kind == results.KindExplore {
		var f exploreFlags
		_ = parseFlags(f.command(), args)
		l, _ := scenario.ParseLock(f.experiment.Lock.Value)
		return [][]string{l.Command}
	}
	collect := func(command []string) error {
		commands = append(commands, command)
		return nil
	}
	if f := new(hammerFlags); kind == results.KindHammer && parseFlags(f.command(), args) == nil {
		_, _ = f.plan(collect)
	}
	if f := new(versusFlags); kind != results.KindHammer && parseFlags(f.command(), args) == nil {
		_, _ = f.plan(collect)
	}
	return commands
}

func parseFlags(cmd *cobra.Command, args []string) error {
	if err := cmd.ParseFlags(args); err != nil {
		return err
	}
	return rejectEmpty(cmd.Flags())
}
