package comparison

import (
	"maps"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload"
)

// AddBaseline adds the data of a baseline's archive, with [runchoice.BaselineOffset] added to its IDs. The
// query's settings and the required targets stay those of m. A record in a map by run keeps its own RunID,
// because only the key identifies the run.
func (m *Measured) AddBaseline(b Measured) {
	const offset = runchoice.BaselineOffset
	m.Runs = appendChanged(m.Runs, b.Runs, func(r *record.Run) {
		r.ID += offset
		r.Experiment += offset
		r.Environment += offset
	})
	m.Summaries = appendChanged(m.Summaries, b.Summaries, func(s *record.Summary) { s.RunID += offset })
	m.Failures = appendChanged(m.Failures, b.Failures, func(f *record.Failure) { f.RunID += offset })
	m.Faults = appendChanged(m.Faults, b.Faults, func(f *record.Fault) { f.RunID += offset })
	m.Acceptances = appendChanged(m.Acceptances, b.Acceptances, func(a *record.Acceptance) { a.Run += offset })
	m.Invocations = appendChanged(m.Invocations, b.Invocations, func(i *record.Invocation) {
		i.Experiment += offset
		if i.RerunOf != 0 {
			i.RerunOf += offset
		}
	})
	m.Corrupt = append(m.Corrupt, b.Corrupt...) // each names its archive
	m.Damaged = append(m.Damaged, b.Damaged...)
	addByID(&m.Verified, b.Verified)
	addByID(&m.Sampled, b.Sampled)
	addByID(&m.Violations, b.Violations)
	addByID(&m.Unsettled, b.Unsettled)
	addByID(&m.Environments, b.Environments)
	addByID(&m.Offered, b.Offered)
	addByID(&m.Costs, b.Costs)
	addByID(&m.Groups, b.Groups)
	addByID(&m.Values, b.Values)
	addByID(&m.RemoteHosts, b.RemoteHosts)
	addByID(&m.evidence, b.evidence)
	addByID(&m.NodeCPU, b.NodeCPU)
	addByID(&m.Servers, b.Servers)
	addByID(&m.Designs, b.Designs)
	addByID(&m.impliedOptions, b.impliedOptions)
	addByID(&m.Renamings, b.Renamings)
	addByID(&m.UsedBefore, b.UsedBefore)
	addByID(&m.leaderChanges, b.leaderChanges)
	addByID(&m.UserOrder.Experiments, b.UserOrder.Experiments)
	for id, d := range b.Designs {
		if d.Cluster != 0 {
			d.Cluster += offset
			m.Designs[id+offset] = d
		}
	}
	for id, e := range m.Environments {
		e.ID = id
		m.Environments[id] = e
	}
	definitions := map[string]*workload.Definition{}
	maps.Copy(definitions, b.Definitions)
	maps.Copy(definitions, m.Definitions) // of two texts of one workload, that of m counts
	m.Definitions = definitions
}

func appendChanged[T any](to, more []T, change func(*T)) []T {
	for i := range more {
		change(&more[i])
	}
	return append(to, more...)
}

func addByID[M ~map[int64]T, T any](to *M, baseline M) {
	if *to == nil {
		*to = M{}
	}
	for id, value := range baseline {
		(*to)[id+runchoice.BaselineOffset] = value
	}
}
