package cli

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/app/suites"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/workloads"
)

// canonicalArguments turns `run etcd nats` into `run --store etcd,nats`, `run --workload lock` into `run lock`, and
// `run SUITE` into `suite run SUITE`. The archive records that form, because advice and histories parse a command
// where its plugins may be missing.
func canonicalArguments(a *cmdenv.App, root *cobra.Command, args []string) []string {
	cmd, _, err := root.Find(args)
	if err != nil || a.SpecSources[cmd] == nil || slices.Contains(args, "--") {
		return args
	}
	words, flags := scanArguments(cmd, args)
	first := strings.Count(cmd.CommandPath(), " ")
	if len(words) < first || flags["resume"] != nil {
		return args
	}
	takesWorkload := true
	if len(words) > first {
		name, _, _ := strings.Cut(args[words[first]], "@") // `suite run` explains a version that has been removed
		suite, err := suites.Find(name)
		switch {
		case cmd.Parent() == root && err == nil && !runcmd.IsWorkloadOrFile(args[words[first]]):
			return canonicalArguments(a, root, slices.Insert(slices.Clone(args), words[0], "suite"))
		case cmd.Parent() == root:
		case err != nil, len(suite.Binaries) > 0:
			return args
		default:
			takesWorkload = suite.TakesWorkload
			first++ // the suite's name
		}
	} else if cmd.Parent() != root {
		return args
	}
	if flags["store"] == nil {
		args = storesAsFlag(a, args, words[first:], takesWorkload && flags[runcmd.WorkloadFlag] == nil)
	}
	words, flags = scanArguments(cmd, args)
	if takesWorkload && len(words) == first && len(flags[runcmd.WorkloadFlag]) == 1 {
		return flagAsArgument(args, flags[runcmd.WorkloadFlag][0], words[first-1]+1)
	}
	return args
}

// storesAsFlag moves the arguments that are stores to --store. `words` holds the indexes of the candidates.
// Once the workload is known, any other name is a store, so that a missing plugin gets the error of --store.
func storesAsFlag(a *cmdenv.App, args []string, words []int, needsWorkload bool) []string {
	if slices.ContainsFunc(words, func(i int) bool { return runcmd.IsWorkloadOrFile(args[i]) }) {
		needsWorkload = false
	}
	var rest, stores []string
	at := 0
	for i, arg := range args {
		if !slices.Contains(words, i) {
			rest = append(rest, arg)
			continue
		}
		isSwitchValue := arg == "true" || arg == "false"
		switch {
		case arg == "vs" && stores != nil:
		case runcmd.NamesStores(a, arg), !needsWorkload && runcmd.StoreList.MatchString(arg) && !runcmd.IsWorkloadOrFile(arg) && !isSwitchValue:
			stores = append(stores, strings.TrimSuffix(arg, ","))
		default:
			rest = append(rest, arg)
			needsWorkload = false
		}
		at = len(rest)
	}
	if stores == nil {
		return args
	}
	return slices.Insert(rest, at, "--store", strings.Join(stores, ","))
}

// flagAsArgument removes the flag at one index, and inserts its value as an argument at another.
func flagAsArgument(args []string, from, to int) []string {
	end := from + 1
	_, value, joined := strings.Cut(args[from], "=")
	if !joined && end < len(args) {
		value = args[end]
		end++
	}
	if value == "" || strings.HasPrefix(value, "-") {
		return args
	}
	if from < to {
		return slices.Concat(args[:from], args[end:to], []string{value}, args[to:])
	}
	return slices.Concat(args[:to], []string{value}, args[to:from], args[end:])
}

// scanArguments returns the indexes of the arguments that are neither flags nor their values, and those of the flags by name.
func scanArguments(cmd *cobra.Command, args []string) (words []int, flags map[string][]int) {
	flags = map[string][]int{}
	for i := 0; i < len(args); i++ {
		if !strings.HasPrefix(args[i], "-") {
			words = append(words, i)
			continue
		}
		name, _, joined := strings.Cut(strings.TrimPrefix(args[i], "--"), "=")
		flags[name] = append(flags[name], i)
		if flag := cmd.Flag(name); flag != nil && flag.NoOptDefVal == "" && !joined {
			i++
		}
	}
	return words, flags
}

