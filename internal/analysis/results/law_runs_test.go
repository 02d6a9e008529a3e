package results_test

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// This file turns the abstract runs of the laws into archived runs that have any metric of the
// registry. It reads only the metric's entry, so a new metric needs no edit here.

// trial is an abstract run.
type trial struct {
	Slowdown  float64 // multiplies every time and size, and divides every rate
	Anomalies float64 // the fraction of the leases that were lost, or of the reads that were stale
	Failed    float64 // the fraction of the operations that failed
	Flaw      flaw
	Voids     int // earlier attempts that lost a host
}

// flaw is a reason not to trust a run.
type flaw string

const (
	generatorLimit flaw = "generator limit"
	busyMachine    flaw = "busy machine"
	crashed        flaw = "crashed"
	lostNode       flaw = "lost a node"
	lostData       flaw = "lost data"
	noValue        flaw = "no value"
	lostHost       flaw = "lost a host"
)

var flaws = []flaw{generatorLimit, busyMachine, crashed, lostNode, lostData, noValue}

// lawArchive is an archive in memory.
type lawArchive struct {
	targetcheck.Source // the methods that no judge calls for these runs

	metric   metric.Metric
	store    string
	template record.Run
	plan     []byte // of experiment 1; nil for a fixed design
	accounts []record.Account
	costs    []record.Cost
	offered  map[int64]map[string]record.Offered
	verified map[int64]record.Result
}

func newLawArchive(t *testing.T, m metric.Metric, store string) *lawArchive {
	template := comparisontest.Measured(t, []comparisontest.Record{{Store: store, Nodes: 3, Threads: 1, Connections: 1}}).Runs[0]
	return &lawArchive{metric: m, store: store, template: template, offered: map[int64]map[string]record.Offered{}, verified: map[int64]record.Result{}}
}

// faultAction returns a fault that has the metric.
func (a *lawArchive) faultAction() string { return append(slices.Clone(a.metric.Actions), "kill")[0] }

// source returns a workload whose only measured phase can have the metric.
func (a *lawArchive) source() string {
	extra := "live-clients: 10"
	switch {
	case a.metric.Scope == metric.Fault:
		extra = fmt.Sprintf("faults: [{do: %s, to: follower, at: 1s%s}]", a.faultAction(), map[string]string{"kill": ", for: 1s"}[a.faultAction()])
	case a.metric.Group == metric.Search:
		extra = "rate: 1000, rate-to: 100000, until: p99 < 10ms"
	}
	return `{name: w, version: 1, summary: s, source: s, keys: {space: shared, count: 10}, values: {size: 10}, phases: [
  {name: fill, warmup: true, mix: {create: 1}, fill: true}, {name: p, mix: {get: 1}, for: 9s, ` + extra + `}]}`
}

// typical is the value of every metric in a run without a slowdown, except rare events.
const typical = 10_000

// add archives a run. An experiment begins one day after the one before it.
func (a *lawArchive) add(experiment int64, position, repeat int, setup string, tr trial) {
	const operations = 1_000_000
	for range tr.Voids {
		a.add(experiment, position, repeat, setup, trial{Slowdown: 100, Anomalies: 1, Failed: 0.9, Flaw: lostHost})
	}
	run, id := a.template, int64(len(a.accounts)+1)
	run.ID, run.Experiment, run.Position, run.Repeat = id, experiment, position, repeat
	run.StartedAt, run.Labels = time.Unix(experiment*86400+int64(position), 0), map[string]string{"setup": setup}
	a.addFlaw(&run, tr.Flaw)

	size, rate, failed := int64(typical*tr.Slowdown), typical/tr.Slowdown, int64(tr.Failed*operations)
	summary := record.Summary{RunID: id, Phase: "p", Op: "get", Ops: operations - failed, Errors: failed, Seconds: 1, Throughput: rate}
	for field, value := range reflect.ValueOf(&summary).Elem().Fields() {
		if strings.HasSuffix(field.Name, "NS") {
			value.SetInt(size)
		}
	}
	if a.metric.Group != metric.ErrorLatency { // a target would count slow failures, whose samples these runs lack
		summary.ErrorMeanNS, summary.ErrorMaxNS = 1, 1
	}
	account := record.Account{Run: run, Summaries: []record.Summary{summary}, Phases: []record.Phase{{RunID: id, Name: "p", Begun: true}}}
	switch period := time.Duration(size); {
	case tr.Flaw == noValue && a.metric.Scope == metric.Operation:
		account.Summaries = nil
	case tr.Flaw == noValue:
	case a.metric.Scope == metric.Fault:
		account.Faults = []record.Fault{{
			RunID: id, Phase: "p", Action: a.faultAction(), Target: "follower", Restart: period, CatchUp: period, Stall: period,
			Recovery: &record.Recovery{Outage: period, FirstAck: &period, Recovered: &period, RateBefore: rate},
		}}
	case a.metric.Recorded:
		account.PhaseValues = []record.PhaseValue{{RunID: id, Phase: "p", Name: a.metric.Name, Value: a.recorded(tr)}}
	case a.metric.Group == metric.Search:
		a.offered[id] = map[string]record.Offered{"p": {Rate: rate, Bound: record.BoundKept}}
	case a.metric.Scope == metric.Phase:
		a.costs = append(a.costs, record.Cost{RunID: id, Phase: "p", Ops: 1, CPUSeconds: float64(size) / 1e9, RSSBytes: size, WrittenBytes: &size})
	}
	a.accounts = append(a.accounts, account)
}

