package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/app/catalog"
	"github.com/benchctl/benchctl/internal/app/suites"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
)

// CommandGroups lists the top-level commands by purpose. Every command belongs to one group.
var CommandGroups = []struct{ title, Commands string }{
	{"Run benchmarks", "run rerun suite bisect workload clean"},
	{"Query results", "experiments runs show compare history sql"},
	{"Make charts and reports", "plot report serve"},
	{"Investigate a result", "explain profile"},
	{"Add a store", "plugin"},
	{"Move and maintain data", "import export archive hosts"},
	{"About benchctl", "help man completion version"},
}

const rootExamples = `  benchctl run put-get-mix etcd nats              # which is faster?
  benchctl suite run sizing --require 'p99<50ms'  # which meets my target?
  benchctl run                                    # a quick try-out
  benchctl report -o review                       # a report with charts`

const exitCodesHelp = `Exit codes:

  0    success
  1    failure
  2    usage error
  3    a plugin failed
  4    a workload or experiment file is invalid
  5    the archive is corrupt, too new or unusable
  6    a threshold of --fail-on or of a gate was exceeded,
       or a target did not pass
  7    verification failed: a store violated a guarantee
  8    a merge left data behind: keep the source archive
  130  interrupted (measurements so far are kept)`

// helpTopics holds the help texts that are not about one command.
var helpTopics = map[string]func(root *cobra.Command) string{
	"commands":   describeCommands,
	"exit-codes": func(*cobra.Command) string { return exitCodesHelp + "\n" },
}

// FlagSummaries describes flags in one line, for the output of -h.
var FlagSummaries = map[string]string{
	"all":             "print the whole list on a terminal too",
	"axis":            "limits to find: data, keys, clients or kubernetes",
	"bad":             "the revision after the change",
	"baseline":        "take the baseline from another archive",
	"binaries":        "bisect these servers, oldest first, instead of commits",
	"binary":          "the built server, relative to the work tree",
	"brief":           "draw only the main setup",
	"budget":          "time limit, such as 30m",
	"build":           "the shell command that builds the server",
	"by":              "group the runs by a key, such as nodes or label.build",
	"case":            "run only these test cases",
	"column":          "say what a column holds, such as tail=p99:ms",
	"dark":            "use a dark background",
	"dry-run":         "print the plan and its duration, and run nothing",
	"duration":        "duration of each measured phase, such as 10s",
	"endpoints":       "use an existing cluster instead of deploying one",
	"fail-on":         "exit with 6 on a regression, such as 'p99>+10%'",
	"fault":           "kill:leader@5s kills and immediately restarts it",
	"format":          "text or markdown",
	"good":            "the revision before the change",
	"hardware":        "emulate local, cloud, slow-cloud or three-zones",
	"json":            "print JSON",
	"key-prefix":      "the prefix that the runs used",
	"label":           "label the runs, such as version=1.2",
	"margin":          "list only changes of at least this size",
	"metric":          "add metrics, such as p95,error-rate",
	"name":            "rename a side, such as etcd/old=Today",
	"no-descriptions": "complete names without describing them",
	"nodes":           "cluster sizes",
	"notes":           "print every workload, metric and warning",
	"of":              "summaries, seconds, samples, server-phases or server-seconds",
	"option":          "set or sweep a driver option",
	"over":            "the parameter or setting on the x axis of a sweep",
	"paired":          "measure the stores in turns, which cancels noise",
	"param":           "set or sweep a workload parameter",
	"plot":            "write a chart (.svg, .png or .pdf)",
	"preset":          "size the chart for a slide or a column",
	"published":       "the results' source, or the name of a bundled set",
	"reason":          "why the change is acceptable (required)",
	"remove":          "remove the keys instead of listing them",
	"repeat":          "run each combination N times; 1 for a quick look",
	"repo":            "the server's git repository",
	"report":          "where to write the report",
	"require":         "a target to meet, such as 'p99<50ms'",
	"retire":          "retire the series that the newest job lacks",
	"set":             "give a value that the table lacks",
	"store":           "stores to benchmark",
	"thorough":        "run the longer form of the suite",
	"threads":         "client thread counts",
	"title":           "replace the title",
	"vs":              "the value of --by that is the baseline",
}

