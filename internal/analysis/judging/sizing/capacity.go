package sizing

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/search"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// Capacity is the result of raising one parameter in steps, for one store and setup.
type Capacity struct {
	Axis     string
	Workload string // name@version
	Store    string
	Setup    string // such as "3 nodes"
	Param    string
	Unit     workload.Unit   // of the steps' sizes
	Noun     string          // follows a size in a sentence
	Where    string          // begins the sentence
	Names    storename.Names // of the stores of all searches

	// Carries is the size of the largest step that passed, or nil.
	Carries  *float64
	Sentence string
	Details  []string
	Measures []CapacityMeasure
	Steps    []CapacityStep // in ascending order
}

// CapacityMeasure is a metric that is reported for every step.
type CapacityMeasure struct {
	Name    string
	Metric  string
	Unit    metric.Unit
	Target  string
	Limit   *float64
	Primary bool // the workload's `answers` name the metric

	higher bool // is better
}

// CapacityStep is one value of the raised parameter.
type CapacityStep struct {
	Size   float64
	Result StepResult
	Runs   []CapacityRun
	// Stopped says why a run was not executed to its end, if it lacked time or another resource.
	Stopped   string
	Positions []int // in the plan, of the first run and those that confirm it

	// Cause and Slow are set if a sizing experiment judges the runs together. Cause is empty for a pass.
	Cause string
	Slow  []SlowRequests
	// Observed is the time for which all runs together measured a step of a sizing experiment.
	Observed time.Duration

	pooled *pooledResult
}

// CapacityRun is a run of a step that has completed or failed.
type CapacityRun struct {
	ID     int64
	Result StepResult
	Cause  string // unless the run passed
	// Values holds the worst value of each measure that has one, by name.
	Values map[string]float64
	Missed []string // the names of the measures that missed their targets

	position         int
	generatorLimited bool
	Advice           string // how to get a verdict, if a target was not judged for any reason
	SharedCores      bool   // saturated shared cores kept a target from being judged
	remedy           string // if the test bed kept a target from being judged
}

// StepResult is the result of a step, or of one of its runs.
type StepResult string

// The results.
const (
	StepPass      StepResult = targetcheck.Pass
	StepFail      StepResult = targetcheck.Fail
	StepMixed     StepResult = "mixed" // some runs passed, and others failed
	StepNotJudged StepResult = targetcheck.NotJudged
	StepTooClose  StepResult = "too close" // the runs of a sizing step are on neither side of a limit
	StepNotRun    StepResult = "not run"
)

// count returns the number of the step's runs with a result.
func (s CapacityStep) count(result StepResult) (n int) {
	for _, r := range s.Runs {
		if r.Result == result {
			n++
		}
	}
	return n
}

// result derives the result of the step from its runs.
func (s CapacityStep) result() StepResult {
	switch {
	case len(s.Runs) == 0:
		return StepNotRun
	case s.pooled != nil:
		return s.pooled.Result
	case s.count(StepPass) > 0 && s.count(StepFail) > 0:
		return StepMixed
	}
	return StepResult(targetcheck.ResultByStatus[s.inSearch().Status()])
}

// inSearch returns what a search needs to know about the step to choose the next one.
func (s CapacityStep) inSearch() search.CapacityStep {
	step := search.CapacityStep{Pending: slices.Clone(s.Positions), Stopped: s.Stopped != ""}
	for _, r := range s.Runs {
		step.Runs = append(step.Runs, targetcheck.StatusOf(string(r.Result)))
		step.Pending = slices.DeleteFunc(step.Pending, func(position int) bool { return position == r.position })
		step.GeneratorLimited = step.GeneratorLimited || r.generatorLimited
	}
	return step
}

// Worst returns the worst value of a measure in any run of the step. If its runs are judged
// together, a percentile is that of all of them, for the slowest class of requests.
func (s CapacityStep) Worst(m CapacityMeasure) (worst float64, known bool) {
	if slices.ContainsFunc(s.Slow, func(slow SlowRequests) bool { return slow.Measure == m.Name }) && s.pooled != nil {
		worst, known = s.pooled.Values[m.Name]
		return worst, known
	}
	for _, r := range s.Runs {
		if value, has := r.Values[m.Name]; has && (!known || value < worst == m.higher) {
			worst, known = value, true
		}
	}
	return worst, known
}

