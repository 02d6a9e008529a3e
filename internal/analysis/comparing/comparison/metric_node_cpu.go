package comparison

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
)

// nodeCPUSource is a [Source] that also derives the metric node-cpu for runs that did not record it.
type nodeCPUSource interface {
	NodeCPU(ctx context.Context, ids ...int64) ([]record.PhaseValue, error)
}

// ReadNodeCPU returns the values of node-cpu by run, or nil if the source cannot derive them.
func ReadNodeCPU(ctx context.Context, from Source, ids []int64) (map[int64][]record.PhaseValue, error) {
	source, ok := from.(nodeCPUSource)
	if !ok {
		return nil, nil
	}
	values, err := source.NodeCPU(ctx, ids...)
	byRun := map[int64][]record.PhaseValue{}
	for _, v := range values {
		byRun[v.RunID] = append(byRun[v.RunID], v)
	}
	return byRun, err
}

// HasSeveralSizes reports whether the runs differ in their number of nodes.
func (m *Measured) HasSeveralSizes() bool {
	return slices.ContainsFunc(m.Runs, func(r record.Run) bool { return r.Nodes != m.Runs[0].Nodes })
}

// valuesWithNodeCPU returns the per-phase values in which the run's node-cpu is to be found.
func (r *ComparedRun) valuesWithNodeCPU() []record.PhaseValue {
	if r.nodeCPU != nil {
		return r.nodeCPU
	}
	return r.PhaseValues
}
