package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
)

// ArgumentAdvice holds the advice for a wrong number of arguments, by command path.
var ArgumentAdvice = map[string]string{
	"benchctl run":              "name one workload or file, and the stores either after it or in --store, as in `benchctl run read-write etcd`",
	"benchctl rerun":            "give an experiment's number or \"last\", as in `benchctl rerun last`; `benchctl experiments` lists them",
	"benchctl suite run":        "name a suite, as in `benchctl suite run choose-a-store`; `benchctl suite list` lists them",
	"benchctl suite show":       "name one suite, as in `benchctl suite show etcd-release`; `benchctl suite list` lists them",
	"benchctl show":             "give a run number or \"last\", as in `benchctl show last`",
	"benchctl explain":          "give one warning code, as in `benchctl explain cpu-steal`",
	"benchctl plot":             "name the kind of chart first, as in `benchctl plot throughput -o a.svg`",
	"benchctl sql":              "write the query in quotes, as in `benchctl sql \"select * from runs\"`",
	"benchctl hosts clean":      "name the hosts, as in `benchctl hosts clean ssh:n1`",
	"benchctl workload show":    "name one workload or one file, as in `benchctl workload show read-write`",
	"benchctl workload check":   "name one file, as in `benchctl workload check ./mine.yaml`",
	"benchctl workload diff":    "name two workloads or files, as in `benchctl workload diff kubernetes@1 kubernetes@2`",
	"benchctl archive merge":    "name the archives to merge, as in `benchctl archive merge theirs.db`",
	"benchctl archive backup":   "name the backup file, as in `benchctl archive backup copy.db`",
	"benchctl archive remove":   "select whole experiments, as in experiment:3; `benchctl experiments` lists them",
	"benchctl archive note":     "give an experiment's number and a quoted text, or '' to clear the note, as in `benchctl archive note 1 'First try'`",
	"benchctl history withdraw": "give the ID that `benchctl history` lists, as in `benchctl history withdraw 5f3a9c01`",
	"benchctl bisect":           "name one workload, as in `benchctl bisect read-write --store etcd --binaries old/etcd,new/etcd`",
	"benchctl plugin describe":  "name one plugin, as in `benchctl plugin describe etcd`; `benchctl plugin list` lists them",
	"benchctl plugin new":       "name the store, as in `benchctl plugin new kv`",
	"benchctl plugin install":   "name one file or one Go package with its version, as in `benchctl plugin install ./benchctl-plugin-mystore`",
	"benchctl plugin check":     "name the plugins, as in `benchctl plugin check etcd zookeeper`; `benchctl plugin list` lists them",
}

// checkArguments replaces cobra's argument count errors with messages that explain the
// expected arguments.
func checkArguments(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if check(cmd, args) == nil {
			return nil
		}
		path := cmd.CommandPath()
		maxArgs := 0
		for n := range args {
			if check(cmd, args[:n+1]) == nil {
				maxArgs = n + 1
			}
		}
		switch {
		case len(args) == 0:
			return cmdenv.Usagef("%s needs an argument: %s", path, ArgumentAdvice[path])
		case check(cmd, append(slices.Clone(args), "")) == nil:
			return cmdenv.Usagef("%s needs another argument: %s", path, ArgumentAdvice[path])
		case maxArgs == 0:
			return cmdenv.Usagef("%s takes no arguments: remove %s", path, strings.Join(quoted(args), " "))
		}
		accepted := strings.Join(quoted(args[:maxArgs]), " ")
		surplus := strings.Join(quoted(args[maxArgs:]), " ")
		return cmdenv.Usagef("%s has too many arguments: after %s, remove %s; %s", path, accepted, surplus, ArgumentAdvice[path])
	}
}

func quoted(words []string) []string {
	var all []string
	for _, word := range words {
		all = append(all, fmt.Sprintf("%q", word))
	}
	return all
}