// Misses reports whether the step missed the target of a measure.
func (s CapacityStep) Misses(m CapacityMeasure) bool {
	return slices.ContainsFunc(s.Deciding(), func(r CapacityRun) bool { return slices.Contains(r.Missed, m.Name) })
}

// Deciding returns the results that decide the step: those of its runs, or the one of all together.
func (s CapacityStep) Deciding() []CapacityRun {
	if s.pooled != nil {
		return []CapacityRun{s.pooled.CapacityRun}
	}
	return s.Runs
}

// Search returns the steps in the form from which package search computes the status and the next runs.
func (c *Capacity) Search() (steps search.Capacity) {
	for _, s := range c.Steps {
		steps = append(steps, s.inSearch())
	}
	return steps
}

// Needed returns the positions of the runs that the search needs if all of them pass, in the
// order of execution. The ascent goes on past every step that has a passing run, and a step
// without one is repeated before it ends the ascent, unless the load generator was the limit.
// The largest step that passed is repeated last.
func (c *Capacity) Needed() (positions []int) { return c.Search().Needed() }

// JudgeCapacities judges the steps of the searches of one experiment, whose runs the comparison
// holds. Each search must have its names and planned steps.
func JudgeCapacities(ctx context.Context, c *comparison.Comparison, from targetcheck.Source, all []*Capacity, require []string) error {
	given, err := difference.ParseTargets(require)
	if err != nil {
		return err
	}
	byPosition := map[int]*targetcheck.CheckedRun{}
	for _, load := range selection.GroupBy(c.SelectedRuns, comparison.WorkloadHashKey) {
		runs, err := targetcheck.ReadRuns(ctx, from, load.Rows, c.Definitions[load.Values[0]])
		if err == nil {
			err = targetcheck.ReadServers(ctx, from, runs, given)
		}
		if err != nil {
			return err
		}
		for _, r := range runs {
			byPosition[r.Position] = r
		}
	}
	names := storename.Of(c.SelectedRuns)
	for _, search := range all {
		search.Names = names
		var omitted []record.Warning
		var first *targetcheck.CheckedRun
		for i := range search.Steps {
			step := &search.Steps[i]
			for _, position := range step.Positions {
				switch r := byPosition[position]; {
				case r == nil:
				case r.State == record.Complete || r.State == record.Failed:
					first = cmp.Or(first, r)
					r.FirstStep = first
					judged, err := search.judge(ctx, from, r, c.Definitions[r.WorkloadSHA256], given)
					if err != nil {
						return err
					}
					step.Runs, omitted = append(step.Runs, judged), r.OmittedPhases()
				default:
					step.Stopped = cmp.Or(step.Stopped, r.Warned(warning.StepStopped.Code).Strings["detail"])
				}
			}
			step.Result = step.result()
		}
		if first != nil && first.DataInMemory() {
			search.Where += ", with data in memory"
		}
		search.describe(omitted)
	}
	return nil
}

