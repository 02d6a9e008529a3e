package comparison

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/internal/target"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/workload"
)

// targetRun is a run with the data that its targets are judged from.
type targetRun struct {
	*Run
	account    *record.Account
	clients    []target.Clients
	declared   []target.Clients // also those of omitted phases
	members    []load.Members
	own        []target.Target // the workload's targets
	input      metric.Input    // without a summary
	deviations map[rowName]*deviations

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
		r.input.Values = r.account.PhaseValues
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
		for _, s := range r.account.Summaries {
			if s.Warmup {
				continue
			}
			i := slices.IndexFunc(r.clients, func(c target.Clients) bool { return c.Phase == s.Phase })
			if i < 0 {
				i, r.clients = len(r.clients), append(r.clients, target.Clients{Phase: s.Phase, Threads: r.Threads})
			}
			r.clients[i].Ops = append(r.clients[i].Ops, s.Op)
		}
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

// deviation accumulates a population standard deviation by Welford's method.
type deviation struct{ n, mean, squares float64 }

func (d *deviation) add(ns int64) {
	d.n++
	delta := float64(ns) - d.mean
	d.mean += delta / d.n
	d.squares += delta * (float64(ns) - d.mean)
}

func (d deviation) value() float64 { return math.Sqrt(d.squares / max(d.n, 1)) }

type deviations struct{ latency, service deviation }

// readDeviations computes standard deviations from the samples, because summaries have none.
func (r *targetRun) readDeviations(ctx context.Context, from TargetSource) error {
	if r.deviations != nil || r.State != record.Complete || r.Origin != nil || !r.account.PrunedAt.IsZero() {
		return nil
	}
	phases, err := from.Phases(ctx, r.ID)
	if err != nil {
		return err
	}
	r.deviations = map[rowName]*deviations{}
	return from.Scan(ctx, r.ID, []func(sample.Header, []sample.Sample){func(h sample.Header, samples []sample.Sample) {
		if h.Phase < 0 || h.Phase >= len(phases) || phases[h.Phase].Warmup {
			return
		}
		var byOp [math.MaxUint8 + 1]*deviations
		for _, s := range samples {
			if s.Status != sample.OK {
				continue
			}
			if byOp[s.Op] == nil {
				name := rowName{phases[h.Phase].Name, r.groupOf(h.Thread), s.Op.String()}
				if r.deviations[name] == nil {
					r.deviations[name] = &deviations{}
				}
				byOp[s.Op] = r.deviations[name]
			}
			byOp[s.Op].latency.add(s.End() - s.Intended)
			byOp[s.Op].service.add(s.Latency)
		}
	}})
}

// groupOf returns the group of a thread or watcher.
func (r *targetRun) groupOf(thread int) string {
	watcher := thread - r.Threads
	for _, m := range r.members {
		if m.Has(thread) || watcher >= m.FirstWatcher && watcher < m.FirstWatcher+m.Watchers {
			return m.Name
		}
	}
	return ""
}
