package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// flagGroup lists the flags for one task, in the order in which the help shows them.
type flagGroup struct{ task, names string }

const remoteFlagNames = "cluster node token-file i-own-these-servers"

// flagGroups has the commands with too many flags for one list.
var flagGroups = map[string][]flagGroup{
	"hammer": {
		{"the test", "locks faults guard for on"},
		{"your own lock", "lock nodes accept"},
		{"your workload and servers", "ttl work rest workers workload resource down-after persistence"},
		{"the annual estimate", "budget keys assume"},
		{"runs and results", "every seed jobs shard format results"},
		{"your own Redis, which you fail over yourself", "redis rate password-file tls cacert cert key sni insecure redis-ca redis-cert redis-key"},
		{"servers on other machines", remoteFlagNames},
	},
	"versus": {
		{"the test", "locks faults on seeds lock nodes"},
		{"your workload and servers", "ttl work hosts workload down-after persistence"},
		{"runs and results", "jobs format verbose keep-runs results"},
		{"servers on other machines", remoteFlagNames},
	},
	"odds": {
		{"your lock and its jobs", "ttl work rate pauses workers keys together lock"},
		{"failures of servers", "restarts bare-majority failovers lag downtime"},
		{"files of measurements", "unit column pauses-unit pauses-column decimal"},
		{"the result", "target price precision format plot"},
	},
	"explore": {
		{"the lock", "lock option nodes replica ttl hosts on"},
		{"the search", "for depth only keep-going clock accept"},
		{"runs and results", "jobs shard format verbose results"},
	},
	"run": {
		{"the test", "lock option nodes guard on trials seed seeds failed yes"},
		{"runs and results", "jobs shard format verbose results"},
		{"servers on other machines", remoteFlagNames},
	},
	"app": {
		{"a job or a request", "twice faults serve check stops save-rounds"},
		{"a test of yours", "only quiet require-answer"},
		{"the command and its data", "setup reset env timeout lock ignore"},
		{"servers and proxies", "redis postgres through listen listen-postgres any-user i-own-these-servers"},
		{"results", "verbose results"},
	},
}

const flagsHeading = "\nFlags:\n"

// usageText returns the usage of cobra, with the flags in their groups. A flag without a group stays under "Flags".
func usageText(cmd *cobra.Command) string {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Value.Type() == "bool" {
			f.Value = struct{ pflag.Value }{f.Value} // without IsBoolFlag, pflag does not append "[=true|false]" to a switch
		}
	})
	groups := flagGroups[cmd.Name()]
	if groups == nil {
		return cmd.UsageString()
	}
	text, _, _ := strings.Cut(cmd.UsageString(), flagsHeading)
	grouped := []string{"help"}
	for _, g := range groups {
		names := strings.Fields(g.names)
		text += "\nFlags for " + g.task + ":\n" + flagRows(cmd, names)
		grouped = append(grouped, names...)
	}
	others := slices.DeleteFunc(flagNames(cmd), func(name string) bool { return slices.Contains(grouped, name) })
	if len(others) > 0 {
		text += flagsHeading + flagRows(cmd, others)
	}
	return text
}

func flagRows(cmd *cobra.Command, names []string) string {
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	set.SortFlags = false
	for _, name := range names {
		set.AddFlag(cmd.Flags().Lookup(name))
	}
	rows := "\n" + set.FlagUsages()
	if !strings.Contains(rows, "\n  -") { // no flag has a short form, so that column is free for the descriptions
		rows = strings.ReplaceAll(rows, "\n      --", "\n  --")
	}
	return rows[1:]
}

// flagNames returns the flags that the help of a command shows.
func flagNames(cmd *cobra.Command) (names []string) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	return names
}
