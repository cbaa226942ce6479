package main

import (
	"github.com/spf13/cobra"

	"lockchaos/cmd/chaos/internal/merge"
	"lockchaos/results"
)

func mergeCommand() *cobra.Command {
	var f merge.Options
	cmd := &cobra.Command{
		Use:     "merge directory ...",
		Short:   "Join the shards of run or explore into one result; a directory may hold many shards",
		Example: "  chaos merge /results/nightly --results results/runs\n  chaos merge shard0/ shard1/ shard2/",
		Args:    needsArgs("the directories of all shards", 0),
		RunE:    func(cmd *cobra.Command, args []string) error { return f.Run(cmd.Context(), args, cmd.OutOrStdout()) },
	}
	cmd.Flags().StringVar(&f.Root, "results", results.DefaultRoot, "directory for the joined result")
	cmd.Flags().BoolVar(&f.MixedCommits, "mixed-commits", false, "also join shards of different commits of chaos; the result names the commits")
	cmd.Flags().BoolVarP(&f.Verbose, "verbose", "v", false, "print the whole matrix and what happened in each broken run")
	return cmd
}
