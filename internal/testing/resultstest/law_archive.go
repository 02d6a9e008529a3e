// Package resultstest has archives of modelled runs, which tests of verdicts, sizings and reviews share.
package resultstest

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// Trial is an abstract run.
type Trial struct {
	Slowdown  float64 // multiplies every time and size, and divides every rate
	Anomalies float64 // the fraction of the leases that were lost, or of the reads that were stale
	Failed    float64 // the fraction of the operations that failed
	Flaw      Flaw
	Voids     int // earlier attempts that lost a host
}

// Flaw is a reason not to trust a run.
type Flaw string

// The flaws that a run can have.
const (
	GeneratorLimit Flaw = "generator limit"
	BusyMachine    Flaw = "busy machine"
	Crashed        Flaw = "crashed"
	LostNode       Flaw = "lost a node"
	LostData       Flaw = "lost data"
	NoValue        Flaw = "no value"
	LostHost       Flaw = "lost a host"
)

// LawArchive is an archive in memory.
type LawArchive struct {
	targetcheck.Source // the methods that no judge calls for these runs

	Metric   metric.Metric
	Store    string
	Template record.Run
	Plan     []byte // of experiment 1; nil for a fixed design
	Archived []record.Account
	costs    []record.Cost
	offered  map[int64]map[string]record.Offered
	verified map[int64]record.Result
}

// NewLawArchive returns an empty archive, whose runs will measure the metric on the store.
func NewLawArchive(t *testing.T, m metric.Metric, store string) *LawArchive {
	template := comparisontest.Measured(t, []comparisontest.Record{{Store: store, Nodes: 3, Threads: 1, Connections: 1}}).Runs[0]
	return &LawArchive{Metric: m, Store: store, Template: template, offered: map[int64]map[string]record.Offered{}, verified: map[int64]record.Result{}}
}

// faultAction returns a fault that has the metric.
func (a *LawArchive) faultAction() string { return append(slices.Clone(a.Metric.Actions), "kill")[0] }

// source returns a workload whose only measured phase can have the metric.
func (a *LawArchive) source() string {
	extra := "live-clients: 10"
	switch {
	case a.Metric.Scope == metric.Fault:
		extra = fmt.Sprintf("faults: [{do: %s, to: follower, at: 1s%s}]", a.faultAction(), map[string]string{"kill": ", for: 1s"}[a.faultAction()])
	case a.Metric.Group == metric.Search:
		extra = "rate: 1000, rate-to: 100000, until: p99 < 10ms"
	}
	return `{name: w, version: 1, summary: s, source: s, keys: {space: shared, count: 10}, values: {size: 10}, phases: [
  {name: fill, warmup: true, mix: {create: 1}, fill: true}, {name: p, mix: {get: 1}, for: 9s, ` + extra + `}]}`
}

// Typical is the value of every metric in a run without a slowdown, except rare events.
const Typical = 10_000

// Add archives a run. An experiment begins one day after the one before it.
func (a *LawArchive) Add(experiment int64, position, repeat int, setup string, tr Trial) {
	const operations = 1_000_000
	for range tr.Voids {
		a.Add(experiment, position, repeat, setup, Trial{Slowdown: 100, Anomalies: 1, Failed: 0.9, Flaw: LostHost})
	}
	run, id := a.Template, int64(len(a.Archived)+1)
	run.ID = id
	run.Experiment = experiment
	run.Position = position
	run.Repeat = repeat
	run.StartedAt, run.Labels = time.Unix(experiment*86400+int64(position), 0), map[string]string{"setup": setup}
	a.addFlaw(&run, tr.Flaw)

	size := int64(Typical * tr.Slowdown)
	rate := Typical / tr.Slowdown
	failed := int64(tr.Failed * operations)
	summary := record.Summary{RunID: id, Phase: "p", Op: "get", Ops: operations - failed, Errors: failed, Seconds: 1, Throughput: rate}
	for field, value := range reflect.ValueOf(&summary).Elem().Fields() {
		if strings.HasSuffix(field.Name, "NS") {
			value.SetInt(size)
		}
	}
	if a.Metric.Group != metric.ErrorLatency { // a target would count slow failures, whose samples these runs lack
		summary.ErrorMeanNS, summary.ErrorMaxNS = 1, 1
	}
	account := record.Account{Run: run, Summaries: []record.Summary{summary}, Phases: []record.Phase{{RunID: id, Name: "p", Begun: true}}}
	switch period := time.Duration(size); {
	case tr.Flaw == NoValue && a.Metric.Scope == metric.Operation:
		account.Summaries = nil
	case tr.Flaw == NoValue:
	case a.Metric.Scope == metric.Fault:
		account.Faults = []record.Fault{{
			RunID: id, Phase: "p", Action: a.faultAction(), Target: "follower", Restart: period, CatchUp: period, Stall: period,
			Recovery: &record.Recovery{Outage: period, FirstAck: &period, Recovered: &period, RateBefore: rate},
		}}
	case a.Metric.Recorded:
		account.PhaseValues = []record.PhaseValue{{RunID: id, Phase: "p", Name: a.Metric.Name, Value: a.Recorded(tr)}}
	case a.Metric.Group == metric.Search:
		a.offered[id] = map[string]record.Offered{"p": {Rate: rate, Bound: record.BoundKept}}
	case a.Metric.Scope == metric.Phase:
		a.costs = append(a.costs, record.Cost{RunID: id, Phase: "p", Ops: 1, CPUSeconds: float64(size) / 1e9, RSSBytes: size, WrittenBytes: &size})
	}
	a.Archived = append(a.Archived, account)
}

