package sizing

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// This file divides the runs of a sizing experiment into steps, and passes each to the judge of
// capacity steps as if it were a run of its own.

type sizingJudge struct {
	*Sizing
	from     targetcheck.Source
	given    []target.Target
	measures *Capacity // collects the measures of all candidates
}

// sizingStep is the part of a run that has one multiple of the load, or the failover.
type sizingStep struct {
	*targetcheck.CheckedRun
	role  ramp.Role // without an origin
	fatal bool      // the run failed or lost a node in this step

	length time.Duration  // of its measured phases, except in a failover
	raised judge.Obstacle // set if the rates are higher than stated
}

func (j sizingJudge) judgeCandidate(ctx context.Context, c *Candidate, runs []*targetcheck.CheckedRun) error {
	c.Unusable = map[int]string{}
	c.failureRepeats = j.FailureRepeats
	c.minRuns = j.MinRuns
	if j.Pooled {
		c.pooled = map[float64][]pooledRun{}
	}
	var steps []sizingStep
	for _, r := range runs {
		own, err := sizingSteps(ctx, r, j.from)
		if err != nil {
			return err
		}
		if len(own) == 0 {
			c.Unusable[r.Position] = fmt.Sprintf("run %d: %s", r.ID, cmp.Or(describeFailure(r, nil), "it has no results"))
			continue
		}
		err = readTails(ctx, r, j.from, own, slices.Concat(r.Own, j.given))
		if err != nil {
			return err
		}
		steps = append(steps, own...)
		c.Runs = append(c.Runs, r)
		c.noteSetup(r)
		c.noteTargetedFailures(r, slices.Concat(r.Own, j.given))
	}
	if len(steps) == 0 {
		return nil
	}
	lightest := slices.MinFunc(steps, func(a, b sizingStep) int { return cmp.Compare(a.role.Multiple, b.role.Multiple) })
	for _, s := range steps {
		s.FirstStep = lightest.CheckedRun
		if j.RaisedWrites+j.RaisedReads > 0 {
			s.raised = judge.RaisedRate()
		}
		err := j.judgeStep(ctx, c, s)
		if err != nil {
			return err
		}
	}
	return nil
}

func (j sizingJudge) judgeStep(ctx context.Context, c *Candidate, s sizingStep) error {
	targets := strictest(s.CheckedRun, slices.Concat(s.Own, j.given))
	for _, t := range targets {
		j.targets[measureName(t, s.CheckedRun)] = t
	}
	measures := j.measures
	if len(targets) == 0 && !s.role.Failover { // all targets are about the failover
		targets = []target.Target{mustParseTarget("error-rate<=1%")}
		measures = &Capacity{}
	}
	run, err := measures.judge(ctx, j.from, s.CheckedRun, nil, targets)
	if err != nil {
		return err
	}
	if s.role.Failover {
		j.noteFailover(c, s, run, len(targets) > 0)
		return nil
	}
	if !slices.ContainsFunc(targets, func(t target.Target) bool { return t.Metric.Group == metric.Latency }) {
		err = noteLatency(ctx, s.CheckedRun, j.from, &run)
	}
	if err != nil {
		return err
	}
	if run.Result == StepPass {
		judgeBacklog(s.CheckedRun, &run)
	}
	run.SharedCores = run.Result == StepNotJudged && run.remedy != "" && !run.tooFar() && slices.ContainsFunc(s.Clients, func(c target.Clients) bool {
		return s.SharedCoresLimit(c.Phase).Reason != ""
	})
	if j.Pooled {
		own := newPooledRun(run, s, targets)
		c.pooled[s.role.Multiple] = append(c.pooled[s.role.Multiple], own)
		alone := pool([]pooledRun{own})
		run.Result = alone.Result
		run.Cause = alone.Cause
		run.Missed = alone.Missed
	}
	step := c.step(s.role.Multiple)
	step.Runs = append(step.Runs, run)
	step.Observed += max(s.length, 0) // a fatal phase may have no end
	if s.fatal {
		c.fatal = append(c.fatal, s.role.Multiple)
	} else if !s.role.Added() {
		c.noteUsage(s.CheckedRun)
		c.Observed += s.length
	}
	return nil
}

// unlimitedLatency yields the value of [untargetedLatency].
var unlimitedLatency = mustParseTarget(untargetedLatency.Name + "<1h")

// noteLatency adds the value of [untargetedLatency] to a step, without changing its result.
func noteLatency(ctx context.Context, r *targetcheck.CheckedRun, from targetcheck.Source, run *CapacityRun) error {
	measured, err := (&Capacity{}).judge(ctx, from, r, nil, []target.Target{unlimitedLatency})
	maps.Copy(run.Values, measured.Values)
	return err
}

