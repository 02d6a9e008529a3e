package main

import (
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/cmd/benchctl/internal/suites"
	"github.com/benchctl/benchctl/core/launch"
	"github.com/benchctl/benchctl/core/spelling"
	"github.com/benchctl/benchctl/workloads"
)

// canonicalArguments turns `run etcd nats` into `run --store etcd,nats`, and `run SUITE` into `suite run SUITE`.
// The archive records that form, because advice and histories parse a command where its plugins may be missing.
func (a *app) canonicalArguments(root *cobra.Command, args []string) []string {
	cmd, _, err := root.Find(args)
	if err != nil || a.specSources[cmd] == nil || slices.Contains(args, "--") {
		return args
	}
	words, flags := scanArguments(cmd, args)
	first := strings.Count(cmd.CommandPath(), " ")
	if len(words) <= first || slices.Contains(flags, "resume") {
		return args
	}
	suite, err := suites.Find(args[words[first]])
	if cmd.Parent() != root {
		first++ // the suite's name
	} else if err == nil && !isWorkloadOrFile(args[words[first]]) {
		return a.canonicalArguments(root, slices.Insert(slices.Clone(args), words[0], "suite"))
	}
	if len(suite.Binaries) > 0 || slices.Contains(flags, "store") {
		return args
	}
	var rest, stores []string
	at := 0
	for i, arg := range args {
		if !slices.Contains(words[first:], i) {
			rest = append(rest, arg)
			continue
		}
		if a.namesStores(arg) {
			stores = append(stores, strings.TrimSuffix(arg, ","))
		} else if arg != "vs" || stores == nil {
			rest = append(rest, arg)
		}
		at = len(rest)
	}
	if stores == nil {
		return args
	}
	return slices.Insert(rest, at, "--store", strings.Join(stores, ","))
}

// scanArguments returns the indexes of the arguments that are neither flags nor their values, and the flags' names.
func scanArguments(cmd *cobra.Command, args []string) (words []int, flags []string) {
	for i := 0; i < len(args); i++ {
		if !strings.HasPrefix(args[i], "-") {
			words = append(words, i)
			continue
		}
		name, _, joined := strings.Cut(strings.TrimPrefix(args[i], "--"), "=")
		flags = append(flags, name)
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

// storeMeant returns advice if an argument that should be a workload resembles a store, and otherwise "".
func (a *app) storeMeant(arg string) string {
	store := spelling.Nearest(strings.ToLower(arg), launch.NewSearch(a.getenv).Names())
	if a.namesStores(arg) {
		store = arg
	}
	if store == "" || isWorkloadOrFile(arg) {
		return ""
	}
	return "; to measure " + store + ", name all stores in --store"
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