// Recorded returns a trial's value of the archive's metric, if that is recorded for a whole phase.
func (a *LawArchive) Recorded(tr Trial) float64 {
	switch {
	case a.Metric.Better == metric.Higher:
		return Typical / tr.Slowdown
	case !a.Metric.Anomaly:
		return Typical * tr.Slowdown
	case a.Metric.Unit == metric.Fraction:
		return tr.Anomalies
	}
	return 100 * Typical * tr.Anomalies
}

func (a *LawArchive) addFlaw(run *record.Run, f Flaw) {
	switch f {
	case GeneratorLimit:
		warning.Add(run, warning.GeneratorLimit.New(warning.Phase("p"), warning.String("resource", "CPU"), warning.Detail("it stalled")))
	case BusyMachine:
		warning.Add(run, warning.CPUSteal.New(warning.Phase("p"), warning.Fraction(0.9)))
	case Crashed:
		run.State, run.Error = record.Failed, "the plugin exited"
	case LostHost:
		run.State = record.Interrupted
		warning.Add(run, warning.HostLost.New(warning.Detail("host n1 is no longer reachable")))
	case LostNode:
		run.LostNodes = 1
	case LostData:
		run.State, a.verified[run.ID] = record.Failed, record.Violated
	}
}

// collect returns a part of each run with one of the ids, or of all runs.
func collect[T any](a *LawArchive, ids []int64, part func(record.Account) []T) (all []T, _ error) {
	for _, account := range a.Archived {
		if len(ids) == 0 || slices.Contains(ids, account.ID) {
			all = append(all, part(account)...)
		}
	}
	return all, nil
}

// Accounts returns the details of the runs with the ids, or of all runs.
func (a *LawArchive) Accounts(_ context.Context, ids ...int64) ([]record.Account, error) {
	return collect(a, ids, func(r record.Account) []record.Account { return []record.Account{r} })
}

// Compared returns the runs with the ids, or all runs.
func (a *LawArchive) Compared(_ context.Context, ids ...int64) ([]record.Run, error) {
	return collect(a, ids, func(r record.Account) []record.Run { return []record.Run{r.Run} })
}

// RunsOf returns the runs of an experiment.
func (a *LawArchive) RunsOf(ctx context.Context, experiment int64) ([]record.Run, error) {
	runs, err := a.Compared(ctx)
	return slices.DeleteFunc(runs, func(r record.Run) bool { return r.Experiment != experiment }), err
}

// Figures returns the summaries of the runs.
func (a *LawArchive) Figures(_ context.Context, _ bool, ids ...int64) ([]record.Summary, error) {
	return collect(a, ids, func(r record.Account) []record.Summary { return r.Summaries })
}

// Faults returns the faults of the runs.
func (a *LawArchive) Faults(_ context.Context, ids ...int64) ([]record.Fault, error) {
	return collect(a, ids, func(r record.Account) []record.Fault { return r.Faults })
}

// Phases returns the phases of the runs.
func (a *LawArchive) Phases(_ context.Context, ids ...int64) ([]record.Phase, error) {
	return collect(a, ids, func(r record.Account) []record.Phase { return r.Phases })
}

// PhaseValues returns the values that the runs recorded for whole phases.
func (a *LawArchive) PhaseValues(_ context.Context, ids ...int64) ([]record.PhaseValue, error) {
	return collect(a, ids, func(r record.Account) []record.PhaseValue { return r.PhaseValues })
}

// Designs returns the design of experiment 1, if the archive has a plan.
func (a *LawArchive) Designs(ctx context.Context, _ ...int64) ([]record.Design, error) {
	if a.Plan == nil {
		return nil, nil
	}
	runs, err := a.RunsOf(ctx, 1)
	d := record.Design{Experiment: 1, Plan: a.Plan}
	for _, r := range runs {
		d.Runs = append(d.Runs, r.ID)
	}
	return []record.Design{d}, err
}

// Workloads returns the only workload, which suits the archive's metric.
func (a *LawArchive) Workloads(context.Context) ([]record.Workload, error) {
	return []record.Workload{{Name: "w", Version: 1, SHA256: "w", Source: a.source()}}, nil
}

// Verified returns a violation for each run that lost data.
func (a *LawArchive) Verified(context.Context, ...int64) (map[int64]record.Result, error) {
	return a.verified, nil
}

// Offered returns the rates that searches found, by run and phase.
func (a *LawArchive) Offered(context.Context, ...int64) (map[int64]map[string]record.Offered, error) {
	return a.offered, nil
}

// Costs returns the resource usage of all runs.
func (a *LawArchive) Costs(context.Context, ...int64) ([]record.Cost, error) { return a.costs, nil }

// Failures returns no failures.
func (*LawArchive) Failures(context.Context, ...int64) ([]record.Failure, error) { return nil, nil }

// Environments returns no environments.
func (*LawArchive) Environments(context.Context, ...int64) ([]record.Environment, error) {
	return nil, nil
}
