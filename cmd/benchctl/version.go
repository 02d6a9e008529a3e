package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/cmd/benchctl/internal/buildinfo"
	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol"
)

func (a *app) versionCommand() *cobra.Command {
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
			}{buildVersion(), protocol.Version, archive.Schema, runtime.Version(), build.Commit, build.Modified}
			if asJSON {
				return json.NewEncoder(a.json).Encode(v)
			}
			fmt.Fprintf(a.stdout, "benchctl %s, plugin protocol %d, archive schema %d, %s, commit %s\n",
				v.Version, v.Protocol, v.Schema, v.Go, build.DescribeCommit())
			return nil
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// buildVersion returns the version recorded in the binary, or else a development
// version based on the SDK's.
func buildVersion() string {
	return cmp.Or(buildinfo.Read().Version, driver.SDKVersion+"-dev")
}
