package design

import (
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/load"
)

// NeedsDisks reports whether a load needs a cluster on fault-injecting disks. The load may be nil.
func NeedsDisks(l *load.Load) bool {
	return l != nil && slices.ContainsFunc(l.Phases, func(p load.Phase) bool { return slices.ContainsFunc(p.Faults, load.PlannedFault.NeedsDisk) })
}

// ClusterKey returns a key that is equal for runs that can share a cluster. The run's load is nil
// if its workload cannot be read.
func (r RunTerms) ClusterKey(l *load.Load) string {
	values := make([]string, len(dimension.All))
	for i, d := range dimension.All {
		values[i] = runDimensions.Value(&r, d)
	}
	key := fmt.Sprintf("%q %d %q %q %q %q %t %t %t",
		r.Store, r.Nodes, values, r.Options, r.Env, r.Endpoints, NeedsDisks(l), r.NoServerMetrics, l != nil && l.Bulk())
	if l != nil && l.LargeData {
		key += " large-data"
	}
	if l != nil && l.SessionTimeout > 0 {
		key += " session-timeout=" + l.SessionTimeout.String()
	}
	return key
}

// SeriesKey returns a key that is equal for the repeats of one combination of settings.
func (r RunTerms) SeriesKey(l *load.Load) string {
	return fmt.Sprintf("%s %q %d %q %q %t", r.ClusterKey(l), r.Setup, r.Threads, r.Workload, r.Params, r.Paired) + r.Axis
}

// ComparisonKey returns a key that is equal for runs that are compared with each other.
func (r RunTerms) ComparisonKey() string {
	return fmt.Sprintf("%q %q %d %d %t", r.Workload, r.Params, r.Threads, r.Nodes, r.Paired)
}

// ClusterKey is like [RunTerms.ClusterKey], but also distinguishes masked secrets.
func (p *Plan) ClusterKey(position int, l *load.Load) string {
	return p.Runs[position].ClusterKey(l) + p.secretsKey(position)
}

// SeriesKey is like [RunTerms.SeriesKey], but also distinguishes masked secrets. It needs no load,
// because within a plan the workload and its parameters determine the load.
func (p *Plan) SeriesKey(position int) string {
	return p.Runs[position].SeriesKey(nil) + p.secretsKey(position)
}

func (p *Plan) secretsKey(position int) (key string) {
	for _, variable := range slices.Sorted(maps.Keys(p.Secrets)) {
		if numbers := p.Secrets[variable]; position < len(numbers) {
			key += fmt.Sprintf(" %d", numbers[position])
		}
	}
	return key
}
