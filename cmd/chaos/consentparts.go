package main

import (
	"context"
	"slices"
	"strings"

	"lockchaos/cluster"
	"lockchaos/internal/gate"
	"lockchaos/results"
	"lockchaos/scenario"
)

// admitParts admits the hosts of all parts of a night, because a part cannot ask. A part refuses each host that
// this function has missed, and reports a wrong call itself.
func admitParts(ctx context.Context, parts []part) error {
	for _, p := range parts {
		if err := p.from.admitCall(ctx, p.Kind, p.Call); err != nil {
			return err
		}
	}
	return gate.HandOn()
}

func (o origin) admitCall(ctx context.Context, kind results.Kind, call []string) error {
	if !o.typedServers {
		if err := o.admit(ctx, remoteCall(call)); err != nil {
			return err
		}
	}
	if kind == results.KindRun {
		what, world := scenariosOfCall(call[1:])
		return o.admitScenarios(ctx, what, world)
	}
	for _, command := range hostsOfCall(kind, call[1:]) {
		if err := o.admit(ctx, command); err != nil {
			return err
		}
	}
	return nil
}

// remoteCall returns a call of this program as a command if it names other machines, and otherwise nil. Such a
// call needs consent, because it sends the user's token to them.
func remoteCall(call []string) []string {
	if !slices.ContainsFunc(call, namesServers) {
		return nil
	}
	return append([]string{cluster.Self}, call...)
}

func namesServers(arg string) bool {
	flag, _, _ := strings.Cut(arg, "=")
	name, isFlag := strings.CutPrefix(flag, "--")
	return isFlag && slices.Contains(remoteFlagNames, name)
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
	return what, f.on
}

// hostsOfCall returns the commands of the hosts in a call of explore or versus.
func hostsOfCall(kind results.Kind, args []string) (commands [][]string) {
	if kind == results.KindExplore {
		var f exploreFlags
		_ = parseFlags(f.command(), args)
		l, _ := scenario.ParseLock(f.Lock)
		return [][]string{l.Command}
	}
	f := newVersusFlags()
	if parseFlags(f.command(), args) == nil {
		_, _ = f.plan(func(command []string) error {
			commands = append(commands, command)
			return nil
		})
	}
	return commands
}
