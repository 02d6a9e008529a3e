package main

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/host/kube"
	"github.com/benchctl/benchctl/internal/values/secret"
)

// app holds the state that all commands share.
type app struct {
	environment
	stdout, stderr *output // human-readable output
	json, data     *output // machine-readable standard output
	archivePath    string
	verbose        bool
	allNotes       bool
	now            func() time.Time
	kube           kube.Options // for Kubernetes hosts
	specSources    map[*cobra.Command]specSource
	ownFiles       *ownFiles // shared by the copies of the app
}

// printed returns the first error from writing to standard output.
func (a *app) printed() error {
	for _, o := range []*output{a.stdout, a.json, a.data} {
		if err := o.failure(); err != nil {
			return fmt.Errorf("output is incomplete: %w", err)
		}
	}
	return nil
}

// newRoot returns the root command and the state that its subcommands share.
func newRoot(env environment) (*cobra.Command, *app) {
	a := &app{
		environment: env, now: time.Now,
		stdout: newText(env.stdout), stderr: newText(env.stderr),
		json: newJSON(env.stdout), data: newData(env.stdout),
		specSources: map[*cobra.Command]specSource{},
		ownFiles:    &ownFiles{},
	}
	a.stderr.hide = func(text string) string { return hideAndShorten(a.completeCommands(text)) }
	a.stdout.hide = secret.Input.HideExact
	a.json.hide = secret.Input.HideExact
	a.stdout.width = a.terminalWidth()
	root := &cobra.Command{
		Use:               "benchctl",
		Short:             "Benchmark coordination stores and archive every operation",
		Long:              "benchctl benchmarks coordination stores, and archives and charts the results.",
		Example:           rootExamples,
		PersistentPreRunE: a.prepare,
		SilenceErrors:     true,
		SilenceUsage:      true,
		RunE:              func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	root.PersistentFlags().StringVar(&a.archivePath, "archive", a.defaultArchivePath(), "archive `FILE` (default $BENCHCTL_ARCHIVE or benchctl.db)")
	root.PersistentFlags().Lookup("archive").DefValue = ""
	root.PersistentFlags().BoolVarP(&a.verbose, "verbose", "v", false, "also print the plugins' debug logs")
	root.SetFlagErrorFunc(a.explainFlagError)
	root.CompletionOptions.HiddenDefaultCmd = false
	root.SetUsageFunc(printUsage)
	root.SetHelpFunc(withShortHelp(root.HelpFunc()))
	root.SetHelpCommand(helpCommand())
	root.AddCommand(
		a.runCommand(),
		a.suiteCommand(),
		a.bisectCommand(),
		a.experimentsCommand(),
		a.runsCommand(),
		a.showCommand(),
		a.explainCommand(),
		a.compareCommand(),
		a.historyCommand(),
		a.plotCommand(),
		a.reportCommand(),
		a.serveCommand(),
		a.sqlCommand(),
		a.profileCommand(),
		a.exportCommand(),
		a.importCommand(),
		a.workloadCommand(),
		a.pluginCommand(),
		a.hostsCommand(),
		a.cleanCommand(),
		a.archiveCommand(),
		a.versionCommand(),
		a.manCommand(),
	)
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, cmd := range root.Commands() {
		a.usageArgs(cmd)
	}
	root.Args = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return nil
		}
		return usagef("unknown command %q for %q%s: see `%s --help`", args[0], cmd.CommandPath(), a.commandMeant(cmd, args[0]), cmd.CommandPath())
	}
	a.complete(root)
	a.acceptShorthand(root)
	acceptWrittenNumbers(root)
	a.args = a.canonicalArguments(root, env.args)
	return root, a
}

// prepare rejects the flag values that no command accepts, and chooses the archive.
func (a *app) prepare(cmd *cobra.Command, args []string) error {
	err := checkEmptyFlags(cmd, args)
	if err != nil {
		return err
	}
	a.fallBackToDemo(cmd)
	return cmp.Or(checkTargetUnits(cmd), a.checkClientsFlag(cmd), a.checkReadsFlag(cmd))
}

// jsonFlag adds the standard --json flag.
func jsonFlag(cmd *cobra.Command, asJSON *bool) {
	cmd.Flags().BoolVar(asJSON, "json", false, "print JSON (see docs/format/json.md)")
}

// usageArgs turns the argument errors of a command and its subcommands into usage errors.
func (a *app) usageArgs(cmd *cobra.Command) {
	check := cmd.Args
	if check == nil {
		check = cobra.NoArgs
	}
	cmd.Args = checkArguments(check)
	if cmd.HasParent() {
		for _, sub := range cmd.Commands() {
			a.usageArgs(sub)
		}
	}
	if cmd.HasSubCommands() && cmd.Run == nil && cmd.RunE == nil {
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usagef("%s needs one of: %s", cmd.CommandPath(), strings.Join(subcommands(cmd), ", "))
			}
			return usagef("%s has no command %q%s; it has: %s", cmd.CommandPath(), args[0], a.commandMeant(cmd, args[0]), strings.Join(subcommands(cmd), ", "))
		}
		cmd.Args = cobra.ArbitraryArgs
	}
}

func subcommands(cmd *cobra.Command) []string {
	var names []string
	for _, sub := range cmd.Commands() {
		if !sub.Hidden {
			names = append(names, sub.Name())
		}
	}
	return names
}
