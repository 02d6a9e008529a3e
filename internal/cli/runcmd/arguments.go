package runcmd

import (
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/app/suites"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

// StoreList matches an argument that could be a list of stores, whether or not they are installed.
var StoreList = regexp.MustCompile(`^([A-Za-z][\w-]*,?)+$`)

// IsWorkloadOrFile reports whether a word names a shipped workload or an existing file.
func IsWorkloadOrFile(word string) bool {
	info, err := os.Stat(word)
	if err == nil && !info.IsDir() {
		return true
	}
	_, err = workloads.Find(word)
	return err == nil
}

// NamesStores reports whether an argument is a list of stores. One installed store is enough, so that
// a misspelled one gets the error of --store.
func NamesStores(a *cmdenv.App, arg string) bool {
	listed := func(store string) bool { return slices.Contains(strings.Split(arg, ","), store) }
	return !IsWorkloadOrFile(arg) && slices.ContainsFunc(launch.NewSearch(a.Getenv).Names(), listed)
}

// storeMeant returns advice if the argument that should be a workload may be meant as a store, and otherwise "".
func storeMeant(a *cmdenv.App, cmd *cobra.Command, args []string) string {
	if cmd.Parent() != cmd.Root() && len(args) > 0 {
		suite, _ := suites.Find(args[0]) // an unknown suite takes no workload
		if !suite.TakesWorkload {
			return ""
		}
		args = args[1:]
	}
	if len(args) == 0 || IsWorkloadOrFile(args[0]) {
		return ""
	}
	store := usererr.NearestWord(strings.ToLower(args[0]), launch.NewSearch(a.Getenv).Names())
	if NamesStores(a, args[0]) {
		store = args[0]
	}
	switch {
	case store != "":
		return "; to measure " + store + ", name all stores in --store"
	case StoreList.MatchString(args[0]) && !resemblesWorkload(args[0]) && !cmd.Flags().Changed("store"):
		return "; if it is a store, its plugin was not found: see `benchctl plugin list`"
	}
	return ""
}

func resemblesWorkload(word string) bool {
	shipped, _ := workloads.All() // on error there is no suggestion
	return slices.ContainsFunc(shipped, func(d *workload.Definition) bool { return usererr.NearestWord(word, []string{d.Name}) != "" })
}

// checkWorkloadFlag rejects a --workload that canonicalArguments could not turn into the argument.
func checkWorkloadFlag(cmd *cobra.Command, args []string) error {
	if !cmd.Flags().Changed(WorkloadFlag) {
		return nil
	}
	if cmd.Parent() != cmd.Root() {
		suite, err := suites.Find(args[0])
		if err != nil {
			return &cmdenv.UsageError{Err: err}
		}
		if !suite.TakesWorkload {
			return cmdenv.Usagef("the suite %s has its own workloads: omit --workload", args[0])
		}
	}
	return cmdenv.Usagef("name exactly one workload, either as an argument or with --workload")
}
