package cli

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// A Trial is a command line that was parsed but not executed. It shows whether advice would work.
type Trial struct {
	App  *cmdenv.App
	Cmd  *cobra.Command
	Spec *experiment.Spec // nil unless the command starts a new experiment
	Plan *experiment.Plan // nil unless that experiment is valid
}

// TryArguments parses a command line with a new command tree, and plans its experiment if it has one.
// It starts no plugin and contacts no host.
func TryArguments(args []string, getenv func(string) string) (Trial, error) {
	root, a := NewRoot(cmdenv.Environment{Args: args, Stdout: io.Discard, Stderr: io.Discard, Getenv: getenv})
	cmd, rest, err := root.Find(a.Args)
	t := Trial{App: a, Cmd: cmd}
	if err != nil {
		return t, err
	}
	cmd.InitDefaultHelpFlag()
	err = cmd.ParseFlags(rest)
	if err != nil || cmd.Flags().Changed("help") {
		return t, err
	}
	rest = cmd.Flags().Args()
	err = cmd.ValidateArgs(rest)
	source := a.SpecSources[cmd]
	if err != nil || source == nil {
		return t, err
	}
	if cmd.Flags().Changed("resume") {
		return t, runcmd.CheckResumeFlags(cmd.Flags(), rest)
	}
	cmd.SetContext(context.Background())
	spec, err := source(rest)
	if err != nil {
		return t, err
	}
	spec = spec.Adapt()
	t.Spec = &spec
	t.Plan, err = experiment.NewPlan(spec)
	return t, err
}