// judge judges one run by its own targets and by those of `given` that apply to its workload.
func (c *Capacity) judge(
	ctx context.Context, from targetcheck.Source, r *targetcheck.CheckedRun, d *workload.Definition, given []target.Target,
) (CapacityRun, error) {
	run := CapacityRun{ID: r.ID, Values: map[string]float64{}, position: r.Position}
	var primary []workload.MetricName
	if d != nil {
		primary = d.Answers().Figures
	}
	targets := strictest(r, slices.Concat(r.Own, given))
	var missed, unjudged []string
	for _, t := range targets {
		runs := []*targetcheck.CheckedRun{r}
		result, decision, err := targetcheck.JudgeOne(ctx, from, comparison.TargetResult{}, t, runs, targetcheck.UnexpectedFailures(t, targets, runs))
		if err != nil {
			return run, err
		}
		m := c.measure(CapacityMeasure{
			Name: measureName(t, r), Metric: t.Metric.Name, Unit: result.Unit, Target: t.String(), Limit: &t.Limit,
			higher:  t.Metric.Better == metric.Higher,
			Primary: slices.Contains(primary, workload.MetricName(t.Metric.Name)),
		})
		if result.Worst != nil {
			run.Values[m.Name] = *result.Worst
		}
		if limit := r.TimeoutLimit(); decision.Rule == judge.TooManyFailures && limit.Reason != "" {
			decision = judge.Judge(judge.Evidence{Absolute: true, Confounder: limit})
		}
		run.Advice = cmp.Or(run.Advice, decision.Remedy)
		switch {
		case decision.Status == judge.TargetMissed:
			run.Missed, missed = append(run.Missed, m.Name), append(missed, cmp.Or(missOf(m, t, result), decision.Reason))
		case decision.Rule == judge.TooManyFailures: // a store that fails requests does not carry the step
			missed = append(missed, decision.Reason)
		case decision.Rule == judge.Confounded:
			unjudged = append(unjudged, decision.Reason)
			run.remedy = cmp.Or(run.remedy, decision.Remedy)
		case decision.Status != judge.Passed:
			unjudged = append(unjudged, decision.Reason)
		}
	}
	if err := readEvidence(ctx, r, from); err != nil {
		return run, err
	}
	run.generatorLimited = r.Warned(warning.GeneratorLimit.Code).Code != ""
	run.Advice = cmp.Or(r.SettingLimit().Remedy, run.Advice)
	c.addUntargeted(&run, r, primary, targets)
	run.Result, run.Cause = stepResult(r, missed, unjudged, len(targets))
	return run, nil
}

// stepResult returns the result of a run, and its cause. `missed` and `unjudged` describe the
// targets that did not pass.
func stepResult(r *targetcheck.CheckedRun, missed, unjudged []string, targets int) (StepResult, string) {
	e := judge.Evidence{Absolute: true, Position: judge.Within}
	limit := r.Warned(warning.GeneratorLimit.Code)
	harmless := r.Tails != nil && judge.OnlySlows(limit) // see sizingStep.disturbance
	if r.Verified != record.Violated {                   // the test bed cannot excuse data loss
		e.Confounder.Reason = r.SettingLimit().Reason
		if !harmless && limit.Message != "" {
			e.Confounder.Reason = limit.Message
		}
	}
	failure := describeFailure(r, missed)
	switch {
	case r.State == record.Failed && r.Verified != record.Violated && !storeFailed(r):
		e.Missing = failure
	case r.State == record.Failed || failure != "":
		e.Position = judge.Beyond
	case len(unjudged) > 0:
		e.Missing = unjudged[0]
	case targets == 0:
		e.Missing = "no target applies to it"
	}
	d := judge.Judge(e)
	return StepResult(targetcheck.ResultByStatus[d.Status]), cmp.Or(d.Reason, failure)
}

// describeFailure returns the most basic thing that went wrong in a run, or "".
func describeFailure(r *targetcheck.CheckedRun, missed []string) string {
	switch {
	case r.Verified == record.Violated:
		return "verification failed"
	case r.State == record.Failed:
		line, _, _ := strings.Cut(r.Account.Error, "\n") // a comparison reads its runs without their errors
		return cmp.Or(line, "the run failed")
	case r.LostNodes > 0:
		return cmp.Or(r.Warned(warning.NodeExited.Code, warning.NodeUnresponsive.Code).Message, "a node was lost")
	case r.Unfilled() != "":
		return r.Unfilled()
	case len(missed) > 0:
		return missed[0] + otherMisses(len(missed)-1)
	}
	return ""
}

// readEvidence adds the failures and events of a failed run to its account, for storeFailed.
func readEvidence(ctx context.Context, r *targetcheck.CheckedRun, from targetcheck.Source) (err error) {
	if r.State != record.Failed {
		return nil
	}
	r.Account.Failures, err = from.Failures(ctx, r.ID)
	if detailed, ok := from.(Detailed); ok && err == nil {
		r.Account.Events, err = detailed.Events(ctx, r.ID)
	}
	return err
}

