package targetcheck

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/archive/evidence"
	"github.com/benchctl/benchctl/internal/loadgen/failover"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// LatestAttempts keeps one run for each position of a plan: the last complete one, or else the last. It overwrites its argument.
func LatestAttempts(runs []record.Run) []record.Run {
	last := map[int]record.Run{}
	for _, run := range runs {
		if known, ok := last[run.Position]; !ok || known.State != record.Complete || run.State == record.Complete {
			last[run.Position] = run
		}
	}
	return slices.DeleteFunc(runs, func(run record.Run) bool {
		return run.Position >= 0 && last[run.Position].ID != run.ID && !warning.NodeOutOfMemory.IsIn(&run)
	})
}

// Costs returns the nodes' resource usage, by run and phase.
func Costs(ctx context.Context, from comparison.Source, ids []int64) (map[int64]map[string]record.Cost, error) {
	all, err := from.Costs(ctx, ids...)
	if err != nil {
		return nil, err
	}
	by := map[int64]map[string]record.Cost{}
	for _, c := range all {
		if by[c.RunID] == nil {
			by[c.RunID] = map[string]record.Cost{}
		}
		by[c.RunID][c.Phase] = c
	}
	return by, nil
}

// LibraryError returns why a phase has no report on the library's clients, or "" if the driver has none.
func (r *CheckedRun) LibraryError(phase string) string {
	for _, w := range r.WarningDetails {
		if w.Code == warning.LibraryUnmeasured.Code && w.Phase == phase {
			return cmp.Or(w.Strings["detail"], w.Message)
		}
	}
	return ""
}

// WarmUpWarning returns the warning that the store was cold or not yet steady. Its code is empty if the run has neither.
func (r *CheckedRun) WarmUpWarning() record.Warning {
	cold := r.Warned(warning.ColdStore.Code)
	if cold.Code != "" {
		return cold
	}
	return r.Warned(warning.WarmUpNotSteady.Code)
}

// CheckedRun is a run with the data that its targets are judged from.
type CheckedRun struct {
	*comparison.ComparedRun
	Account  *record.Account
	Clients  []target.Clients
	Declared []target.Clients // also those of omitted phases
	members  []load.Members
	Own      []target.Target  // the workload's targets
	Input    metric.Input     // without a summary
	Counted  *evidence.Record // nil unless a target needs it and it is available

	Libraries map[int]failover.LibraryReport // by fault; only in a sizing experiment

	serverMetrics *comparison.ServerMetricValues // those that the targets name
	FirstStep     *CheckedRun                    // the first run of the capacity search that the run belongs to, or nil
	// Tails is set, by target, only in a sizing step whose runs are judged together.
	Tails map[string][]*ClassTail
}

// RowName identifies the results of one operation of one group in one phase.
type RowName struct{ Phase, group, op string }

// ReadRuns reads runs of one workload, whose definition is nil if it is unknown. It
// omits the attempts that a resumed experiment has replaced.
func ReadRuns(ctx context.Context, from Source, runs []*comparison.ComparedRun, d *workload.Definition) ([]*CheckedRun, error) {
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
	usage, err := Costs(ctx, from, ids)
	if err != nil {
		return nil, err
	}
	nodeCPU, err := comparison.ReadNodeCPU(ctx, from, ids)
	if err != nil {
		return nil, err
	}
	byID := map[int64]*record.Account{}
	byExperiment := map[int64][]record.Run{}
	isLatest := map[int64]bool{}
	for i, a := range accounts {
		byID[a.ID] = &accounts[i]
		byExperiment[a.Experiment] = append(byExperiment[a.Experiment], a.Run)
	}
	for _, attempts := range byExperiment {
		for _, run := range LatestAttempts(attempts) {
			isLatest[run.ID] = true
		}
	}
	var all []*CheckedRun
	for _, run := range runs {
		if byID[run.ID] == nil {
			return nil, fmt.Errorf("%w: cannot read the results of run %d", comparison.ErrDocument, run.ID)
		}
		if !isLatest[run.ID] || run.Cancelled {
			continue
		}
		r := &CheckedRun{ComparedRun: run, Account: byID[run.ID], Input: metric.Input{Run: run.Run, Offered: offered[run.ID], Costs: usage[run.ID]}}
		r.Input.Values = slices.Concat(r.Account.PhaseValues, nodeCPU[run.ID])
		if r.Input.Offered == nil {
			r.Input.Offered = run.Offered // derived for the first release: see comparison.Measured.DeriveOffered
		}
		if err := r.Bind(d); err != nil {
			return nil, fmt.Errorf("%w: the workload of run %d: %w", comparison.ErrDocument, run.ID, err)
		}
		all = append(all, r)
	}
	return all, readPressure(ctx, from, all)
}

