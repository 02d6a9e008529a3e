package reportcmd

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
)

func TestRemediesNameFlagsOfRun(t *testing.T) {
	run := runcmd.Run(&cmdenv.App{SpecSources: map[*cobra.Command]cmdenv.SpecSource{}})
	for kind, flags := range remedyFlags {
		for _, flag := range flags {
			if name := strings.Fields(flag)[0]; run.Flags().Lookup(strings.TrimPrefix(name, "--")) == nil {
				t.Errorf("%s: run has no flag %s", kind.Code, name)
			}
		}
	}
}
