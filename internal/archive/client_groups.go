package archive

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// archivedGroup is a client group in one phase of a run.
type archivedGroup struct {
	record.Group
	run   int64
	phase string
}

var groupTable = table[archivedGroup]{"client_groups", []column[archivedGroup]{
	{"run_id", func(g *archivedGroup) any { return &g.run }},
	{"phase", func(g *archivedGroup) any { return &g.phase }},
	{"client_group", func(g *archivedGroup) any { return &g.Name }},
	{"first_thread", func(g *archivedGroup) any { return &g.FirstThread }},
	{"threads", func(g *archivedGroup) any { return &g.Threads }},
	{"first_watcher", func(g *archivedGroup) any { return &g.FirstWatcher }},
	{"watchers", func(g *archivedGroup) any { return &g.Watchers }},
	{"offered_rate", func(g *archivedGroup) any { return optional[float64]{at: &g.OfferedRate} }},
}}

var groupSummaryTable = table[record.Summary]{"group_summaries", slices.Insert(slices.Clone(summaryTable.columns), 3,
	column[record.Summary]{"client_group", func(s *record.Summary) any { return &s.Group }})}

func insertGroups(ctx context.Context, tx *sql.Tx, run int64, p record.Phase) error {
	for _, g := range p.Groups {
		if _, err := groupTable.insert(ctx, tx, archivedGroup{g, run, p.Name}); err != nil {
			return err
		}
	}
	if len(p.Groups) == 0 || !p.Groups[0].OwnTime {
		return nil
	}
	_, err := phaseValueTable.insert(ctx, tx, record.PhaseValue{RunID: run, Phase: p.Name, Name: metric.LeastGroupTime, Value: float64(p.Groups[0].Planned)})
	return err
}

// Groups returns the client groups of the given runs, or of all runs, keyed by run id and
// phase name. The groups of a phase are ordered by thread number. A run without groups has
// no entry.
func (a *Archive) Groups(ctx context.Context, ids ...int64) (map[int64]map[string][]record.Group, error) {
	found := map[int64]map[string][]record.Group{}
	err := groupTable.each(ctx, a.reader, whereIn("run_id", ids)+" order by run_id, first_thread", values(ids), func(g *archivedGroup) error {
		if found[g.run] == nil {
			found[g.run] = map[string][]record.Group{}
		}
		found[g.run][g.phase] = append(found[g.run][g.phase], g.Group)
		return nil
	})
	if err == nil && len(found) > 0 {
		err = a.markOwnTimes(ctx, found, ids)
	}
	return found, explain(a.path, "read client groups", err)
}

// markOwnTimes sets the rule by which the rates of some groups were computed.
func (a *Archive) markOwnTimes(ctx context.Context, found map[int64]map[string][]record.Group, ids []int64) error {
	where := whereInAnd("run_id", ids) + " (run_id, phase) in (select run_id, phase from client_groups) and name = ?"
	return phaseValueTable.each(ctx, a.reader, where, append(values(ids), metric.LeastGroupTime), func(v *record.PhaseValue) error {
		groups := found[v.RunID][v.Phase]
		for i := range groups {
			groups[i].OwnTime = true
			groups[i].Planned = time.Duration(v.Value)
		}
		return nil
	})
}

// GroupSummaries is like [Archive.Summaries], but has one summary per phase, client group and
// operation. It returns nothing for a run without groups.
func (a *Archive) GroupSummaries(ctx context.Context, ids ...int64) ([]record.Summary, error) {
	return readIntact(ctx, a, ids, a.readGroupSummaries)
}

func (a *Archive) readGroupSummaries(ctx context.Context, ids ...int64) ([]record.Summary, error) {
	const doing = "read group summaries"
	// Read the counts before the summaries, so that a run that ends between the two reads
	// is not reported as corrupt.
	said, err := a.groupedSamples(ctx, ids)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	found, err := read(ctx, a, doing, groupSummaryTable.without("hdr"), whereIn("run_id", ids)+summaryOrder, ids)
	if err != nil {
		return nil, err
	}
	for i := range found {
		if err := plausible(&found[i]); err != nil {
			return nil, explain(a.path, doing, err)
		}
	}
	sums := operations(found)
	for _, s := range said {
		if sums[s.run] != s.samples {
			return nil, a.disagree(doing, "run %d has %d samples in client groups, but its group summaries count %d", s.run, s.samples, sums[s.run])
		}
	}
	return a.omitCleanups(ctx, ids, found)
}

type runSamples struct{ run, samples int64 }

// groupedSamples returns each finished run's number of samples in phases that have client
// groups. It omits runs without such phases.
func (a *Archive) groupedSamples(ctx context.Context, ids []int64) ([]runSamples, error) {
	rows, err := a.reader.QueryContext(ctx, "select run_id, sum(samples) from phases where (run_id, name) in (select run_id, phase from client_groups"+
		whereIn("run_id", ids)+") group by run_id having sum(samples) > 0", values(ids)...)
	if err != nil {
		return nil, err
	}
	return collect(rows, func(s *runSamples) error { return readRow(rows, &s.run, &s.samples) })
}

// GroupHistograms is like [Archive.Histograms], for the summaries of [Archive.GroupSummaries].
func (a *Archive) GroupHistograms(ctx context.Context, take func(record.Summary) error, ids ...int64) error {
	return a.histograms(ctx, groupSummaryTable, take, ids)
}

// groupSummaries returns the summaries by phase, group and operation code. All phases must have
// ended.
func (a *aggregate) groupSummaries() ([]record.Summary, error) {
	var summaries []record.Summary
	for _, phase := range a.phases {
		for i, g := range phase.Groups {
			own, err := a.summarise(phase, phase.groups[i].ops, g.Name, g.Threads, func(sample.Op) float64 { return phase.secondsOfGroup(i) })
			if err != nil {
				return nil, err
			}
			summaries = append(summaries, own...)
		}
	}
	return summaries, nil
}

// summarise returns a summary for each operation that occurred. `group` is empty for the totals
// of the whole phase.
func (a *aggregate) summarise(phase *phaseTotals, ops byOp, group string, threads int, seconds func(sample.Op) float64) ([]record.Summary, error) {
	var summaries []record.Summary
	for op, totals := range ops {
		if totals == nil {
			continue
		}
		s, err := totals.summary(seconds(sample.Op(op)), threads)
		if err != nil {
			return nil, fmt.Errorf("summarise run %d, phase %s: %w", a.runID, phase.Name, err)
		}
		s.RunID, s.Phase, s.Warmup, s.Group, s.Op = a.runID, phase.Name, phase.Warmup, group, sample.Op(op).String()
		summaries = append(summaries, s)
	}
	return summaries, nil
}

// groups checks the stored group summaries against the samples.
func (v *verifier) groups(ctx context.Context, runID int64, totals *aggregate) error {
	right, err := totals.groupSummaries()
	if err != nil {
		return err
	}
	archived, err := read(ctx, v.archive, "read group summaries", groupSummaryTable, "where run_id = ?", []int64{runID})
	if err != nil {
		return err
	}
	compare(v, runID, groupSummaryTable.name, archived, right, func(s record.Summary) string { return s.Phase + ", " + s.Group + ", " + s.Op }, sameSummary)
	return nil
}