// ReadServers reads the server metrics that the runs' own targets and the given ones name.
func ReadServers(ctx context.Context, from comparison.Source, runs []*CheckedRun, given []target.Target) error {
	var names []string
	for _, r := range runs {
		for _, t := range slices.Concat(r.Own, given) {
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
		ids, summaries = append(ids, r.ID), append(summaries, r.Account.Summaries...)
	}
	readings, err := comparison.ReadServers(ctx, from, names, summaries, ids)
	defined := comparison.DefineServerMetrics(names, readings)
	for _, r := range runs {
		r.serverMetrics = defined
	}
	return err
}

// Bind determines the run's phases, groups and operations, and its workload's targets.
func (r *CheckedRun) Bind(d *workload.Definition) error {
	if d == nil || r.Origin != nil {
		r.Clients = r.clientsOfSummaries()
		return nil
	}
	l, _, err := d.Bind(r.Params)
	if err != nil {
		return err
	}
	r.Declared, r.members = target.ClientsOf(l, r.Threads), l.Members(r.Threads)
	r.Clients = r.Executed(r.Declared)
	texts, err := d.Require(r.Params)
	if err != nil {
		return err
	}
	r.Own, err = difference.ParseTargets(texts)
	// A parameter that turns off a group or an operation also turns off its targets. So does an
	// omitted phase.
	r.Own = slices.DeleteFunc(r.Own, func(t target.Target) bool { _, err := t.Resolve(r.Clients); return err != nil })
	return err
}

// clientsOfSummaries returns the phases and operations that have results.
func (r *CheckedRun) clientsOfSummaries() (clients []target.Clients) {
	for _, s := range r.Account.Summaries {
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

// EvidenceSource is a [Source] that stores evidence. With any other source, the samples are read.
type EvidenceSource interface {
	Evidence(ctx context.Context, id int64) (*evidence.Record, error)
}

// ReadCounted reads the evidence for some targets. It scans the samples unless they are pruned, or the
// evidence of a sizing run is stored and fine enough for the limits.
func (r *CheckedRun) ReadCounted(ctx context.Context, from Source, targets ...target.Target) (err error) {
	if r.Origin != nil {
		return nil
	}
	pruned := !r.Account.PrunedAt.IsZero()
	if source, ok := from.(EvidenceSource); ok && r.Counted == nil && (pruned || evidence.Pooled(r.Run)) {
		r.Counted, err = source.Evidence(ctx, r.ID)
	}
	limits := evidence.LimitsOf(targets)
	if err != nil || pruned || r.Counted != nil && r.Counted.Limits.Includes(limits) {
		return err
	}
	facts := evidence.Facts{Run: r.Run, Values: r.Account.PhaseValues, Faults: r.Account.Faults, Timeout: r.Setup.Timeout}
	facts.Summaries = r.Account.Summaries
	facts.Phases, err = from.Phases(ctx, r.ID)
	if err != nil {
		return err
	}
	r.Counted, err = evidence.Collect(ctx, from, facts, limits)
	return err
}

// countedRow returns the evidence of a row, or nil.
func (r *CheckedRun) countedRow(name RowName) *evidence.Row {
	if r.Counted == nil {
		return nil
	}
	for i, row := range r.Counted.Rows {
		if name == (RowName{row.Phase, row.Group, row.Op.String()}) {
			return &r.Counted.Rows[i]
		}
	}
	return nil
}

// PhaseValue returns a value that the run recorded for a phase, and whether it recorded one.
func (r *CheckedRun) PhaseValue(phase, name string) (value float64, known bool) {
	for _, v := range r.Account.PhaseValues {
		if v.Phase == phase && v.Name == name {
			return v.Value, true
		}
	}
	return 0, false
}
