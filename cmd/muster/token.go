package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"muster/edge/auth"
)

func tokenCommand() *cobra.Command {
	var who auth.Claims
	var ttl time.Duration
	cmd := &cobra.Command{
		Use:     "token USER",
		Short:   "Print a client token (JWT) signed with the configured key, or the one of --dev",
		Args:    cobra.ExactArgs(1),
		Example: "  muster token alice\n  muster token alice --ttl 24h --jwt-key-file private.pem\n  muster token alice --caps '*,publish'",
		RunE: func(cmd *cobra.Command, args []string) error {
			cfg, _, err := loadConfig(cmd.Flags(), environment())
			if err != nil {
				return err
			}
			if ttl < time.Second {
				return fmt.Errorf("--ttl: %v is too short; write at least 1s", ttl)
			}
			who.User = args[0]
			if cmd.Flags().Changed("caps") && who.Caps == nil {
				who.Caps = []string{} // --caps= allows nothing
			}
			if cmd.Flags().Changed("only") && who.Only == nil {
				who.Only = []string{}
			}
			token, err := cfg.Sign(who, ttl)
			if err != nil {
				return err
			}
			fmt.Fprintln(cmd.OutOrStdout(), token)
			return nil
		},
	}
	addFlags(cmd.Flags(), "jwt-key", "jwt-key-file", "user-claim", "issuer", "audience")
	cmd.Flags().StringVar(&who.App, "app", "", "the application (tenant) the user belongs to (default: "+auth.DefaultApp+")")
	cmd.Flags().StringVar(&who.Device, "device", "", "the only device that may use the token")
	cmd.Flags().Var((*listFlag)(&who.Caps), "caps", "the methods the client may use, such as *,publish (default: all but publish and, unless the server has --client-rooms, what makes or changes rooms that last)")
	cmd.Flags().Var((*listFlag)(&who.Only), "only", "the only rooms that the client has to do with, such as support:*")
	cmd.Flags().DurationVar(&who.Guest, "guest", 0, "erase the user when it has stayed away for so long")
	cmd.Flags().Func("attributes", `for matchmaking, such as {"rating":1500}`, func(text string) error {
		who.Attributes = []byte(text)
		return nil
	})
	cmd.Flags().DurationVar(&ttl, "ttl", time.Hour, "how long the token is valid")
	return cmd
}
