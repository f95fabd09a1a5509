package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"muster/actors/link"
	"muster/node/push/queue"
)

func pushCommand() *cobra.Command {
	test := &cobra.Command{
		Use:   "test USER",
		Short: "Send a test notification to a user's devices and print the providers' answers",
		Long: `Send one notification to each registered device of a user, regardless of their presence and settings,
and print what APNs, FCM or the browser's push service answers. The exit code is 1 unless all of them
accept it.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			client, err := newAPIClient(cmd)
			if err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), 15*time.Second)
			defer cancel()
			var body bytes.Buffer
			path := "/v1/users/" + url.PathEscape(args[0]) + "/push/test"
			if err := client.ask(ctx, http.MethodPost, path, &limited{&body, 1 << 20}); err != nil {
				return err
			}
			var report link.PushTestReport
			if err := json.Unmarshal(body.Bytes(), &report); err != nil {
				return faultf("the server's response is not JSON: %w", err)
			}
			return printDeliveries(cmd.OutOrStdout(), args[0], report.Deliveries)
		},
	}
	addAPIFlags(test)
	cmd := &cobra.Command{
		Use: "push", Short: "Test push notifications", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(test)
	return cmd
}

// printDeliveries returns an error unless there are devices and all were sent the notification.
func printDeliveries(w io.Writer, user string, deliveries []link.PushDelivery) error {
	if len(deliveries) == 0 {
		return faultf("%s has no push token; register one while push is enabled, or choose the app with --app", user)
	}
	failed := 0
	for _, d := range deliveries {
		if _, err := fmt.Fprintf(w, "%s (%s): %s: %s\n", d.Device, d.Provider, d.Outcome, d.Answer); err != nil {
			return fault(err)
		}
		if d.Outcome != string(queue.Sent) {
			failed++
		}
	}
	if failed > 0 {
		return faultf("the notification was not sent to %d of %d devices", failed, len(deliveries))
	}
	return nil
}
