package runcmd

import (
	"fmt"
	"io"
	"slices"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Notify prints the worst risk to a cluster and the bound on its storage, in two lines and once per command.
func (p *progress) Notify(n quota.Notice) {
	var risk string
	switch {
	case n.MemoryRisk:
		risk = "any load can kill a server whose heap exceeds its container's memory"
	case n.Policy.Budget > 0 && n.KeepsSpace:
		risk = "the load can fill the storage, and removed keys keep their space"
	case n.Policy.Budget > 0:
		risk = "the load can take down a server that is short of memory or storage"
	case n.KeepsSpace:
		risk = "the load uses storage that removing its keys does not free"
	default:
		return
	}
	budget := format.Size(n.Policy.Budget)
	bound := "Writes keep to a budget of " + budget
	switch {
	case n.Policy.Budget == 0:
		bound = "A run stops before " + format.Size(int64(quota.StopAt*float64(n.Policy.Limit))) + " is in use"
	case n.SizesIgnored:
		bound = "Your sizes did not raise the " + budget + " budget"
	}
	p.Notices.Once(fmt.Sprintf("%s: %s.\n%s (--storage-limit); see --dry-run.", n.Driver, risk, bound), p.Left)
}

// printSafetyReviews prints what an experiment will do to each existing cluster.
func printSafetyReviews(w io.Writer, reviews []safety.Review) {
	for _, r := range reviews {
		fmt.Fprintf(w, "\n%s accepts benchctl's connection.\n", r.Cluster)
		line := func(label, text string) { fmt.Fprintf(w, "  %-15s %s\n", label, text) }
		for _, name := range r.OtherNames {
			line("shared with:", name+", which counts as the same cluster")
		}
		line("members:", r.Members)
		line("writes:", r.Writes)
		line("storage:", r.Storage)
		if r.StorageAdvice != "" {
			line("", cmdenv.Remedies[usererr.GiveStorageLimit]+r.StorageAdvice)
		}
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
func withClusterSizes(runs []experiment.PlannedRun, reviews []safety.Review) []experiment.PlannedRun {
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
