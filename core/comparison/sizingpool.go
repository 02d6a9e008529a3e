package comparison

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/headroom"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/sizing"
	"github.com/benchctl/benchctl/internal/values/target"
)

// This file collects the evidence of all runs of a step. If every run had to pass by itself, each
// further run would be another chance for a healthy store to fail.

// SlowRequests counts the requests of a step that exceeded the limit on a percentile.
type SlowRequests struct {
	Measure  string  `json:"measure"`
	Phase    string  `json:"phase"`
	Class    string  `json:"class"` // reads, writes, an operation such as unlock, or the one that the target names
	Requests int64   `json:"requests"`
	Slow     int64   `json:"slow"`
	Allowed  float64 `json:"allowed"` // the fraction of slow requests that the target allows
	// Low and High are the confidence interval of the measured fraction.
	Low  float64 `json:"low"`
	High float64 `json:"high"`
	// Percentile is that of all these requests, or nil if they are too few.
	Percentile *float64 `json:"percentile_ns,omitempty"`
}

// pooledRun is one run of a step.
type pooledRun struct {
	CapacityRun // judged without the limits on percentiles
	step        sizingStep
	tails       []targetValue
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
		p.certain = p.certain || countsEvents && slices.Contains(run.Missed, measureName(t, s.targetRun))
		for _, v := range s.values(t) {
			if v.tail != nil {
				p.tails = append(p.tails, v)
			}
		}
	}
	excuse := s.raised
	if !s.fatal {
		excuse = cmp.Or(s.disturbance(), excuse)
	}
	if run.Result == StepFail && excuse.Reason != "" {
		p.CapacityRun = resultOf(gate.Evidence{Position: gate.Beyond, Confounder: excuse}, run.Cause)
		p.Values = run.Values
	}
	return p
}

// disturbance returns an obstacle if something outside the store slowed the step down.
func (s sizingStep) disturbance() gate.Obstacle {
	for _, clients := range s.clients {
		for _, w := range s.voiding(Part{Phase: clients.Phase}) {
			switch {
			case !gate.OnlySlows(w):
			case gate.AboutGenerator(w):
				return cmp.Or(s.sharedCoresLimit(clients.Phase), gate.Disturbed(w))
			default:
				return gate.Disturbed(w)
			}
		}
	}
	return gate.Obstacle{}
}

func (p pooledRun) disturbed() bool { return p.step.disturbance().Reason != "" }

// resultOf judges evidence. `observed` is the cause of a result that has no obstacle.
func resultOf(e gate.Evidence, observed string) CapacityRun {
	e.Absolute = true
	d := gate.Judge(e)
	run := CapacityRun{Result: StepResult(targetResults[d.Status]), advice: d.Remedy}
	if d.Status != gate.Passed {
		run.Cause = cmp.Or(d.Reason, observed)
	}
	if d.Rule == gate.AcrossLimit {
		run.Result = StepTooClose
	}
	if d.Rule == gate.Confounded {
		run.remedy = d.Remedy
	}
	return run
}

// poolStep judges a step. Unless all its runs together pass, enough undisturbed runs decide alone.
func poolStep(runs []pooledRun) pooledResult {
	all := pool(runs)
	quiet := slices.DeleteFunc(slices.Clone(runs), pooledRun.disturbed)
	switch {
	case all.Result == StepPass || all.Result == StepFail || len(quiet) == len(runs):
		return all
	case headroom.Confirms(len(quiet), len(runs)):
		return pool(quiet)
	}
	all.undecided = all.undecided || !all.sharedCores && (len(quiet) > 0 || len(runs) == 1)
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
	rising := slices.DeleteFunc(slices.Clone(runs), func(r pooledRun) bool { return r.rise == "" })
	e := gate.Evidence{Position: gate.Within}
	rises, undecided := headroom.JudgeRises(len(rising), len(runs))
	if rises {
		e.Rising = phrase.If(len(runs) > 1, finding.InSomeRuns(len(rising), len(runs), "")) + rising[0].rise
	}
	return resultOf(e, ""), undecided
}