// A synonym holds the names that other tools have for something, and what benchctl has instead.
type synonym struct{ names, Instead string }

var (
	removeSynonyms = []string{"remove", "rm", "delete", "del", "drop", "forget"}
	// CommandSynonyms suggests a command in place of an unknown one.
	CommandSynonyms = []synonym{
		{"list ls log status", "experiments"},
		{"results summary", "report"},
		{"diff", "compare"},
		{"bench benchmark start", "run"},
		{"repeat again redo", "rerun last"},
		{"resume continue", "run --resume last"},
		{"chart graph", "plot"},
		{"query", "sql"},
		{"stores plugins", "plugin list"},
		{"workloads", "workload list"},
		{"suites", "suite list"},
		{"ui web", "serve"},
	}
	// RunFlagSynonyms suggests replacements for the flags of hey, wrk, vegeta and hyperfine.
	RunFlagSynonyms = []synonym{
		{"c t concurrency workers", "--threads N"},
		{"z d time", "--duration 10s"},
		{"n requests", "--duration 10s for a run's length, --repeat N or --nodes N"},
		{"r runs count", "--repeat N"},
		{"w", "--warmup 1s"},
		{"q qps", "the workload latency-at-rate with --param rate=N"},
		{"o output format csv export-csv export-json", "--json, --plot FILE, or `benchctl export last -o runs.csv` afterwards"},
	}
	// SelectionFlagSynonyms suggests a selection in place of an unknown flag.
	SelectionFlagSynonyms = []synonym{
		{"n limit last", "a selection such as last:5"},
		{"since after", "a selection such as since:yesterday"},
		{"until before", "a selection such as until:yesterday"},
		{"store workload nodes threads", "a selection such as store:etcd workload:lock nodes:3 threads:10"},
		{"experiment run", "a selection such as experiment:3 or run:7"},
	}
)

func insteadOf(name string, synonyms []synonym) string {
	for _, s := range synonyms {
		if slices.Contains(strings.Fields(s.names), name) {
			return s.Instead
		}
	}
	return ""
}

// commandMeant suggests a command for a word that is not a subcommand, in the form of [usererr.DidYouMean].
func commandMeant(a *cmdenv.App, cmd *cobra.Command, word string) string {
	_, noSuite := suites.Find(word)
	_, noWorkload := workloads.Find(word)
	command := ""
	switch {
	case noSuite == nil:
		command = "suite run " + word + " -h" // some suites need more arguments
	case slices.Contains(removeSynonyms, word) && (!cmd.HasParent() || cmd.Name() == "archive"):
		command = "archive remove -h"
	case cmd.HasParent():
	case noWorkload == nil || runcmd.NamesStores(a, word):
		command = "run " + word
	default:
		command = insteadOf(word, CommandSynonyms)
	}
	if command == "" {
		return usererr.DidYouMean(word, Subcommands(cmd))
	}
	return " (did you mean `benchctl " + command + "`?)"
}

// flagInstead returns what replaces another tool's flag, or "".
func flagInstead(a *cmdenv.App, cmd *cobra.Command, name string) string {
	switch {
	case a.SpecSources[cmd] != nil:
		return insteadOf(name, RunFlagSynonyms)
	case cmd.Annotations[cmdenv.Selects] != "":
		return insteadOf(name, SelectionFlagSynonyms)
	}
	return ""
}

// flagMeant suggests the closest flag if err is about an unknown long flag.
func flagMeant(cmd *cobra.Command, err error) string {
	var unknown *pflag.NotExistError
	if !errors.As(err, &unknown) || unknown.GetSpecifiedShortnames() != "" {
		return ""
	}
	name := unknown.GetSpecifiedName()
	var known []string
	add := func(flag *pflag.Flag) { known = append(known, flag.Name) }
	cmd.Flags().VisitAll(add)
	cmd.InheritedFlags().VisitAll(add)
	if nearest := usererr.NearestWord(name, known); nearest != "" {
		return usererr.DidYouMean("--"+name, []string{"--" + nearest})
	}
	return ""
}
