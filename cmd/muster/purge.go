package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"muster/node"
)

func purgeCommand() *cobra.Command {
	var noFiles bool
	cmd := &cobra.Command{
		Use:   "purge",
		Short: "Remove erased and deleted data from all disks now",
		Long: `Finish earlier erasures, and remove everything that has been erased or deleted from the files of all
core nodes. Each node also does this by itself every 12 hours. The command returns when the data is
gone, which can take minutes with much data. It does not change backups.

It also deletes the attachments of deleted messages and erased users, and fails if it cannot.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			client, err := newAPIClient(cmd)
			if err != nil {
				return err
			}
			path := node.PurgePath
			if noFiles {
				path += "?no_files=true"
			}
			var body bytes.Buffer
			if err := client.ask(cmd.Context(), http.MethodPost, path, &limited{&body, 1 << 20}); err != nil {
				return err
			}
			var doc node.PurgeDoc
			if err := json.Unmarshal(body.Bytes(), &doc); err != nil {
				return faultf("the server's response is not JSON: %w", err)
			}
			text := "purged " + strings.Join(doc.Nodes, ", ")
			for _, name := range doc.Lost {
				text += "\n" + name + " is lost, so wipe its disk, or purge again if it returns"
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), text)
			return fault(err)
		},
	}
	addClusterAPIFlags(cmd)
	cmd.Flags().BoolVar(&noFiles, "no-files", false, "Purge only the database, and do not wait for attachments.")
	return cmd
}
