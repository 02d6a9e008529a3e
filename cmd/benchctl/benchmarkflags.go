package main

import (
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/dimension"
)

// benchmarkFlag is a flag of etcd's `benchmark` tool, and what replaces it. N stands for its value.
type benchmarkFlag struct{ name, instead string }

// benchmarkFlags is also a table in docs/stores/etcd.md.
var benchmarkFlags = []benchmarkFlag{
	{"clients", "`--threads N`"},
	{"conns", "`--option etcd.connections=N`"},
	{"total", "`--duration 10s`, or `total-ops: N` in a workload file"},
	{"val-size", "`--param size=N`"},
	{"key-space-size", "the workload `read-write` with `--param keys=N`"},
	{"key-size", "`length: N` in the keys of a workload file"},
	{"rate", "the workload `latency-at-rate` with `--param rate=N`"},
	{"target-leader", "`--clients leader`"},
	{"consistency", "`--reads linearizable` or `--reads sequential`"},
}

func isNumber(text string) bool {
	_, err := strconv.ParseUint(text, 10, 64)
	return err == nil
}

// translateBenchmarkFlags returns the equivalents of the flags of etcd's `benchmark` tool among the
// arguments of a command that measures, or "" if there are none.
func translateBenchmarkFlags(cmd *cobra.Command, args []string) string {
	if cmd.Flags().Lookup("threads") == nil {
		return ""
	}
	var advice []string
	for i, arg := range args {
		name, value, joined := strings.Cut(arg, "=")
		if !joined && i+1 < len(args) {
			value = args[i+1]
		}
		at := slices.IndexFunc(benchmarkFlags, func(f benchmarkFlag) bool { return "--"+f.name == name })
		if at < 0 || name == "--"+dimension.Clients.Key && !isNumber(value) {
			continue
		}
		instead := benchmarkFlags[at].instead
		if isNumber(value) {
			instead = strings.ReplaceAll(instead, "N", value)
		}
		advice = append(advice, "for "+name+" use "+instead)
	}
	if advice == nil {
		return ""
	}
	return "etcd's benchmark tool has other flags than benchctl: " + strings.Join(advice, "; ")
}

// checkClientsFlag rejects a number in --clients, which is a placement here and a count in etcd's tool.
func (a *app) checkClientsFlag(cmd *cobra.Command) error {
	flag := cmd.Flags().Lookup(dimension.Clients.Key)
	if flag == nil || !isNumber(flag.Value.String()) {
		return nil
	}
	return usagef("--clients chooses the nodes that clients connect to, not their number; %s", translateBenchmarkFlags(cmd, a.args))
}
