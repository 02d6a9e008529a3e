package sizing

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/search"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// This file collects the evidence of all runs of a step. If every run had to pass by itself, each
// further run would be another chance for a healthy store to fail.

// SlowRequests counts the requests of a step that exceeded the limit on a percentile.
type SlowRequests struct {
	Measure  string
	Phase    string
	Class    string // reads, writes, an operation such as unlock, or the one that the target names
	Requests int64
	Slow     int64
	Allowed  float64 // the fraction of slow requests that the target allows
	// Low and High are the confidence interval of the measured fraction.
	Low  float64
	High float64
	// Percentile is that of all these requests, or nil if they are too few.
	Percentile *float64
}

// pooledRun is one run of a step.
type pooledRun struct {
	CapacityRun // judged without the limits on percentiles
	step        sizingStep
	tails       []targetcheck.Value
	rise        string // see sizingStep.rise
	// certain means that the run failed in a way that other runs cannot outweigh.
	certain bool
}

// pooledResult is the result of some runs of a step.
type pooledResult struct {
	CapacityRun // without an ID
	slow        []SlowRequests
	undecided   bool // another run may decide it
}

func newPooledRun(run CapacityRun, s sizingStep, targets []target.Target) pooledRun {
	p := pooledRun{CapacityRun: run, step: s, rise: s.rise(targets), certain: s.fatal}
	for _, t := range targets {
		countsEvents := t.Metric.Name == "max" || t.Metric.Anomaly || t.Metric.Group == metric.Errors
		p.certain = p.certain || countsEvents && slices.Contains(run.Missed, measureName(t, s.CheckedRun))
		for _, v := range s.Values(t) {
			if v.Tail != nil {
				p.tails = append(p.tails, v)
			}
		}
	}
	excuse := s.raised
	if !s.fatal {
		excuse = cmp.Or(s.disturbance(), excuse)
	}
	if run.Result == StepFail && excuse.Reason != "" {
		p.CapacityRun = resultOf(judge.Evidence{Position: judge.Beyond, Confounder: excuse}, run.Cause)
		p.Values = run.Values
	}
	return p
}

// disturbance returns an obstacle if something outside the store slowed the step down.
func (s sizingStep) disturbance() judge.Obstacle {
	for _, clients := range s.Clients {
		for _, w := range s.Voiding(comparison.Part{Phase: clients.Phase}) {
			switch {
			case !judge.OnlySlows(w):
			case judge.AboutGenerator(w):
				return cmp.Or(s.SharedCoresLimit(clients.Phase), judge.Disturbed(w))
			default:
				return judge.Disturbed(w)
			}
		}
	}
	return judge.Obstacle{}
}

func (p pooledRun) disturbed() bool { return p.step.disturbance().Reason != "" }

// resultOf judges evidence. `observed` is the cause of a result that has no obstacle.
func resultOf(e judge.Evidence, observed string) CapacityRun {
	e.Absolute = true
	d := judge.Judge(e)
	run := CapacityRun{Result: StepResult(targetcheck.ResultByStatus[d.Status]), Advice: d.Remedy}
	if d.Status != judge.Passed {
		run.Cause = cmp.Or(d.Reason, observed)
	}
	if d.Rule == judge.AcrossLimit {
		run.Result = StepTooClose
	}
	if d.Rule == judge.Confounded {
		run.remedy = d.Remedy
	}
	return run
}

// poolStep judges a step. Unless all its runs together pass, enough undisturbed runs decide alone.
func poolStep(runs []pooledRun) pooledResult {
	all := pool(runs)
	quiet := moreslices.Filter(runs, func(r pooledRun) bool { return !r.disturbed() })
	switch {
	case all.Result == StepPass || all.Result == StepFail || len(quiet) == len(runs):
		return all
	case search.Confirms(len(quiet), len(runs)):
		return pool(quiet)
	}
	nextMayBeQuiet := !all.SharedCores && (len(quiet) > 0 || len(runs) == 1)
	all.undecided = all.undecided || nextMayBeQuiet
	return all
}

// stepOrder lists the results of a pooled step, the worst first.
var stepOrder = []StepResult{StepFail, StepNotJudged, StepTooClose, StepPass}

func pool(runs []pooledRun) (result pooledResult) {
	result.CapacityRun = poolOtherTargets(runs)
	missed := result.Missed
	result.undecided = result.Result == StepTooClose
	percentiles := map[string]float64{}
	classes := classesOf(runs)
	// Of several classes with the same result, the slowest gives the cause.
	slices.SortStableFunc(classes, func(a, b pooledClass) int { return cmp.Compare(b.share(), a.share()) })
	for _, class := range classes {
		slow := class.count()
		result.slow = append(result.slow, slow)
		if slow.Percentile != nil {
			percentiles[slow.Measure] = max(percentiles[slow.Measure], *slow.Percentile)
		}
		own, undecided := class.judge(slow)
		if own.Result == StepFail && !slices.Contains(missed, slow.Measure) {
			missed = append(slices.Clip(missed), slow.Measure)
		}
		if slices.Index(stepOrder, own.Result) < slices.Index(stepOrder, result.Result) {
			result.CapacityRun = own
			result.undecided = undecided
		}
	}
	if result.Result == StepPass {
		result.CapacityRun, result.undecided = poolRises(runs)
	}
	result.Missed = missed
	result.Values = percentiles
	return result
}

