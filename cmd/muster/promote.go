package main

import (
	"fmt"
	"io"
	"net/http"

	"github.com/spf13/cobra"

	"muster/node"
)

func promoteCommand() *cobra.Command {
	var force bool
	cmd := &cobra.Command{
		Use:   "promote",
		Short: "Let a restored copy take over from the original cluster",
		Long: `End the isolation of a restored copy. It takes over the backup location and the file bucket, and
carries out the webhooks, pushes, erasures and deletions that it has held back.

The command fails if the original cluster is running, or has erased users or revoked tokens since the
copy was restored. That check takes up to 30 seconds.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			client, err := newAPIClient(cmd)
			if err != nil {
				return err
			}
			path := fmt.Sprintf("%s?force=%t", node.PromotePath, force)
			if err := client.ask(cmd.Context(), http.MethodPost, path, io.Discard); err != nil {
				return err
			}
			fmt.Fprintln(cmd.OutOrStdout(), "promoted; if attachments are in a bucket, now run `muster files restore`")
			return nil
		},
	}
	addClusterAPIFlags(cmd)
	cmd.Flags().BoolVar(&force, "force", false, "Promote the copy without checking the original cluster.")
	return cmd
}
