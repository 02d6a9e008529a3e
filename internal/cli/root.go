package cli

import (
	"cmp"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/archivecmd"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/reportcmd"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// NewRoot returns the root command and the state that its subcommands share.
func NewRoot(env cmdenv.Environment) (*cobra.Command, *cmdenv.App) {
	a := &cmdenv.App{
		Environment: env, Now: time.Now,
		Stdout: cmdenv.NewText(env.Stdout), Stderr: cmdenv.NewText(env.Stderr),
		JSON: cmdenv.NewJSON(env.Stdout), Data: cmdenv.NewData(env.Stdout),
		SpecSources: map[*cobra.Command]cmdenv.SpecSource{},
		OwnFiles:    &cmdenv.OwnFiles{},
	}
	a.Stderr.Hide = func(text string) string { return cmdenv.HideAndShorten(a.CompleteCommands(text)) }
	a.Stdout.Hide = secret.Input.HideExact
	a.JSON.Hide = secret.Input.HideExact
	a.Stdout.Columns = a.TerminalWidth()
	root := &cobra.Command{
		Use:               "benchctl",
		Short:             "Benchmark coordination stores and archive every operation",
		Long:              "benchctl benchmarks coordination stores, and archives and charts the results.",
		Example:           rootExamples,
		PersistentPreRunE: func(cmd *cobra.Command, args []string) error { return prepare(a, cmd, args) },
		SilenceErrors:     true,
		SilenceUsage:      true,
		RunE:              func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	root.PersistentFlags().StringVar(&a.ArchivePath, "archive", a.DefaultArchivePath(), "archive `FILE` (default $BENCHCTL_ARCHIVE or benchctl.db)")
	root.PersistentFlags().Lookup("archive").DefValue = ""
	root.PersistentFlags().BoolVarP(&a.Verbose, "verbose", "v", false, "also print the plugins' debug logs")
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return explainFlagError(a, cmd, err) })
	root.CompletionOptions.HiddenDefaultCmd = false
	root.SetUsageFunc(printUsage)
	root.SetHelpFunc(withShortHelp(root.HelpFunc()))
	root.SetHelpCommand(helpCommand())
	root.AddCommand(
		runcmd.Run(a),
		runcmd.Rerun(a),
		runcmd.Suite(a),
		runcmd.Bisect(a),
		reportcmd.Experiments(a),
		reportcmd.Runs(a),
		reportcmd.Show(a),
		reportcmd.Explain(a),
		reportcmd.Compare(a),
		reportcmd.History(a),
		reportcmd.Plot(a),
		reportcmd.Report(a),
		reportcmd.Serve(a),
		archivecmd.SQL(a),
		reportcmd.Profile(a),
		archivecmd.Export(a),
		archivecmd.Import(a),
		runcmd.Workload(a),
		runcmd.Plugin(a),
		runcmd.Hosts(a),
		runcmd.Clean(a),
		archivecmd.Archive(a),
		versionCommand(a),
		manCommand(a),
	)
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, cmd := range root.Commands() {
		usageArgs(a, cmd)
	}
	root.Args = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return nil
		}
		return cmdenv.Usagef("unknown command %q for %q%s: see `%s --help`", args[0], cmd.CommandPath(), commandMeant(a, cmd, args[0]), cmd.CommandPath())
	}
	complete(a, root)
	a.AcceptShorthand(root)
	acceptWrittenNumbers(root)
	a.Args = canonicalArguments(a, root, env.Args)
	return root, a
}

// prepare rejects the flag values that no command accepts, and chooses the archive.
func prepare(a *cmdenv.App, cmd *cobra.Command, args []string) error {
	err := CheckEmptyFlags(cmd, args)
	if err != nil {
		return err
	}
	archivecmd.FallBackToDemo(a, cmd)
	return cmp.Or(cmdenv.CheckTargetUnits(cmd), checkClientsFlag(a, cmd), checkReadsFlag(a, cmd))
}

// usageArgs turns the argument errors of a command and its subcommands into usage errors.
func usageArgs(a *cmdenv.App, cmd *cobra.Command) {
	check := cmd.Args
	if check == nil {
		check = cobra.NoArgs
	}
	cmd.Args = checkArguments(check)
	if cmd.HasParent() {
		for _, sub := range cmd.Commands() {
			usageArgs(a, sub)
		}
	}
	if cmd.HasSubCommands() && cmd.Run == nil && cmd.RunE == nil {
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			names := strings.Join(Subcommands(cmd), ", ")
			if len(args) == 0 {
				return cmdenv.Usagef("%s needs one of: %s", cmd.CommandPath(), names)
			}
			return cmdenv.Usagef("%s has no command %q%s; it has: %s", cmd.CommandPath(), args[0], commandMeant(a, cmd, args[0]), names)
		}
		cmd.Args = cobra.ArbitraryArgs
	}
}

// Subcommands returns the names of the subcommands that are not hidden.
func Subcommands(cmd *cobra.Command) []string {
	var names []string
	for _, sub := range cmd.Commands() {
		if !sub.Hidden {
			names = append(names, sub.Name())
		}
	}
	return names
}