// poolRises judges runs that have met all targets, and reports whether another run may change the result.
func poolRises(runs []pooledRun) (result CapacityRun, undecided bool) {
	rising := moreslices.Filter(runs, func(r pooledRun) bool { return r.rise != "" })
	e := judge.Evidence{Position: judge.Within}
	rises, undecided := search.JudgeRises(len(rising), len(runs))
	if rises {
		e.Rising = format.If(len(runs) > 1, finding.InSomeRuns(len(rising), len(runs), "")) + rising[0].rise
	}
	return resultOf(e, ""), undecided
}

// poolOtherTargets combines what the runs have shown apart from percentiles. A miss in at most half of
// them is too close to call, unless it is certain.
func poolOtherTargets(runs []pooledRun) CapacityRun {
	with := func(result StepResult) []pooledRun {
		return moreslices.Filter(runs, func(r pooledRun) bool { return r.Result == result })
	}
	failed := with(StepFail)
	unjudged := with(StepNotJudged)
	for _, r := range failed {
		if r.certain || search.IsMost(len(failed), len(runs)) {
			return r.CapacityRun
		}
	}
	switch {
	case len(unjudged) > 0:
		return unjudged[0].CapacityRun
	case len(failed) > 0:
		return resultOf(judge.Evidence{Position: judge.Across}, finding.InSomeRuns(len(failed), len(runs), failed[0].Cause))
	}
	return CapacityRun{Result: StepPass}
}

// pooledClass holds one class of requests for one target, from each run that has it.
type pooledClass []classInRun

type classInRun struct {
	targetcheck.Value
	step sizingStep
}

func classesOf(runs []pooledRun) []pooledClass {
	var all pooledClass
	for _, r := range runs {
		for _, v := range r.tails {
			all = append(all, classInRun{v, r.step})
		}
	}
	return selection.Partition(all, func(c classInRun) [2]string { return [2]string{c.Where, c.Tail.Target.String()} })
}

func (c pooledClass) blocks() (deployments []search.Tail) {
	for _, own := range c {
		deployments = append(deployments, own.Tail.Blocks)
	}
	return deployments
}

func (c pooledClass) share() float64 { return slices.Concat(c.blocks()...).Share() }

func (c pooledClass) count() SlowRequests {
	t := c[0].Tail.Target
	all := slices.Concat(c.blocks()...)
	slow := SlowRequests{
		Measure:  measureName(t, c[0].step.CheckedRun),
		Phase:    c[0].Phase,
		Class:    c[0].Tail.Name,
		Requests: all.Total().Requests,
		Slow:     all.Total().Slow,
		Allowed:  ramp.Allowed(t.Metric.Percent),
	}
	slow.Low, slow.High = all.Bounds()
	var latencies stats.Histogram
	for _, own := range c {
		latencies.Merge(&own.Tail.Latencies)
	}
	if stats.Carries(slow.Requests, t.Metric.Percent) {
		slow.Percentile = new(float64(latencies.Percentile(t.Metric.Percent)))
	}
	return slow
}

// judge returns the result of the class, and whether another run may decide it.
func (c pooledClass) judge(slow SlowRequests) (result CapacityRun, undecided bool) {
	e := judge.Evidence{Position: search.Locate(c.blocks(), slow.Allowed)}
	var clean, excused pooledClass
	over := 0
	for _, own := range c {
		missed := own.Tail.Blocks.Share() > slow.Allowed
		if missed {
			over++
		}
		if missed && own.excuse().Reason != "" {
			excused = append(excused, own)
		} else {
			clean = append(clean, own)
		}
	}
	missesWithoutExcused := e.Position == judge.Beyond && search.Confirms(len(clean), len(c)) && search.Locate(clean.blocks(), slow.Allowed) == judge.Beyond
	mostlyExcused := len(excused) > 1 && search.IsMost(len(excused), len(c))
	sharedCores := false
	switch {
	case e.Position == judge.Beyond && !missesWithoutExcused, e.Position == judge.Across && mostlyExcused:
		e.Confounder = excused[0].excuse()
		sharedCores = e.Confounder == excused[0].step.SharedCoresLimit(slow.Phase)
	case e.Position == judge.Across && slow.Requests < search.FewestRequests(slow.Allowed):
		e.Missing = finding.TooFewRequests(slow.Requests, search.FewestRequests(slow.Allowed), slow.Class, slow.Measure)
	}
	observed := finding.SlowShare{
		Class:   slow.Class,
		Limit:   c[0].Tail.Target.Limit,
		Share:   c.share(),
		Low:     slow.Low,
		High:    slow.High,
		Allowed: slow.Allowed,
		Over:    over,
		Runs:    len(c),
	}
	result = resultOf(e, observed.String())
	result.SharedCores = sharedCores
	return result, e.Position == judge.Across && e.Confounder.Reason == ""
}

// excuse returns a cause other than the store for a run's slow requests, if there is one.
func (c classInRun) excuse() judge.Obstacle {
	return cmp.Or(
		c.step.DistanceLimit(c.Tail.Target, c.Value),
		c.step.disturbance(),
		c.step.SharedCoresLimit(c.Phase),
		c.step.Confounder(c.Tail.Target, c.Value),
		c.step.raised,
	)
}
