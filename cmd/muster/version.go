package main

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"muster/internal/release"
)

// version can be overridden by the linker: -X main.version=…
var version = release.Version

func versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version and commit",
		Args:  cobra.NoArgs,
		Run: func(cmd *cobra.Command, _ []string) {
			info, _ := debug.ReadBuildInfo()
			fmt.Fprintln(cmd.OutOrStdout(), versionLine(info))
		},
	}
}

// versionLine names the version and the commit.
func versionLine(info *debug.BuildInfo) string {
	commit := cmp.Or(buildSetting(info, "vcs.revision"), "unknown")
	return fmt.Sprintf("muster %s %s %s/%s commit %s", version, runtime.Version(), runtime.GOOS, runtime.GOARCH, commit)
}

// versionString returns the version that the node reports to others. It has the commit as build metadata, so that an
// operator can tell two builds of one release apart.
func versionString(info *debug.BuildInfo) string {
	commit := buildSetting(info, "vcs.revision")
	switch {
	case commit == "":
		return version
	case buildSetting(info, "vcs.modified") == "true":
		return fmt.Sprintf("%s+%.8s.changed", version, commit)
	}
	return fmt.Sprintf("%s+%.8s", version, commit)
}

func buildSetting(info *debug.BuildInfo, key string) string {
	if info != nil {
		for _, s := range info.Settings {
			if s.Key == key {
				return s.Value
			}
		}
	}
	return ""
}
