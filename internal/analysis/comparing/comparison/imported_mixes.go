package comparison

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// alignMixes gives each operation of an imported mix a phase of its own, if another selected import has one of them that way.
// A table without its total is stored in that form, as was any table up to 0.14.0, and their histories must continue.
// The reverse would add up the rates of operations that may not have run together.
func (m *Measured) alignMixes() {
	if !slices.ContainsFunc(m.Runs, func(r record.Run) bool { return warning.ImportedMix.IsIn(&r) }) {
		return
	}
	mixes, others := map[int64]string{}, map[int64]string{} // the workloads of imported runs
	for i := range m.Runs {
		r := &m.Runs[i]
		if warning.ImportedMix.IsIn(r) {
			mixes[r.ID] = r.WorkloadSHA256
		} else if r.Origin != nil {
			others[r.ID] = r.WorkloadSHA256
		}
	}
	type operation struct{ workload, op string }
	alone := map[operation]bool{}
	for _, s := range m.Summaries {
		if others[s.RunID] != "" && s.Phase == s.Op {
			alone[operation{others[s.RunID], s.Op}] = true
		}
	}
	split := map[string]bool{} // by workload
	for _, s := range m.Summaries {
		if alone[operation{mixes[s.RunID], s.Op}] {
			split[mixes[s.RunID]] = true
		}
	}
	if len(split) == 0 {
		return
	}
	m.Summaries = slices.Clone(m.Summaries)
	renamings := map[int64]imported.Renamings{}
	for i, s := range m.Summaries {
		if !split[mixes[s.RunID]] || s.Phase == s.Op {
			continue
		}
		if renamings[s.RunID] == nil {
			renamings[s.RunID] = imported.Renamings{}
		}
		renamings[s.RunID][imported.Name{Phase: s.Phase, Op: s.Op}] = imported.Name{Phase: s.Op, Op: s.Op}
		m.Summaries[i].Phase = s.Op
	}
	maps.Copy(renamings, m.Renamings)
	m.Renamings = renamings
}
