package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"muster/node"
)

func copiesCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "copies COUNT",
		Short: "Set the number of copies of each shard",
		Long: `Set the number of copies of each shard to 3 or 5.

A cluster survives the loss of one core node with three copies, which is the default, and of any two
with five. It keeps serving while it adds or removes copies. Five copies need five core nodes.`,
		Example: "  muster copies 5",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			count := args[0]
			if count != "3" && count != "5" {
				return usageErrorf(cmd, "the number of copies must be 3 or 5")
			}
			client, err := newAPIClient(cmd)
			if err != nil {
				return err
			}
			if err := client.post(cmd.Context(), node.CopiesPath+"?count="+count); err != nil {
				return err
			}
			out := cmd.OutOrStdout()
			fmt.Fprintf(out, "the cluster is set to %s copies; run `muster cluster` to follow the progress\n", count)
			doc, err := fetchClusterDoc(cmd.Context(), client)
			if err != nil {
				return err
			}
			printSurvival(out, doc)
			return nil
		},
	}
	addClusterAPIFlags(cmd)
	return cmd
}
