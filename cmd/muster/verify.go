package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"muster/node/backups"
	"muster/persistence"
)

func verifyCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "verify [LOCATION | FILE|- [INCREMENT...]]",
		Short: "Check that a backup is complete and undamaged",
		Long: `Check a backup as restore does, without writing anything. No server is needed.

With LOCATION, list its chains and check the backup that restore would use. If that is encrypted and
you pass no --identity, only its checksums are compared.

` + locationHelp + `

Or list a full backup and its increments, oldest first. If FILE is -, it is read from standard input.

The exit code is 0 if the files can be restored, and 1 if one is damaged, missing or out of order.`,
		Example: "  muster verify --config muster.yaml --identity backup.key\n" +
			"  muster verify sunday.backup monday.backup tuesday.backup",
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if namesLocation(args) {
				return verifyLocation(cmd, args)
			}
			if err := rejectLocationFlags(cmd); err != nil {
				return err
			}
			sum, err := readBackups(cmd, "verifying", args, persistence.Verify)
			if err == nil {
				printVerified(cmd, sum, sum.DescribeFiles())
			}
			return err
		},
	}
	addBackupSourceFlags(cmd)
	return cmd
}

func printVerified(cmd *cobra.Command, sum persistence.Summary, files string) {
	fmt.Fprintf(cmd.OutOrStdout(), "ok: %d rows (%.1f MB) of cluster %s, as of %s\n", sum.Rows,
		float64(sum.Bytes)/1e6, sum.Cluster, time.UnixMilli(sum.TakenAt).UTC().Format(time.RFC3339))
	fmt.Fprintln(cmd.ErrOrStderr(), files)
}

func verifyLocation(cmd *cobra.Command, args []string) error {
	b, err := openStoredBackup(cmd, args)
	if err != nil {
		return err
	}
	defer b.location.Close()
	ctx, out, newest := cmd.Context(), cmd.OutOrStdout(), b.chain.Newest()
	for _, c := range b.catalog.Chains() {
		note := ""
		if c[0].BaseID != "" {
			note = ", broken: its start is missing"
		}
		fmt.Fprintf(out, "cluster %s: %s to %s, %d files, %.1f MB%s\n", c[0].Cluster,
			c[0].At.Format(backups.TimeFormat), c.Newest().At.Format(backups.TimeFormat), len(c),
			float64(c.Size())/1e6, note)
	}
	if newest.Encrypted && len(b.ids) == 0 {
		return verifyChecksums(b)
	}
	sum, err := b.read("verifying", persistence.Verify)
	if err != nil {
		return err
	}
	if _, err := b.location.ReadLedger(ctx, newest.Series, newest.At, b.ids); err != nil {
		return b.explain(err)
	}
	printVerified(cmd, sum, b.describeFiles(sum))
	return nil
}

func verifyChecksums(b *storedBackup) error {
	ctx, newest := b.cmd.Context(), b.chain.Newest()
	count, stop := b.track("verifying")
	err := b.location.CheckSums(ctx, b.chain, count)
	stop()
	if err == nil {
		err = b.location.CheckLedger(ctx, newest.Series, newest.At)
	}
	if err == nil {
		fmt.Fprintf(b.cmd.OutOrStdout(), "ok: %s matches its checksums; to check that your key decrypts it, pass "+
			"--identity\n", b.describe())
	}
	return b.explain(err)
}
