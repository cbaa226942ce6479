package call

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"lockchaos/internal/cluster"
	"lockchaos/internal/engine/experiment"
	"lockchaos/internal/engine/results"
	"lockchaos/internal/text/program"
)

// IntoFlag is the hidden flag with which a suite gives each of its parts a folder.
const IntoFlag = "into"

func AddInto(flags *pflag.FlagSet, into *string) {
	flags.StringVar(into, IntoFlag, "", "")
	flags.Lookup(IntoFlag).Hidden = true
}

// Of returns a command's name and flags, so that a later call can repeat it. It leaves out the flags for output.
func Of(kind results.Kind, flags *pflag.FlagSet) []string {
	decidesWork := func(name string) bool {
		return !slices.Contains([]string{"results", IntoFlag, "shard", "format", "verbose"}, name)
	}
	return append([]string{string(kind)}, experiment.Arguments(flags, decidesWork)...)
}

// Repeat returns the call of Of as a line for a shell. It ends with the seed, if the command has one.
func Repeat(kind results.Kind, flags *pflag.FlagSet) string {
	words := []string{program.Name(), string(kind)}
	for _, arg := range program.Typed(Of(kind, flags)[1:]) {
		flag, value, _ := strings.Cut(arg, "=")
		if flags.Lookup(flag[2:]).NoOptDefVal != "" {
			words = append(words, arg)
		} else if flag != "--seed" && flag != "--token-file" {
			words = append(words, flag, program.Quote(value))
		}
	}
	if seed := flags.Lookup("seed"); seed != nil {
		words = append(words, "--seed", seed.Value.String())
	}
	return strings.Join(words, " ")
}

var RemoteFlags = []string{"cluster", "node", "token-file", OwnFlag}

const OwnFlag = "i-own-these-servers"

// Remote returns a call of this program as a command if it names other machines, and otherwise nil. Such a
// call needs consent, because it sends the user's token to them.
func Remote(call []string) []string {
	if !slices.ContainsFunc(call, namesServers) {
		return nil
	}
	return append([]string{cluster.Self}, call...)
}

func namesServers(arg string) bool {
	flag, _, _ := strings.Cut(arg, "=")
	name, isFlag := strings.CutPrefix(flag, "--")
	return isFlag && slices.Contains(RemoteFlags, name)
}

// Line returns a call of this program for a shell.
func Line(args []string) string {
	words := []string{program.Name()}
	for _, arg := range args {
		if flag, value, ok := strings.Cut(arg, "="); ok && strings.HasPrefix(flag, "--") {
			words = append(words, flag+"="+program.Quote(value))
		} else {
			words = append(words, program.Quote(arg))
		}
	}
	return strings.Join(words, " ")
}
