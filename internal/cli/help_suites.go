package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/app/suites"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// SuiteGuides holds the parts of each suite's help that its file does not have: the arguments of an
// example, and the flags that matter most.
var SuiteGuides = map[string]struct{ Example, Flags string }{
	"capacity":       {"--store etcd,zookeeper --axis data", "store axis require budget"},
	"choose-a-store": {"--store etcd,zookeeper --repeat 6", "store repeat hardware report"},
	"compare-stores": {"--store etcd,zookeeper --param reads=90", "store nodes threads hardware budget"},
	"etcd-release":   {"old/etcd new/etcd --report comment.md", "budget report"},
	"sizing":         {"--param writes=500 --require 'p99<20ms'", "require store nodes hardware"},
}

func describeSuites(cmd *cobra.Command) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s.\n\nUsage:\n  %s\n\nSuites:\n", cmd.Short, cmd.UseLine())
	for _, name := range suites.Names() {
		_, spec, _ := runcmd.FindSuite(name, false) // the built-in files are valid
		cmdenv.WriteHelpRow(&b, fmt.Sprintf("  %-16s", name), spec.Summary)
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
			cmdenv.WriteHelpRow(b, fmt.Sprintf("  %-18s  ", setting), meaning)
			settings = append(settings, setting)
		}
	}
	return settings
}
