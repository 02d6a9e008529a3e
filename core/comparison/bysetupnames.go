package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// This file names the operations behind the findings about setups.

// splitsWritesAndReads reports whether the workload measures one phase of writes, and then one of reads.
func (g *setupGrid) splitsWritesAndReads() bool {
	only := func(unit resultUnit, kind sample.Dependency) bool {
		op, err := sample.ParseOp(unit[0].Op)
		return len(unit) == 1 && err == nil && op.DependsOn() == kind && op.Writes() == (kind == sample.OnWrites)
	}
	if len(g.units) != 2 || g.Workload.Mixed() {
		return false
	}
	return only(g.units[0], sample.OnWrites) && only(g.units[1], sample.OnReads)
}

// labelWritesAndReads gives the two results of such a workload their names for people.
func labelWritesAndReads(results []*unitResult) {
	for i, label := range []string{finding.Writes, finding.Reads} {
		r := results[i]
		r.label = label
		r.operations = slices.Clone(r.operations)
		r.operations[0].Name = label
	}
}

// subject names the operations of an experiment that runs until its headline is decided. A suite
// usually chose them, so the reader cannot be assumed to know them.
func (g *setupGrid) subject() string {
	if !repeatsUntilHeadline(g.Workload.Rows) || g.splitsWritesAndReads() {
		return ""
	}
	var names []string
	for _, op := range slices.Concat(g.units...) {
		if !slices.Contains(names, op.Op) {
			names = append(names, op.Op)
		}
	}
	return nameIf(len(g.units) == 1 && len(names) > 1, "a mix of ") + finding.List(names)
}
