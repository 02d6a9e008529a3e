package reader

import (
	"context"
	"slices"
	"strconv"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// LenientSource is a Source that skips corrupt runs instead of failing.
type LenientSource interface {
	LeftOut() []int64 // the runs skipped so far
}

// Select compares the runs that an expression selects.
func Select(ctx context.Context, from comparison.Source, e *selection.Expression, needs difference.Needs) (*comparison.Comparison, error) {
	ids, missing, err := Find(ctx, from, e)
	if err != nil {
		return nil, err
	}
	c, err := Runs(ctx, from, ids, e, needs)
	if err != nil {
		return nil, err
	}
	c.Missing = missing
	return c, nil
}

// Runs compares the runs with these ids, or all runs if ids is empty. The expression is used
// only to filter their operations.
func Runs(ctx context.Context, from comparison.Source, ids []int64, e *selection.Expression, needs difference.Needs) (*comparison.Comparison, error) {
	of := comparison.Measured{Latency: needs.Latency, Lost: slices.Contains(e.Keys(), selection.Lost), Alike: needs.Alike}
	of.Requested = runchoice.Request{Listed: needs.Listed, Pooled: needs.Listed || needs.Gated, SinceUpgrade: needs.SinceUpgrade}
	of.Requested.Add(e)
	of.UserOrder.Selections = []*selection.Expression{e}
	of.Gated = needs.Gated
	if e.OfOperations() {
		of.Keep = rowsOf(e)
	}
	if needs.OnlyValid {
		selected := of.Keep
		of.Keep = func(r *comparison.Row) bool { return !r.IsInvalid() && (selected == nil || selected(r)) }
	}
	if err := read(ctx, &of, from, needs, ids); err != nil {
		return nil, err
	}
	if err := of.CheckDeclared(ctx, from); err != nil {
		return nil, err
	}
	of.Incomplete = needs.Alone && len(of.Runs) == 1
	c, err := compare(&of, needs)
	if err != nil {
		return nil, err
	}
	c.Selection = e.String()
	for _, w := range c.Workloads {
		w.NoScaling = needs.NoScaling
	}
	return c, surveyWith(ctx, c, from, e)
}

// rowsOf returns a filter for the rows that an expression selects.
func rowsOf(e *selection.Expression) func(*comparison.Row) bool {
	match, keys := e.Matcher(), e.Keys()
	values := make([]string, len(keys))
	return func(r *comparison.Row) bool {
		for i, key := range keys {
			values[i] = r.Value(key)
		}
		return match(values) || matchesOtherVersion(r.ComparedRun, keys, values, match)
	}
}

// read reads the runs with these ids, or all runs if ids is empty.
func read(ctx context.Context, m *comparison.Measured, from comparison.Source, needs difference.Needs, ids []int64) error {
	if err := request(m, needs); err != nil {
		return err
	}
	group, reading := errgroup.WithContext(ctx)
	group.Go(func() (err error) {
		if m.Runs, err = from.Compared(reading, ids...); err == nil {
			err = m.ReadVerified(reading, from, ids)
		}
		return err
	})
	group.Go(func() error { return readSummaries(reading, m, from, ids) })
	group.Go(func() error { return historygate.ReadInvocations(reading, m, from) })
	if err := group.Wait(); err != nil {
		return err
	}
	if len(m.Runs) == 0 {
		return &NoRuns{}
	}
	if err := complete(ctx, m, from, needs, ids); err != nil {
		return err
	}
	if l, ok := from.(LenientSource); ok {
		m.DropCorrupt(l.LeftOut(), ids)
	}
	if needs.Gated {
		if err := gate.ReadEarlierUse(ctx, m, from); err != nil {
			return err
		}
	}
	markReplaced(m)
	m.Runs = design.DeleteRepeatedVoids(m.Runs)
	return historygate.ReadAcceptances(ctx, m, from)
}

// Experiment compares the runs of an experiment. If a run was retried after a resume, only its
// last attempt counts, and those in which a node ran out of memory.
func Experiment(ctx context.Context, from comparison.Source, id int64, needs difference.Needs) (*comparison.Comparison, error) {
	runs, err := from.RunsOf(ctx, id)
	if err != nil {
		return nil, err
	}
	runs = targetcheck.LatestAttempts(runs)
	if len(runs) == 0 {
		return nil, &NoRuns{}
	}
	ids := make([]int64, len(runs))
	for i, run := range runs {
		ids[i] = run.ID
	}
	whole := func(r record.Run) bool { return r.State == record.Complete && r.LostNodes == 0 }
	of := comparison.Measured{Runs: runs, Latency: needs.Latency, Lost: needs.Lost && !slices.ContainsFunc(runs, whole)}
	if err := request(&of, needs); err != nil {
		return nil, err
	}
	if err := of.ReadVerified(ctx, from, ids); err != nil {
		return nil, err
	}
	if err := readSummaries(ctx, &of, from, ids); err != nil {
		return nil, err
	}
	if err := complete(ctx, &of, from, needs, ids); err != nil {
		return nil, err
	}
	return compare(&of, needs)
}

// readSummaries reads the summaries and failures of the runs with these ids, or of all runs.
func readSummaries(ctx context.Context, m *comparison.Measured, from comparison.Source, ids []int64) (err error) {
	if m.Summaries, err = inputsOf(m.Metrics, m.Latency).summaries(ctx, from, ids); err != nil {
		return err
	}
	if slices.ContainsFunc(m.Summaries, func(s record.Summary) bool { return s.Errors > 0 }) {
		m.Failures, err = from.Failures(ctx, ids...)
	}
	return err
}

// complete reads the data that many runs share: environments and workload definitions. It then
// reads any further data that the workloads' primary metrics need.
func complete(ctx context.Context, m *comparison.Measured, from comparison.Source, needs difference.Needs, ids []int64) error {
	m.ShownAs = new(storename.SidesFrom(ctx))
	environments, err := from.Environments(ctx)
	if err != nil {
		return err
	}
	m.Environments = map[int64]record.Environment{}
	for _, e := range environments {
		m.Environments[e.ID] = e
	}
	err = m.ReadRemoteHosts(ctx, from)
	if err != nil {
		return err
	}
	err = readRenamings(ctx, m, from, ids)
	if err != nil {
		return err
	}
	err = readUserOrder(ctx, m, from, ids)
	if err != nil {
		return err
	}
	workloads, err := readWorkloads(ctx, m, from)
	if err != nil {
		return err
	}
	if err := readDesigns(ctx, m, from, ids, workloads); err != nil {
		return err
	}
	if err := readRequired(ctx, m, from, needs, ids); err != nil {
		return err
	}
	used := map[string]bool{}
	for _, run := range m.Runs {
		used[run.WorkloadSHA256] = true
	}
	m.Definitions = map[string]*workload.Definition{}
	have, want := inputsOf(m.Metrics, m.Latency), inputsOf(m.Metrics, m.Latency)
	for _, w := range workloads {
		if !used[w.SHA256] {
			continue
		}
		// A workload that cannot be parsed gets the default metric and no parameter descriptions.
		d := comparison.ParseWorkload(w)
		if d == nil {
			continue
		}
		m.Definitions[w.SHA256] = d
		for _, f := range d.Answers().Figures {
			want.add(string(f))
		}
	}
	for _, t := range m.Required.All() {
		want.add(t.Metric.Name)
	}
	m.Latency = want.percentiles
	if want.percentiles != have.percentiles || len(want.columns) > len(have.columns) {
		if m.Summaries, err = want.summaries(ctx, from, ids); err != nil {
			return err
		}
	}
	if m.Servers, err = comparison.ReadServers(ctx, from, m.Metrics, m.Summaries, ids); err != nil {
		return err
	}
	if err := m.ReadGroups(ctx, from, ids); err != nil {
		return err
	}
	if err := readWatchDelays(ctx, m, from, want); err != nil {
		return err
	}
	if want.offered || needs.Latency { // latency is measured from the intended start in an open loop
		if m.Offered, err = from.Offered(ctx, ids...); err != nil {
			return err
		}
		if err := m.DeriveOffered(ctx, from); err != nil {
			return err
		}
	}
	if m.Faults, err = from.Faults(ctx, ids...); err != nil {
		return err
	}
	if err := m.ReadLeaderChanges(ctx, from); err != nil {
		return err
	}
	if err := m.ReadUnsettled(ctx, from, ids); err != nil {
		return err
	}
	if want.values || summary.MayHaveAnomalies(m.Runs) {
		if err := m.ReadPhaseValues(ctx, from, ids); err != nil {
			return err
		}
	}
	if err := m.ReadEvidence(ctx, from); err != nil {
		return err
	}
	if want.nodeCPU || needs.Costs || needs.Latency && m.HasSeveralSizes() {
		m.NodeCPU, err = comparison.ReadNodeCPU(ctx, from, ids)
		if err != nil {
			return err
		}
	}
	if needs.Costs || want.costs {
		if m.Costs, err = targetcheck.Costs(ctx, from, ids); err != nil {
			return err
		}
	}
	return nil
}

// Of computes a comparison.
func Of(m comparison.Measured) (*comparison.Comparison, error) {
	m.FindChanges = historygate.ChangesIn
	return comparison.Aggregate(m)
}

// compare computes the comparison from the data that was read.
func compare(m *comparison.Measured, needs difference.Needs) (*comparison.Comparison, error) {
	c, err := Of(*m)
	if err != nil || !needs.Params {
		return c, err
	}
	for _, w := range c.Workloads {
		if d := m.Definitions[w.SHA256]; d != nil {
			w.Params = paramsOf(d)
		}
	}
	return c, nil
}

// RenamingSource is a Source that renames imported results.
type RenamingSource interface {
	Renamings(ctx context.Context, ids ...int64) (map[int64]map[[2]string][2]string, error)
}

func readRenamings(ctx context.Context, m *comparison.Measured, from comparison.Source, ids []int64) error {
	source, ok := from.(RenamingSource)
	if !ok || !slices.ContainsFunc(m.Runs, func(r record.Run) bool { return r.Origin != nil }) {
		return nil
	}
	all, err := source.Renamings(ctx, ids...)
	m.Renamings = map[int64]imported.Renamings{}
	for run, pairs := range all {
		m.Renamings[run] = imported.Renamings{}
		for stored, name := range pairs {
			m.Renamings[run][imported.Name{Phase: stored[0], Op: stored[1]}] = imported.Name{Phase: name[0], Op: name[1]}
		}
	}
	return err
}

// SingleRun computes the comparison of a single run, whether or not it completed.
func SingleRun(ctx context.Context, from comparison.Source, run int64, needs difference.Needs) (*comparison.Comparison, error) {
	of := comparison.Measured{Latency: needs.Latency, Incomplete: true}
	if err := read(ctx, &of, from, needs, []int64{run}); err != nil {
		return nil, err
	}
	return compare(&of, needs)
}

// matchesOtherVersion reports whether a run is a bundled published result whose values match
// under any workload version that it applies to. It overwrites the version in `values`.
func matchesOtherVersion(r *comparison.ComparedRun, keys, values []string, match func([]string) bool) bool {
	result, ok := published.MatchOf(r.Run)
	if !ok {
		return false
	}
	at := slices.Index(keys, "workload-version")
	return at >= 0 && slices.ContainsFunc(result.Versions(), func(version int) bool {
		values[at] = strconv.Itoa(version)
		return match(values)
	})
}

func paramsOf(d *workload.Definition) map[string]comparison.Param {
	params := map[string]comparison.Param{}
	for _, p := range d.Params {
		params[p.Name] = comparison.Param{Help: p.Help, Unit: p.Unit}
	}
	return params
}
