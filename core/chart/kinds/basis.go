package kinds

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/internal/basis"
	"github.com/benchctl/benchctl/core/selection"
)

// charted returns the part of a workload that a chart shows, which is the basis of a conclusion
// about the key that the chart compares. Charts of time show all selected runs.
func (k Kind) charted(l *comparison.Workload, o Options) *comparison.Workload {
	usual := l.Charted()
	var keys []string
	switch k.Name {
	case "history", "timeline":
		return l
	case "throughput", "answers":
		if omitsOnlyPublished(l, usual) {
			return l // they are imported to be drawn beside measured results
		}
	case "verdict":
		if o.By != "" {
			return l.Charted(strings.Split(o.By, ",")...)
		}
	case "threads":
		keys = []string{"threads"}
	case "replication":
		keys = []string{"nodes"}
	case "sweep", "tradeoff", "grid":
		if !slices.ContainsFunc(l.Keys, func(key string) bool { return !basis.IsSubject(key) }) {
			return l // a sweep may be built from several commands, if their conditions agree
		}
		keys = axisKeys(l, usual, o.Over)
	}
	for _, key := range keys {
		if selection.Varies(l.Runs, key) && !selection.Varies(usual.Runs, key) {
			return l.Charted(keys...)
		}
	}
	return usual
}

// omitsOnlyPublished reports whether a part of a workload has all its runs but the published ones.
func omitsOnlyPublished(l, part *comparison.Workload) bool {
	count := func(runs []*comparison.Run) (n int) {
		for _, r := range runs {
			if r.Value(selection.Origin) != "published" {
				n++
			}
		}
		return n
	}
	return count(l.Runs) == count(part.Runs)
}

// axisKeys returns the keys of a chart's axes. If none is requested, and the usual basis has no
// axis, it returns the key that all selected runs would be plotted over.
func axisKeys(l, usual *comparison.Workload, over string) (keys []string) {
	if _, err := swept(usual.Runs, ""); over == "" && err == nil {
		return nil
	}
	for name := range strings.SplitSeq(over, ",") {
		if key, err := swept(l.Runs, name); err == nil {
			keys = append(keys, key)
		}
	}
	return keys
}
