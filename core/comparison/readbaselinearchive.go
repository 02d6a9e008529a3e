package comparison

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/execution/importnone"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
)

// Archived is an archive and the name under which its runs appear in a comparison.
type Archived struct {
	Source
	Name string
	// Selection, if set, selects this archive's runs instead of the expression for both archives.
	Selection *selection.Expression
}

// Against applies an expression to two archives, and compares the runs selected in `from`
// with the runs selected in `baseline`. It also compares the metrics named in the criteria.
func (k Criteria) Against(ctx context.Context, baseline, from Archived, e *selection.Expression) ([]*Differences, *Comparison, error) {
	var both [2]Measured
	var missing []selection.Missing
	for i, archive := range []Archived{baseline, from} {
		ids, lacking, err := Find(ctx, archive, cmp.Or(archive.Selection, e))
		if err == nil {
			both[i].Latency = true
			err = both[i].read(ctx, archive.Source, k.Needs(), ids) // unwrap: Archived does not implement Lenient
		}
		for n := range both[i].corrupt {
			both[i].corrupt[n].archive = archive.Name
		}
		var none *NoRuns
		if errors.As(err, &none) {
			none.In = archive.Name
			return nil, nil, none
		}
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %w", archive.Name, err)
		}
		if i == 1 {
			missing = lacking
		}
	}
	err := both[1].readEarlierUse(ctx, baseline.Source)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", baseline.Name, err)
	}
	of := both[1].with(both[0].offsetIDs(runchoice.BaselineOffset))
	err = of.readImpliedOptions(ctx, from.Source, baseline.Source)
	if err != nil {
		return nil, nil, err
	}
	err = of.restoreNones(ctx, planSources{from.Source, baseline.Source})
	if err != nil {
		return nil, nil, err
	}
	of.Latency, of.Lost = true, slices.Contains(e.Keys(), selection.Lost)
	of.gated = k.Needs().gated
	of.requested.Pooled = of.gated
	if e.OfOperations() {
		keep := []func(*Row) bool{rowsOf(cmp.Or(baseline.Selection, e)), rowsOf(cmp.Or(from.Selection, e))}
		of.Keep = func(r *Row) bool { return keep[sideOf(r.RunID)](r) }
	}
	c, err := of.compare(Sided)
	if err != nil {
		return nil, nil, err
	}
	c.Selection, c.Missing = e.String(), missing
	if of.gated {
		c = c.forGateAgainst()
	}
	all, err := c.between(baseline.Name, from.Name, builds(c), sideOf)
	return all, c, err
}

// restoreNones does for the runs of two archives what each archive does for its own: see package importnone.
func (m *Measured) restoreNones(ctx context.Context, from planSources) error {
	var runs []importnone.Run
	imports := map[int64]importnone.Import{} // by experiment
	for i := range m.Runs {
		r := &m.Runs[i]
		if r.Origin == nil {
			continue
		}
		if _, known := imports[r.Experiment]; !known {
			found, err := from.Experiments(ctx, r.Experiment)
			if err != nil {
				return err
			}
			imports[r.Experiment] = importnone.Import{}
			for _, e := range found {
				imports[r.Experiment] = importnone.Import{Keys: nextcommand.NamedSettings(e.Command), At: e.CreatedAt}
			}
		}
		runs = append(runs, importnone.RunOf(r, imports[r.Experiment]))
	}
	importnone.Find(runs).Restore(m.Runs)
	return nil
}

// keepStoredValues undoes the restoring of "none" for the keys of selections, which go by the stored values.
func (m *Measured) keepStoredValues(ctx context.Context, from Source, keys []string) error {
	for _, key := range keys {
		isSetting := strings.HasPrefix(key, selection.ParamPrefix) || strings.HasPrefix(key, selection.LabelPrefix)
		hasNone := func(r record.Run) bool { return r.Origin != nil && importnone.Is(importnone.Value(&r, key)) }
		if !isSetting || !slices.ContainsFunc(m.Runs, hasNone) {
			continue
		}
		isEmpty := map[int64]bool{}
		err := from.Values(ctx, []string{key}, func(run int64, values []string) { isEmpty[run] = values[0] == "" })
		if err != nil {
			return err
		}
		importnone.Undo(m.Runs, key, isEmpty)
	}
	return nil
}

