package comparison

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/execution/evidence"
	"github.com/benchctl/benchctl/internal/plugin/failover"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/target"
)

// targetRun is a run with the data that its targets are judged from.
type targetRun struct {
	*Run
	account  *record.Account
	clients  []target.Clients
	declared []target.Clients // also those of omitted phases
	members  []load.Members
	own      []target.Target // the workload's targets
	input    metric.Input    // without a summary
	counted  *evidence.Run   // nil unless a target needs it and it is available

	libraries map[int]failover.LibraryReport // by fault; only in a sizing experiment

	serverMetrics *serverMetrics // those that the targets name
	firstStep     *targetRun     // the first run of the capacity search that the run belongs to, or nil
	// tails is set, by target, only in a sizing step whose runs are judged together.
	tails map[string][]*classTail
}

// rowName identifies the results of one operation of one group in one phase.
type rowName struct{ phase, group, op string }

// readTargetRuns reads runs of one workload, whose definition is nil if it is unknown. It
// omits the attempts that a resumed experiment has replaced.
func readTargetRuns(ctx context.Context, from TargetSource, runs []*Run, d *workload.Definition) ([]*targetRun, error) {
	ids := make([]int64, len(runs))
	for i, run := range runs {
		ids[i] = run.ID
	}
	accounts, err := from.Accounts(ctx, ids...)
	if err != nil {
		return nil, err
	}
	offered, err := from.Offered(ctx, ids...)
	if err != nil {
		return nil, err
	}
	usage, err := costs(ctx, from, ids)
	if err != nil {
		return nil, err
	}
	nodeCPU, err := readNodeCPU(ctx, from, ids)
	if err != nil {
		return nil, err
	}
	byID, byExperiment, counts := map[int64]*record.Account{}, map[int64][]record.Run{}, map[int64]bool{}
	for i, a := range accounts {
		byID[a.ID], byExperiment[a.Experiment] = &accounts[i], append(byExperiment[a.Experiment], a.Run)
	}
	for _, attempts := range byExperiment {
		for _, run := range latest(attempts) {
			counts[run.ID] = true
		}
	}
	var all []*targetRun
	for _, run := range runs {
		if byID[run.ID] == nil {
			return nil, fmt.Errorf("%w: cannot read the results of run %d", ErrDocument, run.ID)
		}
		if !counts[run.ID] || run.cancelled {
			continue
		}
		r := &targetRun{Run: run, account: byID[run.ID], input: metric.Input{Run: run.Run, Offered: offered[run.ID], Costs: usage[run.ID]}}
		r.input.Values = slices.Concat(r.account.PhaseValues, nodeCPU[run.ID])
		if r.input.Offered == nil {
			r.input.Offered = run.offered // derived for the first release: see Measured.deriveOffered
		}
		if err := r.bind(d); err != nil {
			return nil, fmt.Errorf("%w: the workload of run %d: %w", ErrDocument, run.ID, err)
		}
		all = append(all, r)
	}
	return all, readPressure(ctx, from, all)
}

// readTargetServers reads the server metrics that the runs' own targets and the given ones name.
func readTargetServers(ctx context.Context, from Source, runs []*targetRun, given []target.Target) error {
	var names []string
	for _, r := range runs {
		for _, t := range slices.Concat(r.own, given) {
			if t.Metric.Server != nil && !slices.Contains(names, t.Metric.Name) {
				names = append(names, t.Metric.Name)
			}
		}
	}
	if len(names) == 0 {
		return nil
	}
	var ids []int64
	var summaries []record.Summary
	for _, r := range runs {
		ids, summaries = append(ids, r.ID), append(summaries, r.account.Summaries...)
	}
	readings, err := readServers(ctx, from, names, summaries, ids)
	defined := defineServerMetrics(names, readings)
	for _, r := range runs {
		r.serverMetrics = defined
	}
	return err
}

// bind determines the run's phases, groups and operations, and its workload's targets.
func (r *targetRun) bind(d *workload.Definition) error {
	if d == nil || r.Origin != nil {
		r.clients = r.clientsOfSummaries()
		return nil
	}
	l, _, err := d.Bind(r.Params)
	if err != nil {
		return err
	}
	r.declared, r.members = target.ClientsOf(l, r.Threads), l.Members(r.Threads)
	r.clients = r.executed(r.declared)
	texts, err := d.Require(r.Params)
	if err != nil {
		return err
	}
	r.own, err = parseTargets(texts)
	// A parameter that turns off a group or an operation also turns off its targets. So does an
	// omitted phase.
	r.own = slices.DeleteFunc(r.own, func(t target.Target) bool { _, err := t.Resolve(r.clients); return err != nil })
	return err
}

// clientsOfSummaries returns the phases and operations that have results.
func (r *targetRun) clientsOfSummaries() (clients []target.Clients) {
	for _, s := range r.account.Summaries {
		if s.Warmup {
			continue
		}
		i := slices.IndexFunc(clients, func(c target.Clients) bool { return c.Phase == s.Phase })
		if i < 0 {
			i = len(clients)
			clients = append(clients, target.Clients{Phase: s.Phase, Threads: r.Threads})
		}
		clients[i].Ops = append(clients[i].Ops, s.Op)
	}
	return clients
}

// evidenceSource is a [TargetSource] that stores evidence. With any other source, the samples are read.
type evidenceSource interface {
	Evidence(ctx context.Context, id int64) (*evidence.Run, error)
}

// readCounted reads the evidence for some targets. It scans the samples unless they are pruned, or the
// evidence of a sizing run is stored and fine enough for the limits.
func (r *targetRun) readCounted(ctx context.Context, from TargetSource, targets ...target.Target) (err error) {
	if r.Origin != nil {
		return nil
	}
	pruned := !r.account.PrunedAt.IsZero()
	if source, ok := from.(evidenceSource); ok && r.counted == nil && (pruned || evidence.Pooled(r.Run.Run)) {
		r.counted, err = source.Evidence(ctx, r.ID)
	}
	limits := evidence.LimitsOf(targets)
	if err != nil || pruned || r.counted != nil && r.counted.Limits.Includes(limits) {
		return err
	}
	facts := evidence.Facts{Run: r.Run.Run, Values: r.account.PhaseValues, Faults: r.account.Faults, Timeout: r.Setup.Timeout}
	facts.Summaries = r.account.Summaries
	facts.Phases, err = from.Phases(ctx, r.ID)
	if err != nil {
		return err
	}
	r.counted, err = evidence.Collect(ctx, from, facts, limits)
	return err
}

// countedRow returns the evidence of a row, or nil.
func (r *targetRun) countedRow(name rowName) *evidence.Row {
	if r.counted == nil {
		return nil
	}
	for i, row := range r.counted.Rows {
		if name == (rowName{row.Phase, row.Group, row.Op.String()}) {
			return &r.counted.Rows[i]
		}
	}
	return nil
}
