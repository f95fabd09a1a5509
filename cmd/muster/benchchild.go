package main

import (
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"muster/lab/bench"
)

// The commands in this file are the child processes of `muster bench`.

func compactCommand() *cobra.Command {
	return &cobra.Command{
		Use: "compact DIR", Hidden: true, Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return fault(bench.Compact(args[0], cmd.OutOrStdout()))
		},
	}
}

func count(name, text string, least int) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < least {
		return 0, fmt.Errorf("%s must be an integer of at least %d, got %q", name, least, text)
	}
	return n, nil
}

func playersCommand() *cobra.Command {
	return &cobra.Command{
		Use: "players EDGES SHARE PLAYERS", Hidden: true, Args: cobra.ExactArgs(3),
		RunE: func(cmd *cobra.Command, args []string) error {
			share, err := count("SHARE", args[1], 1)
			if err != nil {
				return err
			}
			n, err := count("PLAYERS", args[2], 1)
			if err != nil {
				return err
			}
			return fault(bench.Players(cmd.Context(), args[0], share, n, cmd.OutOrStdout()))
		},
	}
}
