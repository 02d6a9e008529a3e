package cli

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/escape"
)

// paramsAsFlags returns the --param flags that replace the unknown flags of a command line which are named
// after parameters of its workloads, or "" if there are none.
func paramsAsFlags(a *cmdenv.App, cmd *cobra.Command) string {
	if a.SpecSources[cmd] == nil {
		return ""
	}
	var positional, settings []string
	for i := 0; i < len(a.Args); i++ {
		if !strings.HasPrefix(a.Args[i], "-") {
			positional = append(positional, a.Args[i])
			continue
		}
		name, value, joined := strings.Cut(strings.TrimLeft(a.Args[i], "-"), "=")
		flag := cmd.Flags().Lookup(name)
		if len(name) == 1 {
			flag = cmd.Flags().ShorthandLookup(name)
		}
		takesValue := flag == nil || flag.NoOptDefVal == ""
		if takesValue && !joined && i+1 < len(a.Args) && !strings.HasPrefix(a.Args[i+1], "--") {
			i++
			value = a.Args[i]
		}
		// The flags --clients and --reads take words, whereas the parameters of those names take numbers.
		if flag == nil || isNumber(value) && (name == "clients" || name == "reads") {
			settings = append(settings, name+"="+cmp.Or(value, "VALUE"))
		}
	}
	var flags []string
	for _, setting := range settings {
		name, _, _ := strings.Cut(setting, "=")
		takes := func(w experiment.Workload) bool { return w.Definition.Takes(name) }
		for _, args := range [][]string{positional, slices.Concat(positional, []string{"--param", setting})} { // a parameter can choose a suite's workload
			t, _ := TryArguments(args, a.Getenv) // the command may lack other flags that it needs
			if t.Spec != nil && slices.ContainsFunc(t.Spec.Workloads, takes) {
				flags = append(flags, "--param "+escape.Shell(setting))
				break
			}
		}
	}
	return strings.Join(flags, " ")
}

// checkReadsFlag rejects a number in --reads if that is meant for the workload's parameter of the same name.
func checkReadsFlag(a *cmdenv.App, cmd *cobra.Command) error {
	flag := cmd.Flags().Lookup("reads")
	if flag == nil || !isNumber(strings.Trim(flag.Value.String(), "[]")) {
		return nil
	}
	flags := paramsAsFlags(a, cmd)
	if flags == "" {
		return nil
	}
	return cmdenv.Usagef("--reads chooses the read consistency; to set the workload's parameter, use `%s`", flags)
}