func (a *lawArchive) recorded(tr trial) float64 {
	switch {
	case a.metric.Better == metric.Higher:
		return typical / tr.Slowdown
	case !a.metric.Anomaly:
		return typical * tr.Slowdown
	case a.metric.Unit == metric.Fraction:
		return tr.Anomalies
	}
	return 100 * typical * tr.Anomalies
}

func (a *lawArchive) addFlaw(run *record.Run, f flaw) {
	switch f {
	case generatorLimit:
		warning.Add(run, warning.GeneratorLimit.New(warning.Phase("p"), warning.String("resource", "CPU"), warning.Detail("it stalled")))
	case busyMachine:
		warning.Add(run, warning.CPUSteal.New(warning.Phase("p"), warning.Fraction(0.9)))
	case crashed:
		run.State, run.Error = record.Failed, "the plugin exited"
	case lostHost:
		run.State = record.Interrupted
		warning.Add(run, warning.HostLost.New(warning.Detail("host n1 is no longer reachable")))
	case lostNode:
		run.LostNodes = 1
	case lostData:
		run.State, a.verified[run.ID] = record.Failed, record.Violated
	}
}

// collect returns a part of each run with one of the ids, or of all runs.
func collect[T any](a *lawArchive, ids []int64, part func(record.Account) []T) (all []T, _ error) {
	for _, account := range a.accounts {
		if len(ids) == 0 || slices.Contains(ids, account.ID) {
			all = append(all, part(account)...)
		}
	}
	return all, nil
}

func (a *lawArchive) Accounts(_ context.Context, ids ...int64) ([]record.Account, error) {
	return collect(a, ids, func(r record.Account) []record.Account { return []record.Account{r} })
}

func (a *lawArchive) Compared(_ context.Context, ids ...int64) ([]record.Run, error) {
	return collect(a, ids, func(r record.Account) []record.Run { return []record.Run{r.Run} })
}

func (a *lawArchive) RunsOf(ctx context.Context, experiment int64) ([]record.Run, error) {
	runs, err := a.Compared(ctx)
	return slices.DeleteFunc(runs, func(r record.Run) bool { return r.Experiment != experiment }), err
}

func (a *lawArchive) Figures(_ context.Context, _ bool, ids ...int64) ([]record.Summary, error) {
	return collect(a, ids, func(r record.Account) []record.Summary { return r.Summaries })
}

func (a *lawArchive) Faults(_ context.Context, ids ...int64) ([]record.Fault, error) {
	return collect(a, ids, func(r record.Account) []record.Fault { return r.Faults })
}

func (a *lawArchive) Phases(_ context.Context, ids ...int64) ([]record.Phase, error) {
	return collect(a, ids, func(r record.Account) []record.Phase { return r.Phases })
}

func (a *lawArchive) PhaseValues(_ context.Context, ids ...int64) ([]record.PhaseValue, error) {
	return collect(a, ids, func(r record.Account) []record.PhaseValue { return r.PhaseValues })
}

func (a *lawArchive) Designs(ctx context.Context, _ ...int64) ([]record.Design, error) {
	if a.plan == nil {
		return nil, nil
	}
	runs, err := a.RunsOf(ctx, 1)
	d := record.Design{Experiment: 1, Plan: a.plan}
	for _, r := range runs {
		d.Runs = append(d.Runs, r.ID)
	}
	return []record.Design{d}, err
}

func (a *lawArchive) Workloads(context.Context) ([]record.Workload, error) {
	return []record.Workload{{Name: "w", Version: 1, SHA256: "w", Source: a.source()}}, nil
}

func (a *lawArchive) Verified(context.Context, ...int64) (map[int64]record.Result, error) {
	return a.verified, nil
}

func (a *lawArchive) Offered(context.Context, ...int64) (map[int64]map[string]record.Offered, error) {
	return a.offered, nil
}

func (a *lawArchive) Costs(context.Context, ...int64) ([]record.Cost, error) { return a.costs, nil }

func (*lawArchive) Failures(context.Context, ...int64) ([]record.Failure, error) { return nil, nil }

func (*lawArchive) Environments(context.Context, ...int64) ([]record.Environment, error) {
	return nil, nil
}
