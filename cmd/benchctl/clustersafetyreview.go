package main

import (
	"fmt"
	"io"
	"slices"

	"github.com/benchctl/benchctl/core/experiment"
)

// printSafetyReviews prints what an experiment will do to each existing cluster.
func printSafetyReviews(w io.Writer, reviews []experiment.SafetyReview) {
	for _, r := range reviews {
		fmt.Fprintf(w, "\n%s accepts benchctl's connection.\n", r.Cluster)
		line := func(label, text string) { fmt.Fprintf(w, "  %-15s %s\n", label, text) }
		for _, name := range r.OtherNames {
			line("shared with:", name+", which counts as the same cluster")
		}
		line("members:", r.Members)
		line("writes:", r.Writes)
		line("storage:", r.Storage)
		if r.Connections != "" {
			line("connections:", r.Connections)
		}
		line("stays behind:", r.Remains)
		label := "other clients:"
		for _, effect := range r.Effects {
			line(label, effect)
			label = ""
		}
		for _, effect := range r.Omitted {
			line("", fmt.Sprintf("with --allow %s, benchctl %s", effect, effect.Consequence()))
		}
	}
}

// withClusterSizes returns the runs with the node counts that their existing clusters report.
func withClusterSizes(runs []experiment.Run, reviews []experiment.SafetyReview) []experiment.Run {
	runs = slices.Clone(runs)
	for _, r := range reviews {
		for i := range runs {
			if r.Nodes > 0 && r.Covers(runs[i]) {
				runs[i].Nodes = r.Nodes
			}
		}
	}
	return runs
}
