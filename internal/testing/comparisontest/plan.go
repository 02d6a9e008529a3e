package comparisontest

import (
	"math"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
)

// Plan describes a synthetic experiment. Each store is twice as fast as the one before it in the
// alphabet.
type Plan struct {
	Stores         string // one letter for each
	Nodes, Threads []int
	Repeats        int
	Paired         bool
	Change         func(*Record)
}

// MatrixPlan returns a plan with five paired repeats, two node counts and two thread counts.
func MatrixPlan(stores string) Plan { return Plan{stores, []int{1, 3}, []int{1, 4}, 5, true, nil} }

// SimplePlan returns a plan with three nodes and ten threads, whose repeats are not paired.
func SimplePlan(stores string, repeats int) Plan {
	return Plan{stores, []int{3}, []int{10}, repeats, false, nil}
}

// With returns a plan that applies a change to each record. It replaces any earlier change.
func (p Plan) With(change func(*Record)) Plan {
	p.Change = change
	return p
}

// WithParam gives each record one parameter. It replaces any earlier change.
func (p Plan) WithParam(name, value string) Plan {
	return p.With(func(r *Record) { r.Params = map[string]string{name: value} })
}

// WithLabel gives each record one label. It replaces any earlier change.
func (p Plan) WithLabel(name, value string) Plan {
	return p.With(func(r *Record) { r.Labels = map[string]string{name: value} })
}

// Records returns the runs of the plan as one experiment, which starts `day` days after 1 January 2026.
func (p Plan) Records(experiment int64, day int) (records []Record) {
	for repeat := range p.Repeats {
		for _, store := range p.Stores {
			for _, nodes := range p.Nodes {
				for _, threads := range p.Threads {
					n := len(records)
					r := Record{
						Run: 1000*experiment + int64(n), Experiment: experiment, Repeat: repeat, Position: n, Paired: p.Paired,
						Started: time.Date(2026, 1, 1+day, 12, 0, n, 0, time.UTC), Store: string(store), Nodes: nodes, Threads: threads,
						Phase: "set", Op: "set", Ops: 1000, Connections: 1, Machine: "Able", Plugin: "0123456789abcdef",
						Throughput: 100 * math.Pow(2, float64(store-'a')) * float64(threads) / float64(nodes) * (1 + 0.01*math.Sin(float64(7*n))),
					}
					if p.Change != nil {
						p.Change(&r)
					}
					records = append(records, r)
				}
			}
		}
	}
	return records
}

// InOrder numbers the experiments from 1, and runs one each day.
func InOrder(plans ...Plan) (records []Record) {
	for i, p := range plans {
		records = append(records, p.Records(int64(i+1), i)...)
	}
	return records
}

// ExperimentsIn returns the experiments of a workload's runs.
func ExperimentsIn(w *concluded.Workload) []int64 {
	return comparison.ExperimentsOf(w.Runs)
}

// Invalidate gives a record a warning that voids its results.
func Invalidate(r *Record) {
	r.Warnings = []string{"the clock jumped"}
	r.WarningDetails = []record.Warning{{Code: "made-up", Severity: record.SeverityInvalid, Text: "the clock jumped"}}
}

// WithFasterA makes store a four times as fast, which puts it ahead of b.
func (p Plan) WithFasterA() Plan { return p.WithSpeedOfA(4) }

// WithSpeedOfA multiplies the throughput of store a. It replaces any earlier change.
func (p Plan) WithSpeedOfA(factor float64) Plan {
	return p.With(func(r *Record) {
		if r.Store == "a" {
			r.Throughput *= factor
		}
	})
}
