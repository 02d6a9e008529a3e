package usage_test

import (
	"slices"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
)

func TestEveryEmptyFlagIsRejected(t *testing.T) {
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			alone := &cobra.Command{}
			alone.Flags().AddFlag(flag)
			err := alone.Flags().Set(flag.Name, "")
			if err == nil {
				err = cli.CheckEmptyFlags(alone, nil)
			}
			if err == nil && !slices.Contains(cli.LayoutFlags, flag.Name) {
				t.Errorf("%s accepts an empty --%s", cmd.CommandPath(), flag.Name)
			}
		})
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	root, _ := cli.NewRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	visit(root)
}