// forGateAgainst is [Comparison.forGate] for two archives.
func (c *Comparison) forGateAgainst() *Comparison {
	originals := c.originals()
	copied := c.copiedRuns(originals)
	c = c.forGate(nil, func(run int64) int {
		if copied[run] && sideOf(run) > 0 {
			return 2 // so that it adds no repeats to a newer result
		}
		return sideOf(run)
	})
	for _, l := range slices.Concat(c.Workloads, c.unreconciled) {
		l.source = nil // a summary cannot name the experiments of two archives
		for _, r := range l.Runs {
			r.copied = copied[r.ID]
			r.inBaseline = originals[r.ID] != 0
		}
	}
	return c
}

// builds returns the labels that are constant within each archive, such as a build ID. These are
// expected to differ between the archives.
func builds(c *Comparison) []string {
	var both [2][]*Run
	for _, l := range c.Workloads {
		for _, r := range l.Runs {
			both[sideOf(r.ID)] = append(both[sideOf(r.ID)], r)
		}
	}
	return slices.DeleteFunc(selection.KeysOf(slices.Concat(both[:]...)), func(key string) bool {
		return !strings.HasPrefix(key, selection.LabelPrefix) || selection.Varies(both[0], key) || selection.Varies(both[1], key)
	})
}

// sideOf returns 0 for runs of the baseline, and 1 for all other runs.
func sideOf(run int64) int {
	if run >= runchoice.BaselineOffset {
		return 0
	}
	return 1
}

// offsetIDs adds an offset to all run, experiment and environment IDs.
func (m Measured) offsetIDs(by int64) Measured {
	for i := range m.Runs {
		r := &m.Runs[i]
		r.ID, r.Experiment, r.Environment = r.ID+by, r.Experiment+by, r.Environment+by
	}
	for i := range m.Summaries {
		m.Summaries[i].RunID += by
	}
	for i := range m.Failures {
		m.Failures[i].RunID += by
	}
	for i := range m.Faults {
		m.Faults[i].RunID += by
	}
	m.Verified, m.Offered, m.Costs = renumbered(m.Verified, by), renumbered(m.Offered, by), renumbered(m.Costs, by)
	m.Environments, m.Sampled = renumbered(m.Environments, by), renumbered(m.Sampled, by)
	m.Unsettled, m.Groups, m.Values = renumbered(m.Unsettled, by), renumbered(m.Groups, by), renumbered(m.Values, by)
	m.designs, m.servers = renumbered(m.designs, by), renumbered(m.servers, by)
	m.nodeCPU = renumbered(m.nodeCPU, by)
	m.RemoteHosts = renumbered(m.RemoteHosts, by)
	m.renamings = renumbered(m.renamings, by)
	for id, d := range m.designs {
		if d.cluster != 0 {
			d.cluster += by
			m.designs[id] = d
		}
	}
	for id, e := range m.Environments {
		e.ID = id
		m.Environments[id] = e
	}
	return m
}

func renumbered[T any](of map[int64]T, by int64) map[int64]T {
	moved := make(map[int64]T, len(of))
	for id, value := range of {
		moved[id+by] = value
	}
	return moved
}

// with merges the data of another archive, whose IDs must not collide with those of m.
func (m Measured) with(more Measured) Measured {
	m.Runs, m.Summaries, m.Failures = append(m.Runs, more.Runs...), append(m.Summaries, more.Summaries...), append(m.Failures, more.Failures...)
	m.Faults, m.corrupt = append(m.Faults, more.Faults...), append(m.corrupt, more.corrupt...)
	m.Verified, m.Offered, m.Costs = joined(m.Verified, more.Verified), joined(m.Offered, more.Offered), joined(m.Costs, more.Costs)
	m.Sampled, m.Unsettled = joined(m.Sampled, more.Sampled), joined(m.Unsettled, more.Unsettled)
	m.Groups, m.Values = joined(m.Groups, more.Groups), joined(m.Values, more.Values)
	m.designs, m.servers = joined(m.designs, more.designs), joined(m.servers, more.servers)
	m.nodeCPU = joined(m.nodeCPU, more.nodeCPU)
	m.RemoteHosts = joined(m.RemoteHosts, more.RemoteHosts)
	m.renamings = joined(m.renamings, more.renamings)
	m.Environments, m.Definitions = joined(m.Environments, more.Environments), joined(m.Definitions, more.Definitions)
	return m
}

func joined[K comparable, T any](a, b map[K]T) map[K]T {
	all := make(map[K]T, len(a)+len(b))
	maps.Copy(all, a)
	maps.Copy(all, b)
	return all
}
