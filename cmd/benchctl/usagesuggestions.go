package main

import (
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/cmd/benchctl/internal/suites"
	"github.com/benchctl/benchctl/core/launch"
	"github.com/benchctl/benchctl/core/spelling"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/workloads"
)

// canonicalArguments turns `run etcd nats` into `run --store etcd,nats`, `run --workload lock` into `run lock`, and
// `run SUITE` into `suite run SUITE`. The archive records that form, because advice and histories parse a command
// where its plugins may be missing.
func (a *app) canonicalArguments(root *cobra.Command, args []string) []string {
	cmd, _, err := root.Find(args)
	if err != nil || a.specSources[cmd] == nil || slices.Contains(args, "--") {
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
		case cmd.Parent() == root && err == nil && !isWorkloadOrFile(args[words[first]]):
			return a.canonicalArguments(root, slices.Insert(slices.Clone(args), words[0], "suite"))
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
		args = a.storesAsFlag(args, words[first:], takesWorkload && flags[workloadFlag] == nil)
	}
	words, flags = scanArguments(cmd, args)
	if takesWorkload && len(words) == first && len(flags[workloadFlag]) == 1 {
		return flagAsArgument(args, flags[workloadFlag][0], words[first-1]+1)
	}
	return args
}

// storeList matches an argument that could be a list of stores, whether or not they are installed.
var storeList = regexp.MustCompile(`^([A-Za-z][\w-]*,?)+$`)

// storesAsFlag moves the arguments that are stores to --store. `words` holds the indexes of the candidates.
// Once the workload is known, any other name is a store, so that a missing plugin gets the error of --store.
func (a *app) storesAsFlag(args []string, words []int, needsWorkload bool) []string {
	if slices.ContainsFunc(words, func(i int) bool { return isWorkloadOrFile(args[i]) }) {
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
		case a.namesStores(arg), !needsWorkload && storeList.MatchString(arg) && !isWorkloadOrFile(arg) && !isSwitchValue:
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

func isWorkloadOrFile(word string) bool {
	info, err := os.Stat(word)
	if err == nil && !info.IsDir() {
		return true
	}
	_, err = workloads.Find(word)
	return err == nil
}

// namesStores reports whether an argument is a list of stores. One installed store is enough, so that
// a misspelled one gets the error of --store.
func (a *app) namesStores(arg string) bool {
	listed := func(store string) bool { return slices.Contains(strings.Split(arg, ","), store) }
	return !isWorkloadOrFile(arg) && slices.ContainsFunc(launch.NewSearch(a.getenv).Names(), listed)
}

// storeMeant returns advice if the argument that should be a workload may be meant as a store, and otherwise "".
func (a *app) storeMeant(cmd *cobra.Command, args []string) string {
	if cmd.Parent() != cmd.Root() && len(args) > 0 {
		suite, _ := suites.Find(args[0]) // an unknown suite takes no workload
		if !suite.TakesWorkload {
			return ""
		}
		args = args[1:]
	}
	if len(args) == 0 || isWorkloadOrFile(args[0]) {
		return ""
	}
	store := spelling.Nearest(strings.ToLower(args[0]), launch.NewSearch(a.getenv).Names())
	if a.namesStores(args[0]) {
		store = args[0]
	}
	switch {
	case store != "":
		return "; to measure " + store + ", name all stores in --store"
	case storeList.MatchString(args[0]) && !resemblesWorkload(args[0]) && !cmd.Flags().Changed("store"):
		return "; if it is a store, its plugin was not found: see `benchctl plugin list`"
	}
	return ""
}

func resemblesWorkload(word string) bool {
	shipped, _ := workloads.All() // on error there is no suggestion
	return slices.ContainsFunc(shipped, func(d *workload.Definition) bool { return spelling.Nearest(word, []string{d.Name}) != "" })
}

// workloadFlag is another way to write the argument WORKLOAD.
const workloadFlag = "workload"

// checkWorkloadFlag rejects a --workload that canonicalArguments could not turn into the argument.
func checkWorkloadFlag(cmd *cobra.Command, args []string) error {
	if !cmd.Flags().Changed(workloadFlag) {
		return nil
	}
	if cmd.Parent() != cmd.Root() {
		suite, err := suites.Find(args[0])
		if err != nil {
			return &usageError{err}
		}
		if !suite.TakesWorkload {
			return usagef("the suite %s has its own workloads: omit --workload", args[0])
		}
	}
	return usagef("name exactly one workload, either as an argument or with --workload")
}

// A synonym holds the names that other tools have for something, and what benchctl has instead.
type synonym struct{ names, instead string }

var (
	removeSynonyms  = []string{"remove", "rm", "delete", "del", "drop", "forget"}
	commandSynonyms = []synonym{
		{"list ls log status", "experiments"},
		{"results summary", "report"},
		{"diff", "compare"},
		{"bench benchmark start", "run"},
		{"resume continue", "run --resume last"},
		{"chart graph", "plot"},
		{"query", "sql"},
		{"stores plugins", "plugin list"},
		{"workloads", "workload list"},
		{"suites", "suite list"},
		{"ui web", "serve"},
	}
	runFlagSynonyms = []synonym{ // of hey, wrk, vegeta and hyperfine
		{"c t concurrency workers", "--threads N"},
		{"z d time", "--duration 10s"},
		{"n requests", "--duration 10s for a run's length, --repeat N or --nodes N"},
		{"r runs count", "--repeat N"},
		{"w", "--warmup 1s"},
		{"q qps", "the workload latency-at-rate with --param rate=N"},
		{"o output format csv export-csv export-json", "--json, --plot FILE, or `benchctl export last -o runs.csv` afterwards"},
	}
	selectionFlagSynonyms = []synonym{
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
			return s.instead
		}
	}
	return ""
}

// commandMeant suggests a command for a word that is not a subcommand, in the form of [spelling.Meant].
func (a *app) commandMeant(cmd *cobra.Command, word string) string {
	_, noSuite := suites.Find(word)
	_, noWorkload := workloads.Find(word)
	command := ""
	switch {
	case noSuite == nil:
		command = "suite run " + word + " -h" // some suites need more arguments
	case slices.Contains(removeSynonyms, word) && (!cmd.HasParent() || cmd.Name() == "archive"):
		command = "archive remove -h"
	case cmd.HasParent():
	case noWorkload == nil || a.namesStores(word):
		command = "run " + word
	default:
		command = insteadOf(word, commandSynonyms)
	}
	if command == "" {
		return spelling.Meant(word, subcommands(cmd))
	}
	return " (did you mean `benchctl " + command + "`?)"
}

// flagInstead returns what replaces another tool's flag, or "".
func (a *app) flagInstead(cmd *cobra.Command, name string) string {
	switch {
	case a.specSources[cmd] != nil:
		return insteadOf(name, runFlagSynonyms)
	case cmd.Annotations[selects] != "":
		return insteadOf(name, selectionFlagSynonyms)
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
	if nearest := spelling.Nearest(name, known); nearest != "" {
		return spelling.Meant("--"+name, []string{"--" + nearest})
	}
	return ""
}
