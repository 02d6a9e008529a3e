package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/app/suites"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/reportcmd"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
)

// argumentCompletions returns the completions of positional arguments, by command path.
func argumentCompletions(a *cmdenv.App) map[string]cmdenv.Completion {
	definitions := cmdenv.OrFiles(cmdenv.CompleteFirstArg(cmdenv.ShippedWorkloads), cmdenv.CompleteFirstArg(cmdenv.Files("yaml", "yml")))
	return map[string]cmdenv.Completion{
		"benchctl run":             definitions,
		"benchctl bisect":          definitions,
		"benchctl workload show":   definitions,
		"benchctl workload check":  definitions,
		"benchctl experiments":     a.SelectWords,
		"benchctl runs":            a.SelectWords,
		"benchctl report":          a.SelectWords,
		"benchctl compare":         a.SelectWords,
		"benchctl history":         a.SelectWords,
		"benchctl plot":            a.PlotWords,
		"benchctl export":          a.SelectWords,
		"benchctl show":            cmdenv.CompleteFirstArg(a.RunNumbers),
		"benchctl plugin describe": cmdenv.CompleteFirstArg(a.Stores),
		"benchctl plugin check":    cmdenv.CompleteUnused(a.Stores),
		"benchctl plugin lock":     cmdenv.CompleteUnused(a.Stores),
		"benchctl plugin install":  cmdenv.CompleteFirstArg(cmdenv.Files()),
		"benchctl import":          cmdenv.Files(),
		"benchctl suite run":       runcmd.SuiteArguments,
		"benchctl suite show":      cmdenv.CompleteFirstArg(cmdenv.Words(suites.Names()...)),
		"benchctl workload diff":   cmdenv.OrFiles(cmdenv.ShippedWorkloads, cmdenv.Files("yaml", "yml")),
		"benchctl explain":         cmdenv.CompleteFirstArg(reportcmd.WarningCodes),
		"benchctl help":            completeHelp,
		"benchctl archive merge":   cmdenv.Files("db"),
		"benchctl archive backup":  a.BackupWords,
		"benchctl archive prune":   a.SelectWords,
		"benchctl archive remove":  a.SelectWords,
	}
}

// complete registers the completions of all commands' flags and arguments.
func complete(a *cmdenv.App, root *cobra.Command) {
	flags, arguments := a.FlagCompletions(), argumentCompletions(a)
	var visit func(cmd *cobra.Command)
	visit = func(cmd *cobra.Command) {
		if cmd.ValidArgsFunction = arguments[cmd.CommandPath()]; cmd.ValidArgsFunction == nil {
			cmd.ValidArgsFunction = cmdenv.Nothing
		}
		register := func(flag *pflag.Flag) {
			complete, own := cmdenv.OwnCompletions[cmd.CommandPath()+" --"+flag.Name]
			if !own {
				complete = flags[flag.Name]
			}
			if complete != nil {
				_ = cmd.RegisterFlagCompletionFunc(flag.Name, complete) // cannot fail for the command's own flag
			}
		}
		cmd.LocalFlags().VisitAll(register)
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(root)
}
