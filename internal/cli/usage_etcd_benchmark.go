package cli

import (
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/dimension"
)

// benchmarkFlag is a flag of etcd's `benchmark` tool, and what replaces it. N stands for its value.
type benchmarkFlag struct {
	Name    string
	Instead string
	// tried lists the flags that may replace it, the best first. Instead describes the last.
	tried []string
	// example holds arguments of `run` with which the last of `tried` works.
	example string
}

// BenchmarkFlags lists the flags of etcd's `benchmark` tool that get advice. docs/stores/etcd.md has the same table.
var BenchmarkFlags = []benchmarkFlag{
	{"clients", "`--threads N`", []string{"--param clients=N", "--threads N"}, "read-write"},
	{"conns", "`--option etcd.connections=N`", []string{"--option etcd.connections=N"}, "--store etcd"},
	{"total", "`--duration 10s`, or `total-ops: N` in a workload file", []string{"--duration 10s"}, "read-write"},
	{"val-size", "`--param size=N`", []string{"--param value-size=N", "--param size=N"}, "read-write"},
	{"key-space-size", "the workload `read-write` with `--param keys=N`", []string{"--param keys=N"}, "read-write"},
	{"key-size", "`length: N` in the keys of a workload file", nil, ""},
	{"target-leader", "`--clients leader`", nil, ""},
	{"consistency", "`--reads linearizable` or `--reads sequential`", nil, ""},
}

// translate returns the replacement that a command line accepts, or else a whole command that accepts it.
func (f benchmarkFlag) translate(value string, accepts func(flag string) bool) string {
	if !isNumber(value) {
		return f.Instead
	}
	instead := strings.ReplaceAll(f.Instead, "N", value)
	for i, pattern := range f.tried {
		flag := strings.ReplaceAll(pattern, "N", value)
		accepted := accepts(flag)
		switch {
		case accepted && strings.HasPrefix(instead, "`"+flag):
			return instead
		case accepted:
			return "`" + flag + "`"
		case i == len(f.tried)-1:
			return "a command such as `benchctl run " + f.example + " " + flag + "`"
		}
	}
	return instead
}

func isNumber(text string) bool {
	_, err := strconv.ParseUint(text, 10, 64)
	return err == nil
}

// translateBenchmarkFlags returns the equivalents of the flags of etcd's `benchmark` tool among the
// arguments of a command that measures, or "" if there are none.
func translateBenchmarkFlags(a *cmdenv.App, cmd *cobra.Command) string {
	if cmd.Flags().Lookup("threads") == nil {
		return ""
	}
	values, own := SplitBenchmarkFlags(a.Args)
	without, otherMistake := TryArguments(own, a.Getenv)
	accepts := func(flag string) bool {
		_, err := TryArguments(slices.Concat(own, strings.Fields(flag)), a.Getenv)
		return err == nil || otherMistake != nil && err.Error() == otherMistake.Error()
	}
	var advice []string
	for _, f := range BenchmarkFlags {
		value, given := values[f.Name]
		if without.Spec == nil {
			f.tried = nil // no trial can tell the replacements apart
		}
		if given {
			advice = append(advice, "for --"+f.Name+" use "+f.translate(value, accepts))
		}
	}
	if advice == nil {
		return ""
	}
	return "etcd's benchmark tool has other flags than benchctl: " + strings.Join(advice, "; ")
}

// SplitBenchmarkFlags returns the values of the flags of etcd's tool by name, and the other arguments.
func SplitBenchmarkFlags(args []string) (values map[string]string, own []string) {
	values = map[string]string{}
	for i := 0; i < len(args); i++ {
		name, value, joined := strings.Cut(args[i], "=")
		last := i
		if !joined && i+1 < len(args) && name != "--target-leader" {
			last++
			value = args[last]
		}
		foreign := slices.ContainsFunc(BenchmarkFlags, func(f benchmarkFlag) bool { return "--"+f.Name == name })
		if !foreign || name == "--"+dimension.Clients.Key && !isNumber(value) {
			own = append(own, args[i])
			continue
		}
		values[strings.TrimPrefix(name, "--")] = value
		i = last
	}
	return values, own
}

// checkClientsFlag rejects a number in --clients, which is a placement here and a count in etcd's tool.
func checkClientsFlag(a *cmdenv.App, cmd *cobra.Command) error {
	flag := cmd.Flags().Lookup(dimension.Clients.Key)
	if flag == nil || !isNumber(flag.Value.String()) {
		return nil
	}
	return cmdenv.Usagef("--clients chooses the nodes that clients connect to, not their number; %s", translateBenchmarkFlags(a, cmd))
}
