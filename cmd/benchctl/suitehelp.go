package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/cmd/benchctl/internal/suites"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/internal/commands/catalog"
)

// suiteGuides holds the parts of each suite's help that its file does not have: the arguments of an
// example, and the flags that matter most.
var suiteGuides = map[string]struct{ example, flags string }{
	"capacity":       {"--store etcd,zookeeper --axis data", "store axis require budget"},
	"choose-a-store": {"--store etcd,zookeeper --repeat 6", "store repeat hardware report"},
	"compare-stores": {"--store etcd,zookeeper --param reads=90", "store nodes threads hardware budget"},
	"etcd-release":   {"old/etcd new/etcd --report comment.md", "budget report"},
	"sizing":         {"--param writes=500 --require 'p99<20ms'", "require store nodes hardware"},
}

// briefSuiteHelp returns the output of `suite run NAME -h`, which fits on one screen. Without a valid
// name, it lists the suites.
func briefSuiteHelp(cmd *cobra.Command) string {
	thorough, _ := cmd.Flags().GetBool("thorough") // the flag exists
	suite, spec, err := findSuite(cmd.Flags().Arg(0), thorough)
	if err != nil {
		return describeSuites(cmd)
	}
	_, _ = suite.SetWorkload(&spec, cmd.Flags().Args()[1:], catalog.Catalog{}) // an unknown workload leaves the suite's own
	command := cmd.CommandPath() + " " + suite.Name
	guide := suiteGuides[suite.Name]
	var b strings.Builder
	writeHelpRow(&b, suite.Ref()+": ", spec.Summary+".")
	fmt.Fprintf(&b, "\nUsage and example:\n  %s %s\n", command, strings.Join(slices.Concat(suite.Arguments(), []string{"[flags]"}), " "))
	fmt.Fprintf(&b, "  %s %s\n", command, guide.example)
	var parameters, rest strings.Builder
	settings := writeSuiteParameters(&parameters, spec)
	if suite.MixedWorkload != "" && cmd.Flags().NArg() == 1 {
		writeHelpRow(&rest, fmt.Sprintf("  %-18s  ", suites.MixParam), "measure one mix with this percentage of reads instead")
	}
	briefHelp{flags: guide.flags + " thorough dry-run", defaults: map[string]string{"store": strings.Join(spec.Stores, ",")}}.writeFlags(&rest, cmd)
	if strings.Count(b.String()+parameters.String()+rest.String(), "\n") > briefHelpLines {
		parameters.Reset()
		parameters.WriteString("\nParameters (--param KEY=VALUE; benchctl workload show explains them):\n")
		writeHelpRow(&parameters, "  ", strings.Join(settings, " "))
	}
	return b.String() + parameters.String() + rest.String()
}

func describeSuites(cmd *cobra.Command) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s.\n\nUsage:\n  %s\n\nSuites:\n", cmd.Short, cmd.UseLine())
	for _, name := range suites.Names() {
		_, spec, _ := findSuite(name, false) // the built-in files are valid
		writeHelpRow(&b, fmt.Sprintf("  %-16s", name), spec.Summary)
	}
	fmt.Fprintf(&b, "\nMore: %[1]s SUITE -h, %[1]s --help\n", cmd.CommandPath())
	return b.String()
}

// writeSuiteParameters lists the parameters that all workloads of a suite take, and those that it raises. It also
// returns them without their meanings.
func writeSuiteParameters(b *strings.Builder, spec experiment.Spec) (settings []string) {
	single := len(spec.Workloads) == 1
	if single {
		fmt.Fprintf(b, "\nParameters of %s (--param KEY=VALUE):\n", spec.Workloads[0].Definition.Ref())
	} else {
		fmt.Fprintf(b, "\nParameters of its %d workloads (--param KEY=VALUE):\n", len(spec.Workloads))
	}
	for i, w := range spec.Workloads {
		for _, p := range w.Definition.Params {
			lacks := func(other experiment.Workload) bool { return !other.Definition.Takes(p.Name) }
			raised := w.Axis != nil && w.Axis.Param == p.Name
			if !raised && (i > 0 || slices.ContainsFunc(spec.Workloads, lacks)) {
				continue
			}
			setting := p.Name
			if single && w.Params[p.Name] != nil {
				setting += "=" + strings.Join(w.Params[p.Name], ",")
			} else if single {
				setting += "=" + p.Default
			}
			meaning, _, _ := strings.Cut(p.Help, "; ")
			if !single && !raised {
				meaning = "replaces the " + p.Name + " of every workload"
			}
			writeHelpRow(b, fmt.Sprintf("  %-18s  ", setting), meaning)
			settings = append(settings, setting)
		}
	}
	return settings
}
