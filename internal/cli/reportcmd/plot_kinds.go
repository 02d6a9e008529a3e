package reportcmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// mainKinds lists the kinds that the help shows first.
var mainKinds = []string{"answers", "throughput", "latency", "threads", "replication", "failover", "history"}

// kindsHelp lists the kinds of charts.
func kindsHelp() string {
	var b strings.Builder
	list := func(name, help string) {
		fmt.Fprintf(&b, "  %-11s %s\n", name, strings.ReplaceAll(help, "\n", "\n"+strings.Repeat(" ", 14)))
	}
	b.WriteString("The main kinds are:\n\n")
	for _, name := range mainKinds {
		kind, _ := plot.Find(name)
		list(name, kind.Help)
	}
	b.WriteString("\nThe other kinds are:\n\n")
	for _, kind := range plot.All {
		if !slices.Contains(mainKinds, kind.Name) {
			list(kind.Name, kind.Help)
		}
	}
	b.WriteString("\nThe name of a report's slide is a kind too:\n\n")
	for _, slide := range plotting.SlideKinds {
		list(slide.Name, slide.Help)
	}
	return b.String()
}

// checkKindFlags rejects flags that apply only to other kinds of chart.
func checkKindFlags(kind plot.Kind, given func(flag string) bool) error {
	for _, other := range plot.All {
		for _, flag := range other.Flags {
			if given(flag) && !slices.Contains(kind.Flags, flag) {
				return cmdenv.Usagef("--%s applies only to %s, not to %s", flag, kindsWith(flag), kind.Name)
			}
		}
	}
	return nil
}

// kindsWith names the kinds that take a flag.
func kindsWith(flag string) string {
	var names []string
	for _, k := range plot.All {
		if slices.Contains(k.Flags, flag) {
			names = append(names, k.Name)
		}
	}
	return strings.Join(names, ", ")
}

func unknownKind(name string) error {
	suggestion := cmp.Or(suggestKind(name), usererr.DidYouMean(name, plotting.KindNames()))
	return cmdenv.Usagef("unknown chart %q%s; choose from %s", name, suggestion, strings.Join(plotting.KindNames(), ", "))
}

// suggestKind names the chart that shows what a word stands for, or returns "".
func suggestKind(word string) string {
	switch word {
	case "scaling", "scalability":
		return " (`threads` draws the scaling by threads, and `replication` that by nodes)"
	case "nodes":
		return " (`replication` draws the results by nodes)"
	case "cpu", "memory", "disk", "resources", "usage":
		return " (`cost` draws the resource usage)"
	}
	_, err := comparison.ParseMetrics(word)
	if err == nil && word != "" {
		return " (`answers --metric " + word + "` draws that metric)"
	}
	return ""
}