// poolOtherTargets combines what the runs have shown apart from percentiles. A miss in at most half of
// them is too close to call, unless it is certain.
func poolOtherTargets(runs []pooledRun) CapacityRun {
	with := func(result StepResult) []pooledRun {
		return slices.DeleteFunc(slices.Clone(runs), func(r pooledRun) bool { return r.Result != result })
	}
	failed := with(StepFail)
	unjudged := with(StepNotJudged)
	for _, r := range failed {
		if r.certain || headroom.IsMost(len(failed), len(runs)) {
			return r.CapacityRun
		}
	}
	switch {
	case len(unjudged) > 0:
		return unjudged[0].CapacityRun
	case len(failed) > 0:
		return resultOf(gate.Evidence{Position: gate.Across}, finding.InSomeRuns(len(failed), len(runs), failed[0].Cause))
	}
	return CapacityRun{Result: StepPass}
}

// pooledClass holds one class of requests for one target, from each run that has it.
type pooledClass []classInRun

type classInRun struct {
	targetValue
	step sizingStep
}

func classesOf(runs []pooledRun) (classes []pooledClass) {
	for _, r := range runs {
		for _, v := range r.tails {
			i := slices.IndexFunc(classes, func(c pooledClass) bool {
				return c[0].where == v.where && c[0].tail.target.String() == v.tail.target.String()
			})
			if i < 0 {
				i = len(classes)
				classes = append(classes, nil)
			}
			classes[i] = append(classes[i], classInRun{v, r.step})
		}
	}
	return classes
}

func (c pooledClass) blocks() (deployments []headroom.Tail) {
	for _, own := range c {
		deployments = append(deployments, own.tail.blocks)
	}
	return deployments
}

func (c pooledClass) share() float64 { return slices.Concat(c.blocks()...).Share() }

func (c pooledClass) count() SlowRequests {
	t := c[0].tail.target
	all := slices.Concat(c.blocks()...)
	slow := SlowRequests{
		Measure:  measureName(t, c[0].step.targetRun),
		Phase:    c[0].phase,
		Class:    c[0].tail.Name,
		Requests: all.Total().Requests,
		Slow:     all.Total().Slow,
		Allowed:  sizing.Allowed(t.Metric.Percent),
	}
	slow.Low, slow.High = all.Bounds()
	var latencies stats.Histogram
	for _, own := range c {
		latencies.Merge(&own.tail.latencies)
	}
	if stats.Carries(slow.Requests, t.Metric.Percent) {
		slow.Percentile = new(float64(latencies.Percentile(t.Metric.Percent)))
	}
	return slow
}

// judge returns the result of the class, and whether another run may decide it.
func (c pooledClass) judge(slow SlowRequests) (result CapacityRun, undecided bool) {
	e := gate.Evidence{Position: headroom.Locate(c.blocks(), slow.Allowed)}
	var clean, excused pooledClass
	over := 0
	for _, own := range c {
		missed := own.tail.blocks.Share() > slow.Allowed
		if missed {
			over++
		}
		if missed && own.excuse().Reason != "" {
			excused = append(excused, own)
		} else {
			clean = append(clean, own)
		}
	}
	stands := e.Position == gate.Beyond && headroom.Confirms(len(clean), len(c)) && headroom.Locate(clean.blocks(), slow.Allowed) == gate.Beyond
	confirmed := len(excused) > 1 && headroom.IsMost(len(excused), len(c))
	sharedCores := false
	switch {
	case e.Position == gate.Beyond && !stands, e.Position == gate.Across && confirmed:
		e.Confounder = excused[0].excuse()
		sharedCores = e.Confounder == excused[0].step.sharedCoresLimit(slow.Phase)
	case e.Position == gate.Across && slow.Requests < headroom.FewestRequests(slow.Allowed):
		e.Missing = finding.TooFewRequests(slow.Requests, headroom.FewestRequests(slow.Allowed), slow.Class, slow.Measure)
	}
	observed := finding.SlowShare{
		Class:   slow.Class,
		Limit:   c[0].tail.target.Limit,
		Share:   c.share(),
		Low:     slow.Low,
		High:    slow.High,
		Allowed: slow.Allowed,
		Over:    over,
		Runs:    len(c),
	}
	result = resultOf(e, observed.String())
	result.sharedCores = sharedCores
	return result, e.Position == gate.Across && e.Confounder.Reason == ""
}

// excuse returns a cause other than the store for a run's slow requests, if there is one.
func (c classInRun) excuse() gate.Obstacle {
	return cmp.Or(
		c.step.distanceLimit(c.tail.target, c.targetValue),
		c.step.disturbance(),
		c.step.sharedCoresLimit(c.phase),
		c.step.confounder(c.tail.target, c.targetValue),
		c.step.raised,
	)
}
