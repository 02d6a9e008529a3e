package cli

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/app/suites"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
)

// completer has the completions that need the archive or the plugins.
type completer struct{ *cmdenv.App }

// ofArguments returns the completions of positional arguments, by command path.
func (c completer) ofArguments() map[string]cobra.CompletionFunc {
	definitions := orFiles(completeFirstArg(completeWorkloads), completeFirstArg(completeFiles("yaml", "yml")))
	return map[string]cobra.CompletionFunc{
		"benchctl run":             definitions,
		"benchctl rerun":           c.rerun,
		"benchctl bisect":          definitions,
		"benchctl workload show":   definitions,
		"benchctl workload check":  definitions,
		"benchctl experiments":     c.selection,
		"benchctl runs":            c.selection,
		"benchctl report":          c.selection,
		"benchctl compare":         c.selection,
		"benchctl history":         c.selection,
		"benchctl plot":            c.plot,
		"benchctl export":          c.selection,
		"benchctl show":            completeFirstArg(c.runs),
		"benchctl plugin describe": completeFirstArg(c.stores),
		"benchctl plugin check":    completeUnused(c.stores),
		"benchctl plugin lock":     completeUnused(c.stores),
		"benchctl plugin install":  completeFirstArg(completeFiles()),
		"benchctl import":          completeFiles(),
		"benchctl suite run":       completeSuite,
		"benchctl suite show":      completeFirstArg(completeWords(suites.Names()...)),
		"benchctl workload diff":   orFiles(completeWorkloads, completeFiles("yaml", "yml")),
		"benchctl explain":         completeFirstArg(completeWarningCodes),
		"benchctl help":            completeHelp,
		"benchctl archive merge":   completeFiles("db"),
		"benchctl archive backup":  c.backup,
		"benchctl archive prune":   c.selection,
		"benchctl archive remove":  c.selection,
	}
}

// rerun completes an experiment, and then stores.
func (c completer) rerun(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return c.experiments(cmd, args, begun)
	}
	return completeUnused(c.stores)(cmd, args, begun)
}

// complete registers the completions of all commands' flags and arguments.
func complete(a *cmdenv.App, root *cobra.Command) {
	c := completer{a}
	flags, arguments := c.ofFlags(), c.ofArguments()
	var visit func(cmd *cobra.Command)
	visit = func(cmd *cobra.Command) {
		cmd.ValidArgsFunction = arguments[cmd.CommandPath()]
		if cmd.ValidArgsFunction == nil {
			cmd.ValidArgsFunction = cobra.NoFileCompletions
		}
		register := func(flag *pflag.Flag) {
			complete, own := ownCompletions[cmd.CommandPath()+" --"+flag.Name]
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