// mustParseTarget parses a target that is fixed in the code, and panics if it is malformed.
func mustParseTarget(text string) target.Target {
	t, err := target.Parse(text)
	if err != nil {
		panic(err)
	}
	return t
}

// sizingSteps divides a run into the steps that it executed. If the store broke down in a step, the
// later steps are dropped. A run that failed for another reason has no steps.
func sizingSteps(ctx context.Context, r *targetcheck.CheckedRun, from targetcheck.Source) (steps []sizingStep, err error) {
	phases, err := from.Phases(ctx, r.ID)
	if err != nil {
		return nil, err
	}
	phases = slices.DeleteFunc(phases, func(p record.Phase) bool { return !p.Begun })
	err = readEvidence(ctx, r, from)
	if err != nil {
		return nil, err
	}
	err = readLibraries(ctx, r, from)
	if err != nil {
		return nil, err
	}
	fatal, known := fatalPhase(r, phases)
	if !known {
		return nil, nil
	}
	stated := ramp.Role{Multiple: ramp.Stated}
	for _, p := range phases {
		role := ramp.RoleOf(p.Name)
		role.Origin = ""
		switch {
		case p.Name == fatal && p.Warmup: // a warm-up has the stated load
			return []sizingStep{step(r, stated, true)}, nil
		case p.Name == fatal:
			steps = slices.DeleteFunc(steps, func(s sizingStep) bool { return s.role == role })
			return append(steps, step(r, role, true)), nil
		case !p.Warmup && !slices.ContainsFunc(steps, func(s sizingStep) bool { return s.role == role }):
			steps = append(steps, step(r, role, false))
		}
	}
	return steps, nil
}

// fatalPhase returns the phase in which the store broke down, or "" if it did not. The result `known`
// is false if the run ended badly, and that cannot be attributed to the store in any phase.
func fatalPhase(r *targetcheck.CheckedRun, begun []record.Phase) (name string, known bool) {
	switch {
	case r.State == record.Complete && r.LostNodes == 0:
		return "", true
	case len(begun) == 0 || r.Verified == record.Violated || !storeFailed(r):
		return "", false
	case r.LostNodes > 0:
		name = r.Warned(warning.NodeExited.Code).Phase
		return name, name != ""
	}
	for _, p := range begun {
		succeeded := slices.ContainsFunc(r.Account.Summaries, func(s record.Summary) bool { return s.Phase == p.Name && s.Ops > 0 })
		if !p.Warmup && !succeeded {
			return p.Name, true
		}
	}
	return begun[len(begun)-1].Name, true
}

// step returns the run as if it had only the phases with a role. Unless the step is fatal, it had
// ended and been verified before anything went wrong.
func step(r *targetcheck.CheckedRun, role ramp.Role, fatal bool) sizingStep {
	other := func(phase string) bool {
		own := ramp.RoleOf(phase)
		return own.Multiple != role.Multiple || own.Failover != role.Failover || own.Silent != role.Silent
	}
	view := *r
	view.Clients = moreslices.Filter(r.Clients, func(c target.Clients) bool { return !other(c.Phase) })
	for i, c := range view.Clients {
		view.Clients[i].StandsIn = c.Origin != "" && !role.Failover
	}
	account := *r.Account
	account.Summaries = moreslices.Filter(account.Summaries, func(s record.Summary) bool { return !other(s.Phase) })
	account.Faults = moreslices.Filter(account.Faults, func(f record.Fault) bool { return !other(f.Phase) })
	view.Account = &account
	if !fatal {
		view.ComparedRun = asComplete(r.ComparedRun, func(phase string) bool {
			return other(phase) && slices.ContainsFunc(r.Declared, func(c target.Clients) bool { return c.Phase == phase })
		})
	}
	return sizingStep{CheckedRun: &view, role: role, fatal: fatal}
}

// asComplete returns a run as if nothing had gone wrong in some other phases.
func asComplete(r *comparison.ComparedRun, otherPhase func(string) bool) *comparison.ComparedRun {
	archived := *r.Run
	archived.State = record.Complete
	archived.LostNodes = 0
	archived.WarningDetails = slices.DeleteFunc(warning.Join(r.Warnings, r.WarningDetails), func(w record.Warning) bool {
		return otherPhase(w.Phase) || w.Code == warning.NodeExited.Code || w.Code == warning.NodeUnresponsive.Code
	})
	archived.Warnings = warning.Texts(archived.WarningDetails)
	run := *r
	run.Run = &archived
	return &run
}
