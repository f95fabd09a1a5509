package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"muster/persistence"
)

// addFirstNodeFlag lets every node of a cluster run the same restore command before each start, as an init container
// does.
func addFirstNodeFlag(cmd *cobra.Command) {
	first := cmd.Flags().String("first-node", "", "Restore only if the setting node-name is `NAME` and DIR holds no "+
		"data yet. Otherwise do nothing, and succeed.")
	restore := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		dir := cmd.Flag("data").Value.String()
		if *first == "" || dir == "" {
			return restore(cmd, args)
		}
		cfg, _, err := loadConfig(cmd.Flags(), environment())
		if err != nil {
			return err
		}
		if cfg.NodeName == "" {
			return usageErrorf(cmd, "--first-node needs node-name, from --config or MUSTER_NODE_NAME")
		}
		if cfg.NodeName != *first {
			fmt.Fprintf(cmd.ErrOrStderr(), "nothing restored: %s copies its data from %s\n", cfg.NodeName, *first)
			return nil
		}
		store, err := persistence.Inspect(dir, persistence.Options{})
		if err != nil { // the restore replaces an unfinished one, and rejects any other contents
			return restore(cmd, args)
		}
		fmt.Fprintf(cmd.ErrOrStderr(), "nothing restored: %s already holds data\n", dir)
		return fault(store.Close())
	}
}
