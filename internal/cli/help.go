package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// helpWidth is the column at which flag descriptions wrap.
const helpWidth = 100

// flagHeadings groups flags under headings, for commands that have too many flags for one
// list. The key is the command path.
var flagHeadings = map[string][]runcmd.FlagHeading{
	"benchctl run":       runcmd.RunFlagHeadings,
	"benchctl rerun":     runcmd.RunFlagHeadings,
	"benchctl suite run": runcmd.RunFlagHeadings,
}

// A FlagGroup is a heading with the flags listed under it.
type FlagGroup struct {
	Title string
	Flags *pflag.FlagSet
}

// FlagGroups returns a command's own flags by heading. Flags without a heading come last.
func FlagGroups(cmd *cobra.Command) []FlagGroup {
	local := cmd.LocalFlags()
	var groups []FlagGroup
	var grouped []string
	for _, heading := range flagHeadings[cmd.CommandPath()] {
		group := FlagGroup{heading.Title, &pflag.FlagSet{}} // unsorted, to keep the order in flagHeadings
		for name := range strings.FieldsSeq(heading.Flags) {
			if flag := local.Lookup(name); flag != nil { // rerun lacks some flags of run
				group.Flags.AddFlag(flag)
				grouped = append(grouped, name)
			}
		}
		groups = append(groups, group)
	}
	rest := FlagGroup{"Flags", &pflag.FlagSet{}}
	if len(groups) > 0 {
		rest.Title = "Other flags"
	}
	local.VisitAll(func(flag *pflag.Flag) {
		if !slices.Contains(grouped, flag.Name) {
			rest.Flags.AddFlag(flag)
		}
	})
	return append(groups, rest)
}

// A plainValue hides that a value is a switch, after whose name pflag would print "[=true|false]".
type plainValue struct{ pflag.Value }

// flagUsages lists flags with their descriptions, in the order of the set.
func flagUsages(flags *pflag.FlagSet) string {
	var listed pflag.FlagSet
	flags.VisitAll(func(flag *pflag.Flag) {
		shown := *flag
		if flag.Value.Type() == "bool" {
			shown.Value = plainValue{flag.Value}
		}
		listed.AddFlag(&shown)
	})
	return listed.FlagUsagesWrapped(helpWidth)
}

// printUsage is like cobra's usage function, but groups flags and wraps their descriptions.
func printUsage(cmd *cobra.Command) error {
	var b strings.Builder
	fmt.Fprintf(&b, "Usage:\n  %s\n", cmd.UseLine())
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(&b, "  %s [command]\n", cmd.CommandPath())
	}
	if cmd.HasExample() {
		fmt.Fprintf(&b, "\nExamples:\n%s\n", cmd.Example)
	}
	if cmd.HasAvailableSubCommands() {
		b.WriteString("\nCommands:\n")
		for _, sub := range cmd.Commands() {
			if !sub.Hidden {
				fmt.Fprintf(&b, "  %-*s %s\n", sub.NamePadding(), sub.Name(), sub.Short)
			}
		}
	}
	for _, group := range append(FlagGroups(cmd), FlagGroup{"Global flags", cmd.InheritedFlags()}) {
		if group.Flags.HasAvailableFlags() {
			fmt.Fprintf(&b, "\n%s:\n%s", group.Title, flagUsages(group.Flags))
		}
	}
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(&b, "\nRun \"%s [command] --help\" for details of a command.\n", cmd.CommandPath())
	}
	_, err := io.WriteString(cmd.OutOrStderr(), b.String())
	return err
}

// helpCommand replaces cobra's help command, which exits with 0 for an unknown topic.
func helpCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND | commands | exit-codes]",
		Short: "Show help for a command or a topic",
		Args:  cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if topic := helpTopics[strings.Join(args, " ")]; topic != nil {
				_, err := fmt.Fprint(cmd.OutOrStdout(), topic(cmd.Root()))
				return err
			}
			of, left, err := cmd.Root().Find(args)
			if err != nil || len(left) > 0 {
				return cmdenv.Usagef("there is no command %q%s: `%s --help` lists them", strings.Join(args, " "),
					usererr.DidYouMean(strings.Join(left, " "), helpSubjects(of)), cmd.Root().Name())
			}
			return of.Help()
		},
	}
}
