package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
)

// BriefHelpLines is the height that the output of -h never exceeds.
const BriefHelpLines = 30

// A briefHelp is the output of -h for a command whose whole help does not fit a screen.
type briefHelp struct {
	usage     string            // replaces the command's own usage line
	Examples  string            // replaces the command's own examples
	note      string            // what a user must know about the arguments
	Flags     string            // the common flags, separated by spaces
	Summaries map[string]string // for the flags that FlagSummaries lacks, or that mean something else here
	defaults  map[string]string
}

const selectionNote = "SELECT is a store, a workload, an experiment's number, last, previous, or terms such as nodes:3 and since:30d."

// BriefHelps holds the output of -h by command path. Any other command prints its whole help.
var BriefHelps = map[string]briefHelp{
	"benchctl bisect": {
		usage: "benchctl bisect WORKLOAD --store NAME [flags]",
		Examples: `
  benchctl bisect read-write --store etcd --repo etcd --good v3.5.15 \
      --bad v3.5.16 --build 'make build' --binary bin/etcd --metric p99
  benchctl bisect read-write --store etcd --binaries old/etcd,new/etcd`,
		note:      "Run the same command again to resume. The exit code is 6 if the bad end is significantly worse.",
		Flags:     "store repo good bad build binary binaries metric budget dry-run",
		Summaries: map[string]string{"store": "the store whose server is built", "metric": "the metric to follow, such as p99"},
	},
	"benchctl clean": {
		Examples: `
  benchctl clean --store etcd --endpoints etcd.example:2379
  benchctl clean --store etcd --endpoints etcd.example:2379 --remove`,
		note:      "The keys of live runs are never removed. Keys without a heartbeat are removed only if you name their DIRECTORY.",
		Flags:     "store endpoints remove key-prefix option",
		Summaries: map[string]string{"store": "the cluster's store", "endpoints": "the cluster's addresses", "option": "set a driver option"},
	},
	"benchctl compare": {
		usage: "benchctl compare [A B | --by KEY [SELECT] | --baseline FILE [SELECT]] [flags]",
		Examples: `
  benchctl compare etcd zookeeper
  benchctl compare previous last
  benchctl compare 'store:etcd nodes:1' 'store:etcd nodes:3'
  benchctl compare --baseline release.db --fail-on 'throughput<-5%'`,
		note:  selectionNote + " A and B are such selections, and A is the baseline.",
		Flags: "by vs baseline fail-on metric notes format json",
	},
	"benchctl completion bash": {Examples: "  source <(benchctl completion bash)", Flags: "no-descriptions"},
	"benchctl completion zsh":  {Examples: "  source <(benchctl completion zsh)", Flags: "no-descriptions"},
	"benchctl export": {
		Examples: `
  benchctl export last -o summaries.csv
  benchctl export last:1 --format csv --of samples -o samples.csv
  benchctl export --format parquet --of seconds -o lake/`,
		note:      selectionNote,
		Flags:     "format of output",
		Summaries: map[string]string{"format": "one of the formats above", "output": "write to a file, or for parquet to a directory"},
		defaults:  map[string]string{"format": "from FILE's name"},
	},
	"benchctl history": {
		note:  selectionNote + " To pass a gate after an intended regression, see benchctl history accept -h.",
		Flags: "fail-on metric margin notes format json",
	},
	"benchctl history accept": {
		Flags:     "fail-on retire reason",
		Summaries: map[string]string{"fail-on": "accept the results that are beyond this threshold"},
	},
	"benchctl import": {
		usage:     "benchctl import [FILE...] [flags]",
		note:      "FILE is a CSV table with one result in each row, or Go benchmark output. If something is missing, the error gives the flags to add.",
		Flags:     "set column published dry-run",
		Summaries: map[string]string{"dry-run": "show the first rows, and change nothing"},
	},
	"benchctl plot": {
		Examples: `
  benchctl plot threads
  benchctl plot throughput workload:create-set-delete op:set -o writes.pdf
  benchctl plot sweep workload:read-write --over reads -o reads.svg
  benchctl plot all -o charts`,
		note:      selectionNote + " --help describes every KIND.",
		Flags:     "output brief preset metric over title name dark",
		Summaries: map[string]string{"output": "write to a .svg, .png or .pdf file", "metric": "draw these metrics, such as p95,error-rate"},
		defaults:  map[string]string{"output": "KIND.png"},
	},
	"benchctl plugin check": {
		Examples: `
  benchctl plugin check etcd
  benchctl plugin check etcd --nodes 3 --case consistency,watch`,
		Flags:     "case nodes option endpoints",
		Summaries: map[string]string{"nodes": "cluster size", "option": "set a driver option"},
	},
	"benchctl plugin describe": {
		Flags:     "nodes option endpoints json",
		Summaries: map[string]string{"nodes": "cluster size", "option": "set a driver option"},
	},
	"benchctl report": {
		note:      selectionNote,
		Flags:     "output slides notes metric require title name format json",
		Summaries: map[string]string{"output": "write a report with slides to this directory", "slides": "choose and order its slides by name"},
	},
	"benchctl rerun": {
		note:  "EXPERIMENT is a number or last. The archive supplies its settings, and any flag of run replaces one.",
		Flags: "store nodes threads param option repeat require label dry-run",
	},
	"benchctl run": {
		Examples: `
  benchctl run put-then-get etcd --nodes 1 --warmup 1s --duration 3s  # in 10 s
  benchctl run lock etcd zookeeper  # repeats until it has a verdict
  benchctl run read-write --param reads=0,50,100 --plot reads.svg`,
		Flags:    "store nodes threads param option duration repeat paired fault endpoints label plot dry-run",
		defaults: map[string]string{"store": "raftembed", "nodes": "1,3, if supported", "threads": "10"},
	},
	"benchctl runs": {
		note:  selectionNote + " Commas separate alternatives, 10..50 is a range, and NOT excludes.",
		Flags: "all json",
	},
	"benchctl sql": {
		note:      "The query is read-only. .tables and .schema describe the archive. Start with leads, sizings, results and samples.",
		Flags:     "format timeout",
		Summaries: map[string]string{"format": "table, csv, json or markdown", "timeout": "abort the query after this time"},
	},
	"benchctl workload list": {
		Flags: "store nodes option format",
		Summaries: map[string]string{
			"store":  "show which workloads these stores can run",
			"nodes":  "cluster size",
			"option": "set a driver option",
			"format": "table, markdown or json",
		},
	},
}