// overview returns the help of the root command, which fits on one screen.
func overview(root *cobra.Command) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n\nExamples:\n%s\n\nCommands:\n", root.Long, root.Example)
	for _, group := range CommandGroups {
		fmt.Fprintf(&b, "  %-24s %s\n", group.title, strings.ReplaceAll(group.Commands, " ", ", "))
	}
	fmt.Fprintf(&b, "\nGlobal flags:\n%s", flagUsages(root.PersistentFlags()))
	b.WriteString("\nMore: benchctl COMMAND -h, benchctl help commands, benchctl help exit-codes\n")
	return b.String()
}

// describeCommands lists the commands by group, each with its summary.
func describeCommands(root *cobra.Command) string {
	summaries := map[string]string{}
	for _, cmd := range root.Commands() {
		summaries[cmd.Name()] = cmd.Short
	}
	var groups []string
	for _, group := range CommandGroups {
		var text strings.Builder
		text.WriteString(group.title + ":\n")
		for name := range strings.FieldsSeq(group.Commands) {
			fmt.Fprintf(&text, "  %-11s %s\n", name, summaries[name])
		}
		groups = append(groups, text.String())
	}
	return strings.Join(groups, "\n")
}

// withShortHelp returns a help function that prints the one-screen texts, and calls `full`
// for everything else.
func withShortHelp(full func(*cobra.Command, []string)) func(*cobra.Command, []string) {
	return func(cmd *cobra.Command, args []string) {
		// The help command passes no arguments.
		onlyShortFlag := len(args) > 0 && !slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "--help") })
		brief, hasBrief := BriefHelps[cmd.CommandPath()]
		switch {
		case !cmd.HasParent():
			_, _ = io.WriteString(cmd.OutOrStdout(), overview(cmd)) // the output keeps its first error
		case hasBrief && onlyShortFlag:
			_, _ = io.WriteString(cmd.OutOrStdout(), brief.text(cmd))
		case cmd.CommandPath() == "benchctl suite run" && (onlyShortFlag || cmd.Flags().NArg() > 0):
			_, _ = io.WriteString(cmd.OutOrStdout(), briefSuiteHelp(cmd))
		default:
			full(cmd, args)
		}
	}
}

// completeHelp completes the arguments of the help command.
func completeHelp(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	of, left, err := cmd.Root().Find(args)
	if err != nil || len(left) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return withPrefix(helpSubjects(of), begun), cobra.ShellCompDirectiveNoFileComp
}

// helpSubjects returns the words that may follow a command's path after `benchctl help`.
func helpSubjects(of *cobra.Command) []string {
	names := Subcommands(of)
	if !of.HasParent() {
		for topic := range helpTopics {
			names = append(names, topic)
		}
	}
	slices.Sort(names)
	return names
}

// briefSuiteHelp returns the output of `suite run NAME -h`, which fits on one screen. Without a valid
// name, it lists the suites.
func briefSuiteHelp(cmd *cobra.Command) string {
	thorough, _ := cmd.Flags().GetBool("thorough") // the flag exists
	suite, spec, err := runcmd.FindSuite(cmd.Flags().Arg(0), thorough)
	if err != nil {
		return describeSuites(cmd)
	}
	_, _ = suite.SetWorkload(&spec, cmd.Flags().Args()[1:], catalog.Catalog{}) // an unknown workload leaves the suite's own
	command := cmd.CommandPath() + " " + suite.Name
	guide := SuiteGuides[suite.Name]
	var b strings.Builder
	cmdenv.WriteHelpRow(&b, suite.Ref()+": ", spec.Summary+".")
	fmt.Fprintf(&b, "\nUsage and example:\n  %s %s\n", command, strings.Join(slices.Concat(suite.Arguments(), []string{"[flags]"}), " "))
	fmt.Fprintf(&b, "  %s %s\n", command, guide.Example)
	var parameters, rest strings.Builder
	settings := writeSuiteParameters(&parameters, spec)
	if suite.MixedWorkload != "" && cmd.Flags().NArg() == 1 {
		cmdenv.WriteHelpRow(&rest, fmt.Sprintf("  %-18s  ", suites.MixParam), "measure one mix with this percentage of reads instead")
	}
	briefHelp{Flags: guide.Flags + " thorough dry-run", defaults: map[string]string{"store": strings.Join(spec.Stores, ",")}}.writeFlags(&rest, cmd)
	if strings.Count(b.String()+parameters.String()+rest.String(), "\n") > BriefHelpLines {
		parameters.Reset()
		parameters.WriteString("\nParameters (--param KEY=VALUE; benchctl workload show explains them):\n")
		cmdenv.WriteHelpRow(&parameters, "  ", strings.Join(settings, " "))
	}
	return b.String() + parameters.String() + rest.String()
}
