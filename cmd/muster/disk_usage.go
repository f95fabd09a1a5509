package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"strconv"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"
	"github.com/spf13/cobra"

	"muster/node"
	"muster/node/usage"
)

func diskUsageCommand() *cobra.Command {
	var asJSON bool
	var limit int
	cmd := &cobra.Command{
		Use:   "usage",
		Short: "Show which shards, apps and rooms use the most disk space",
		Long: `Show which shards, apps and rooms use the most disk space, across the whole cluster.
The exit code is 1 if a shard could not be measured.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if limit < 1 || limit > usage.MaxLimit {
				return fmt.Errorf("--limit: %d is out of range; use 1 to %d", limit, usage.MaxLimit)
			}
			body, err := fetchDiskUsage(cmd, limit)
			if err != nil {
				return err
			}
			var report usage.DiskUsage
			if err := json.Unmarshal(body, &report); err != nil {
				return faultf("cannot decode the server's response: %w", err)
			}
			if !asJSON {
				printDiskUsage(cmd.OutOrStdout(), report, limit)
			} else if _, err := cmd.OutOrStdout().Write(body); err != nil {
				return fault(err)
			}
			if missing := report.MissingShards; len(missing) > 0 {
				return faultf("the report is incomplete: no node could measure shards %v", missing)
			}
			return nil
		},
	}
	addAPIFlags(cmd)
	cmd.Flag("app").Usage = "List only this application (tenant) and its rooms."
	cmd.Flags().BoolVar(&asJSON, "json", false, "Print the server's JSON response.")
	cmd.Flags().IntVar(&limit, "limit", 10, "Number of shards, apps and rooms to list.")
	return cmd
}

func fetchDiskUsage(cmd *cobra.Command, limit int) ([]byte, error) {
	client, err := newAPIClient(cmd)
	if err != nil {
		return nil, err
	}
	query := url.Values{"limit": {strconv.Itoa(limit)}}
	if app, _ := cmd.Flags().GetString("app"); app != "" {
		query.Set("only_app", app)
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), time.Minute)
	defer cancel()
	var body bytes.Buffer
	err = client.stream(ctx, node.UsagePath+"?"+query.Encode(), &limited{&body, 16 << 20})
	return body.Bytes(), err
}

func printDiskUsage(out io.Writer, report usage.DiskUsage, limit int) {
	total := report.Total
	fmt.Fprintf(out, "One replica of %d shards: about %s on disk, %s of history (rooms: %d, messages: %d)\n",
		len(report.Shards), formatSize(total.DiskBytes), formatSize(total.HistoryBytes), total.Rooms, total.Messages)
	fmt.Fprintf(out, "Attachments: %s (files: %d)\n", formatSize(total.FileBytes), total.Files)

	var nodes, shards, apps []table.Row
	for _, n := range report.Nodes {
		free := formatOptionalSize(n.FreeBytes)
		if n.Low {
			free += " (low)"
		}
		nodes = append(nodes, table.Row{n.Name, formatOptionalSize(n.UsedBytes), free})
	}
	for _, s := range report.Shards[:min(len(report.Shards), limit)] {
		shards = append(shards, totalsRow(s.Shard, s.UsageTotals))
	}
	for _, a := range report.Apps {
		apps = append(apps, totalsRow(a.App, a.UsageTotals))
	}
	printUsageTable(out, "Nodes, with all their replicas", table.Row{"node", "used", "free"}, nodes)
	for _, n := range report.Nodes {
		if n.Files > 0 {
			fmt.Fprintf(out, "%s also has %d local attachments: %s\n", n.Name, n.Files, formatSize(n.FileBytes))
		}
		if n.Error != "" {
			fmt.Fprintf(out, "%s: %s\n", n.Name, n.Error)
		}
	}
	printUsageTable(out, "Largest shards", totalsHeader("shard"), shards)
	printUsageTable(out, fmt.Sprintf("Largest apps (%d of %d)", len(apps), report.AppCount), totalsHeader("app"), apps)
	printRoomUsage(out, "Largest rooms", report.Rooms)
	if len(report.FileRooms) > 0 {
		printRoomUsage(out, "Largest rooms by file size", report.FileRooms)
	}
	fmt.Fprint(out, `
DISK is an estimate for one replica, after compression. It lags behind recent writes and deletions.
HISTORY is the logical size of the retained messages, as keep_bytes counts it.
FILES are the attachments of those messages, local or in a bucket. DISK and HISTORY do not include them.
`)
}

func printRoomUsage(out io.Writer, title string, rooms []usage.RoomUsage) {
	var rows []table.Row
	for _, r := range rooms {
		rows = append(rows,
			table.Row{r.Room, r.App, r.Shard, formatSize(r.HistoryBytes), r.Messages, r.Files, formatSize(r.FileBytes)})
	}
	printUsageTable(out, title, table.Row{"room", "app", "shard", "history", "messages", "files", "file size"}, rows)
}

func totalsHeader(name string) table.Row {
	return table.Row{name, "disk", "history", "rooms", "messages", "files", "file size"}
}

func totalsRow(name any, t usage.UsageTotals) table.Row {
	return table.Row{
		name, formatSize(t.DiskBytes), formatSize(t.HistoryBytes), t.Rooms, t.Messages,
		t.Files, formatSize(t.FileBytes),
	}
}

func printUsageTable(out io.Writer, title string, header table.Row, rows []table.Row) {
	if len(rows) == 0 {
		fmt.Fprintf(out, "\n%s: none\n", title)
		return
	}
	t := table.NewWriter()
	t.SetStyle(table.StyleLight)
	t.AppendHeader(header)
	t.AppendRows(rows)
	var sizes []table.ColumnConfig
	for _, name := range []string{"used", "free", "disk", "history", "file size"} {
		sizes = append(sizes, table.ColumnConfig{Name: name, Align: text.AlignRight, AlignHeader: text.AlignRight})
	}
	t.SetColumnConfigs(sizes)
	fmt.Fprintf(out, "\n%s\n%s\n", title, t.Render())
}

func formatOptionalSize(bytes *uint64) string {
	if bytes == nil {
		return "unknown"
	}
	return formatSize(*bytes)
}

// formatSize returns a number of bytes in the largest binary unit that fits, such as 1.5 GiB.
func formatSize(bytes uint64) string {
	if bytes < 1024 {
		return fmt.Sprintf("%d B", bytes)
	}
	value, units := float64(bytes)/1024, "KMGTPE"
	for value >= 1024 {
		value, units = value/1024, units[1:]
	}
	return fmt.Sprintf("%.1f %ciB", value, units[0])
}