func (h briefHelp) text(cmd *cobra.Command) string {
	var b strings.Builder
	cmdenv.WriteHelpRow(&b, "", cmd.Short+".")
	fmt.Fprintf(&b, "\nUsage:\n  %s\n", cmp.Or(h.usage, cmd.UseLine()))
	if h.note != "" {
		b.WriteString("\n")
		cmdenv.WriteHelpRow(&b, "", h.note)
	}
	fmt.Fprintf(&b, "\nExamples:\n%s\n", cmp.Or(strings.TrimPrefix(h.Examples, "\n"), cmd.Example))
	h.writeFlags(&b, cmd)
	return b.String()
}

func (h briefHelp) writeFlags(b *strings.Builder, cmd *cobra.Command) {
	fmt.Fprintf(b, "\nCommon flags (%s --help lists all):\n", cmd.CommandPath())
	synopses := map[string]string{}
	width := 0
	for name := range strings.FieldsSeq(h.Flags) {
		flag := cmd.Flags().Lookup(name)
		value, _ := pflag.UnquoteUsage(flag)
		synopses[name] = "--" + name + " " + value
		if flag.Shorthand != "" {
			synopses[name] = "-" + flag.Shorthand + " " + value
		}
		width = max(width, len(synopses[name]))
	}
	for name := range strings.FieldsSeq(h.Flags) {
		summary := cmp.Or(h.Summaries[name], FlagSummaries[name])
		if h.defaults[name] != "" {
			summary += " (default " + h.defaults[name] + ")"
		}
		cmdenv.WriteHelpRow(b, fmt.Sprintf("  %-*s  ", width, synopses[name]), summary)
	}
}
