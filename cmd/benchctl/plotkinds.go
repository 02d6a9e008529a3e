package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/spelling"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// mainKinds lists the kinds that the help shows first.
var mainKinds = []string{"throughput", "threads", "replication", "latency", "history", "timeline"}

// slideKind is a slide whose name is not in [kinds.All].
type slideKind struct {
	name string
	of   string // the kind whose brief form it is; empty for a table
	help string
}

var slideKinds = []slideKind{
	{"review", "", "the table with which a report begins"},
	{"features", "", "the table of each store's features"},
	{"stores", "answers", "the stores in the main setup"},
	{"settings", "sweep", "the values of a varied setting"},
	{"over-time", "history", "what changed between experiments"},
}

// kindNames returns every value of KIND.
func kindNames() []string {
	names := kinds.Names()
	for _, slide := range slideKinds {
		names = append(names, slide.name)
	}
	slices.Sort(names)
	return names
}

// findKind returns the chart with the name of a kind or of a slide.
func findKind(name string) (kinds.Chosen, error) {
	kind, ok := kinds.Find(name)
	if ok {
		return kinds.Chosen{Kind: kind}, nil
	}
	i := slices.IndexFunc(slideKinds, func(s slideKind) bool { return s.name == name })
	if i < 0 {
		suggestion := cmp.Or(suggestKind(name), spelling.Meant(name, kindNames()))
		return kinds.Chosen{}, usagef("unknown chart %q%s; choose from %s", name, suggestion, strings.Join(kindNames(), ", "))
	}
	kind, ok = kinds.Find(slideKinds[i].of)
	if !ok {
		kind = kinds.Kind{Name: name, Flags: []string{"brief"}}
	}
	options := kinds.Options{Brief: true}
	if name == "settings" {
		options.Over = kinds.OverSettings
	}
	return kinds.Chosen{Kind: kind, Options: options}, nil
}

func isTable(kind kinds.Kind) bool {
	return slices.ContainsFunc(slideKinds, func(s slideKind) bool { return s.name == kind.Name && s.of == "" })
}

func isOfSizing(kind kinds.Kind) bool {
	return slices.ContainsFunc(kinds.OfSizing(), func(k kinds.Chosen) bool { return k.Name == kind.Name })
}

// kindsHelp lists the kinds of charts.
func kindsHelp() string {
	var b strings.Builder
	list := func(name, help string) {
		fmt.Fprintf(&b, "  %-11s %s\n", name, strings.ReplaceAll(help, "\n", "\n"+strings.Repeat(" ", 14)))
	}
	b.WriteString("The main kinds are:\n\n")
	for _, name := range mainKinds {
		kind, _ := kinds.Find(name)
		list(name, kind.Help)
	}
	b.WriteString("\nThe other kinds are:\n\n")
	for _, kind := range kinds.All {
		if !slices.Contains(mainKinds, kind.Name) {
			list(kind.Name, kind.Help)
		}
	}
	b.WriteString("\nThe name of a report's slide is a kind too:\n\n")
	for _, slide := range slideKinds {
		list(slide.name, slide.help)
	}
	return b.String()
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
	return phrase.If(err == nil && word != "", " (`answers --metric "+word+"` draws that metric)")
}

// checkKindFlags rejects flags that apply only to other kinds of chart.
func checkKindFlags(kind kinds.Kind, given func(flag string) bool) error {
	for _, other := range kinds.All {
		for _, flag := range other.Flags {
			if given(flag) && !slices.Contains(kind.Flags, flag) {
				return usagef("--%s applies only to %s, not to %s", flag, kindsWith(flag), kind.Name)
			}
		}
	}
	return nil
}

// kindsWith names the kinds that take a flag.
func kindsWith(flag string) string {
	var names []string
	for _, k := range kinds.All {
		if slices.Contains(k.Flags, flag) {
			names = append(names, k.Name)
		}
	}
	return strings.Join(names, ", ")
}