// storeFailed reports whether a failed run has evidence against the store. Without any, the cause
// may be a port in use or a plugin that crashed, which says nothing about capacity.
func storeFailed(r *targetcheck.CheckedRun) bool {
	if r.FilledDataDir() {
		return false
	}
	unexpected := func(f record.Failure) bool {
		return f.Status == sample.Other.String() || !r.ExpectsFailures(targetcheck.RowName{Phase: f.Phase}, nil)
	}
	exited := func(e record.Event) bool { return e.Kind == "node-exited" && len(r.Account.Summaries) > 0 } // also during a fault
	overwhelmed := r.Warned(warning.SessionsRefused.Code, warning.NodeOutOfMemory.Code).Code != ""
	return r.LostNodes > 0 || overwhelmed || slices.ContainsFunc(r.Account.Failures, unexpected) ||
		slices.ContainsFunc(r.Account.Events, exited) || slices.ContainsFunc(r.Account.Faults, func(f record.Fault) bool { return f.Unended })
}

// addUntargeted adds the values of the primary metrics of phases and faults that have no target.
// The value of a phase's metric is that of the first measured phase.
func (c *Capacity) addUntargeted(run *CapacityRun, r *targetcheck.CheckedRun, primary []workload.MetricName, targets []target.Target) {
	for _, name := range primary {
		t, err := target.Parse(string(name) + "<=0")
		limited := slices.ContainsFunc(targets, func(other target.Target) bool { return other.Metric.Name == string(name) })
		if err != nil || limited || t.Metric.Scope == metric.Operation || t.Metric.Server != nil {
			continue
		}
		if v := r.Values(t)[0]; v.Known() {
			m := c.measure(CapacityMeasure{Name: t.Metric.Short, Metric: t.Metric.Name, Unit: t.Metric.Unit, Primary: true})
			run.Values[m.Name] = v.Value
		}
	}
}

// measure adds a measure to the search. A target that differs between the steps is not listed.
func (c *Capacity) measure(m CapacityMeasure) CapacityMeasure {
	switch i := slices.IndexFunc(c.Measures, func(other CapacityMeasure) bool { return other.Name == m.Name }); {
	case i < 0:
		c.Measures = append(c.Measures, m)
	case c.Measures[i].Target != m.Target:
		c.Measures[i].Target, c.Measures[i].Limit = "", nil
	}
	return m
}

// strictest returns those of the targets that apply to the run. Of several that limit the same
// measure, it keeps the strictest.
func strictest(r *targetcheck.CheckedRun, all []target.Target) (targets []target.Target) {
	for _, t := range all {
		if _, err := t.Resolve(r.Clients); err != nil {
			continue
		}
		same := func(other target.Target) bool {
			return measureName(other, r) == measureName(t, r) && other.Metric.Better == t.Metric.Better
		}
		if i := slices.IndexFunc(targets, same); i < 0 {
			targets = append(targets, t)
		} else if !t.Meets(targets[i].Limit) {
			targets[i] = t
		}
	}
	return targets
}

// Detailed gives access to the archive's per-run data.
type Detailed interface {
	// Quantiles calls `take` for each measured-phase summary that has latencies. It passes
	// the summary and its latencies at the given percentiles, which must be ascending.
	Quantiles(ctx context.Context, percentiles []float64, take func(record.Summary, []int64) error, ids ...int64) error
	// Scan distributes a run's samples among the `takers` callbacks, which run
	// concurrently. Each call passes one chunk of one thread and phase. Chunks arrive in
	// any order.
	Scan(ctx context.Context, run int64, takers []func(sample.Header, []sample.Sample)) error
	Phases(ctx context.Context, ids ...int64) ([]record.Phase, error)
	NodeSeconds(ctx context.Context, run int64) ([]record.NodeSecond, error)
	Events(ctx context.Context, run int64) ([]record.Event, error)
}
