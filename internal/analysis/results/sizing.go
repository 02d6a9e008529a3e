package results

import (
	"context"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// noteRates sets the stated rates of a sizing experiment, and those that its runs measure instead.
func noteRates(s *sizing.Sizing, run experiment.PlannedRun) error {
	params := maps.Clone(run.Params)
	delete(params, ramp.MethodParam)
	stated, _, err := run.Definition.Bind(params)
	if err != nil {
		return err
	}
	s.Writes, s.Reads = ramp.Rates(stated, run.Threads)
	writes, reads := ramp.Rates(run.Load, run.Threads)
	if writes > s.Writes || reads > s.Reads {
		s.RaisedWrites, s.RaisedReads = writes, reads
	}
	return nil
}

// readSizing reads every attempt, because a violation counts even if its run was repeated.
func (r *Result) readSizing(ctx context.Context, from *archive.Archive) (*concluded.Comparison, error) {
	return r.readAttempts(ctx, from, difference.Needs{Latency: true, Lost: true})
}

// sizing judges the candidates of the result's plan.
func (r *Result) sizing(ctx context.Context, from *archive.Archive) (*sizing.Sizing, error) {
	if r.sized != nil {
		return r.sized, nil
	}
	first := r.Plan.Runs[0]
	s := &sizing.Sizing{Workload: first.Workload, Pooled: first.Params[ramp.MethodParam] != ""}
	err := noteRates(s, first)
	if err != nil {
		return nil, err
	}
	method, err := ramp.ParseMethod(first.Params[ramp.MethodParam])
	if err != nil {
		return nil, err
	}
	s.FailureRepeats = method.Failovers
	s.MinRuns = method.Runs
	for _, planned := range r.Plan.Candidates() {
		if !r.again.selects(planned.Runs) {
			continue
		}
		c := &sizing.Candidate{Store: planned.Runs[0].Store, Setup: planned.Setup, Settings: planned.Settings, Nodes: planned.Runs[0].Nodes}
		c.Positions = r.again.positions(planned.Runs)
		c.Adapters = planned.Runs[0].Libraries
		for _, multiple := range ramp.Normalize(r.Plan.Sizing) {
			c.Steps = append(c.Steps, sizing.CapacityStep{Size: multiple})
		}
		s.Candidates = append(s.Candidates, c)
	}
	s.Candidates = storename.ByStore(storename.SidesFrom(ctx), s.Candidates, func(c *sizing.Candidate) string { return c.Store })
	err = sizing.Judge(ctx, r.Comparison.Comparison, from, s, r.Plan.Require)
	if err != nil {
		return nil, err
	}
	r.sized = s
	return s, nil
}

// judgeSizing sets the verdict of a sizing experiment. Candidates that fail are its result, not an error.
func (r *Result) judgeSizing(ctx context.Context, from *archive.Archive) error {
	s, err := r.sizing(ctx, from)
	if err != nil {
		return err
	}
	r.sized = nil // other targets may judge the candidates again
	e, err := from.Experiment(ctx, r.Experiment)
	if err != nil {
		return err
	}
	e.Command = nextcommand.WithShippedSuite(e.Command)
	if r.again != nil {
		e.Command = nextcommand.WithTargets(e.Command, r.Plan.Require)
	}
	s.LongerCommand = nextcommand.Thorough(e.Command)
	r.Attempts = verdict.Attempts{Violated: r.Attempts.Violated}
	r.Attempts.Missing = len(s.Needed(func(int) bool { return true }))
	r.Verdict = verdict.OfSizing(s, r.Attempts.Violated)
	r.Verdict.Experiment = r.Experiment
	smallest := slices.MinFunc(r.Plan.Runs, func(a, b experiment.PlannedRun) int { return a.Nodes - b.Nodes }).Nodes
	if !slices.ContainsFunc(s.Candidates, func(c *sizing.Candidate) bool { return c.Nodes == smallest }) {
		s.Recommendation = "" // the selection omits the clusters that it might have to name
	}
	switch {
	case r.Attempts.Violated > 0:
		r.Failure = ViolationError(r.Attempts)
	case r.Verdict.Status != verdict.Pass:
		r.Failure = noCandidate{r.Verdict.Status}
	}
	if s.LoadTooFar() {
		s.Command = nextcommand.WithLoadHost(e.Command)
		return nil
	}
	hosts := 0
	for _, c := range s.Candidates {
		if c.MachineLimited {
			hosts = max(hosts, c.Nodes)
		}
	}
	if hosts == 0 || s.Remote() {
		return nil
	}
	for _, c := range s.Candidates { // the command repeats all candidates
		hosts = max(hosts, c.Nodes)
	}
	s.Command = nextcommand.OnRemoteHosts(e.Command, hosts)
	return nil
}
