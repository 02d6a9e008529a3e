package cli

import (
	"encoding/json"
	"fmt"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/buildinfo"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

func versionCommand(a *cmdenv.App) *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "version",
		Short: "Print benchctl's version, commit and format versions",
		RunE: func(*cobra.Command, []string) error {
			build := buildinfo.Read()
			v := struct {
				Version  string `json:"version"`
				Protocol int    `json:"protocol"`
				Schema   int64  `json:"schema"`
				Go       string `json:"go"`
				Commit   string `json:"commit"`
				Modified bool   `json:"modified"`
			}{cmdenv.BuildVersion(), protocol.Version, archive.Schema, runtime.Version(), build.Commit, build.Modified}
			if asJSON {
				return json.NewEncoder(a.JSON).Encode(v)
			}
			fmt.Fprintf(a.Stdout, "benchctl %s, plugin protocol %d, archive schema %d, %s, commit %s\n",
				v.Version, v.Protocol, v.Schema, v.Go, build.DescribeCommit())
			return nil
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}
