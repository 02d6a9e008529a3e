package targetcheck

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// generatorLimit returns an obstacle if a value that misses its target might have met it with a
// load generator that kept up.
func (r *CheckedRun) generatorLimit(t target.Target, v Value) judge.Obstacle {
	isRate := t.Metric.Better == metric.Higher
	isLatency := t.Metric.Group == metric.Latency || t.Metric.Group == metric.ServiceTime
	for _, w := range r.WarningDetails {
		explains := false
		switch {
		case w.Code == warning.GeneratorSaturated.Code:
			explains = (isRate || isLatency) && !r.InProcess() // such a store uses the generator's CPU
		case w.Code != warning.GeneratorStalled.Code || r.MeasuredPhase(w.Phase) != v.Phase:
		case isRate:
			explains = t.Meets(v.Value / (1 - w.Numbers["fraction"]))
		case isLatency:
			reachesPercentile := t.Metric.Percent == 0 || w.Numbers["fraction"] >= 1-t.Metric.Percent/100
			explains = reachesPercentile && t.Meets(v.Value-w.Numbers["duration_ns"])
		}
		if explains {
			return judge.GeneratorLimit(w)
		}
	}
	return judge.Obstacle{}
}

// The values of comparison.TargetResult.Result.
const (
	Pass      = "pass"
	Fail      = "fail"
	NotJudged = "not judged"
)

// ResultByStatus holds the released names of the statuses of a target.
var ResultByStatus = map[judge.Status]string{judge.Passed: Pass, judge.TargetMissed: Fail, judge.TargetNotJudged: NotJudged}

// StatusOf is the inverse of [ResultByStatus]. An unknown result counts as not judged.
func StatusOf(result string) judge.Status {
	for status, name := range ResultByStatus {
		if name == result {
			return status
		}
	}
	return judge.TargetNotJudged
}

// Source is the part of the archive that targets are judged from.
type Source interface {
	comparison.Source
	Accounts(ctx context.Context, ids ...int64) ([]record.Account, error)
	Phases(ctx context.Context, ids ...int64) ([]record.Phase, error)
	Scan(ctx context.Context, id int64, takers []func(sample.Header, []sample.Sample)) error
}

// Judge fills in c.Targets. It judges all selected runs, complete or not, by the
// targets of their workloads and by those in `require`.
func Judge(ctx context.Context, c *comparison.Comparison, from Source, require []string) error {
	given, err := difference.ParseTargets(require)
	if err != nil {
		return err
	}
	c.Targets, c.Rejected = nil, nil
	var all []*CheckedRun
	for _, load := range selection.GroupBy(c.SelectedRuns, "workload", "workload-version", comparison.WorkloadHashKey) {
		d := c.Definitions[load.Rows[0].WorkloadSHA256]
		if len(given) == 0 && (d == nil || !d.HasTargets()) {
			continue
		}
		runs, err := ReadRuns(ctx, from, load.Rows, d)
		if err != nil {
			return err
		}
		if err := ReadServers(ctx, from, runs, given); err != nil {
			return err
		}
		all = append(all, runs...)
		keys := selection.Series(runs)
		names := storename.Of(load.Rows)
		for _, series := range selection.GroupBy(runs, keys...) {
			named := comparison.TargetResult{Workload: load.Values[0] + "@" + load.Values[1], Series: selection.Name(keys, series.Values)}
			named.Label = comparison.Label(names, keys, series.Values)
			var judged []string
			targets := slices.Concat(series.Rows[0].Own, given)
			for _, t := range targets {
				if slices.Contains(judged, t.String()) || omittedBy(t, series.Rows, runs) {
					continue
				}
				judged = append(judged, t.String())
				result, d, err := JudgeOne(ctx, from, named, t, series.Rows, UnexpectedFailures(t, targets, series.Rows))
				if err != nil {
					return err
				}
				noteRuns(&result, series.Rows, t, given)
				c.Targets = append(c.Targets, result)
				if d.Rule == judge.InvalidRun {
					for _, r := range series.Rows {
						c.Rejected = append(c.Rejected, r.ComparedRun)
					}
				}
			}
		}
	}
	if c.Required != nil && len(given) > 0 {
		c.Required.Results = c.Targets
	}
	return checkApplies(given, all)
}

// checkApplies rejects a target that applies to no run, because it is probably misspelled.
func checkApplies(targets []target.Target, runs []*CheckedRun) error {
	for _, t := range targets {
		var err error
		for _, r := range runs {
			if _, err = t.Resolve(slices.Concat(r.namedAsIn(t).Clients, r.Declared)); err == nil {
				break
			}
		}
		if err != nil {
			return difference.TargetError{Err: err}
		}
	}
	return nil
}

// JudgeOne fills in the result of a target. It also returns the decision, whose obstacle is
// that of the first value that has one.
func JudgeOne(
	ctx context.Context,
	from Source,
	result comparison.TargetResult,
	t target.Target,
	runs []*CheckedRun,
	failures []judge.Failures,
) (comparison.TargetResult, judge.Decision, error) {
	result.Target = t.String()
	result.Metric = t.Metric.Name
	result.Unit = t.Metric.Unit
	result.Limit = t.Limit
	result.Runs = len(runs)
	if t.Metric.Server != nil && t.Limit == 0 { // zero has no unit
		result.Unit = runs[0].serverMetrics.Defined[t.Metric.Name].Unit
	}
	overall := judge.Decision{Status: judge.Passed}
	for _, r := range runs {
		if r.State == record.Complete && (t.Metric.FromSamples || r.hasSlowFailures(t)) {
			if err := r.ReadCounted(ctx, from, t); err != nil {
				return result, judge.Decision{}, err
			}
		}
		ofRun := judge.Passed
		values := r.Values(t)
		if slices.ContainsFunc(values, func(v Value) bool { return len(v.invalid) > 0 }) {
			for _, v := range r.values(t, true) {
				if v.Known() && (result.Reference == nil || t.Worse(v.Value, *result.Reference)) {
					result.Reference = &v.Value
				}
			}
		}
		for _, v := range values {
			if v.Known() && (result.Worst == nil || t.Worse(v.Value, *result.Worst)) {
				result.Worst = &v.Value
				result.Where = v.Where
				result.AtLeast = v.atLeast || v.cutShort.Reason != ""
			}
			d := judge.Judge(r.Evidence(t, v))
			ofRun = judge.Worst(ofRun, d.Status)
			d.Reason = cmp.Or(d.Reason, v.missing) // a period without an end is a miss that has no value
			if overall.Reason == "" && d.Reason != "" {
				overall.Rule, overall.Obstacle = d.Rule, d.Obstacle
				result.Reason = fmt.Sprintf("run %d: %s", r.ID, d.Reason)
			}
		}
		if ofRun == judge.Passed {
			result.Met++
		}
		overall.Status = judge.Worst(overall.Status, ofRun)
	}
	if overall.Status == judge.Passed { // failures are pooled over the runs
		overall = judge.Judge(judge.Evidence{Position: judge.Within, Absolute: true, Failures: failures})
		result.Reason = overall.Reason
	}
	result.Result = ResultByStatus[overall.Status]
	if overall.Status == judge.TargetNotJudged {
		result.Remedy = overall.Remedy
	}
	return result, overall, nil
}

// Evidence collects what is known about one of the run's values for a target.
func (r *CheckedRun) Evidence(t target.Target, v Value) judge.Evidence {
	e := judge.Evidence{Absolute: true, Missing: v.missing, Invalid: v.invalid}
	switch {
	case v.endless && v.cutShort.Reason != "" && t.Meets(v.Value):
		e.Confounder = v.cutShort
	case v.endless:
		e.Position = judge.Beyond
		e.Confounder = r.SettingLimit()
	case !v.Known():
	case v.syncTime && r.DataInMemory():
		e.Confounder = judge.DataInMemory()
	case v.cutShort.Reason != "" && t.Meets(v.Value):
		e.Confounder = cmp.Or(v.excuse, v.cutShort)
	case v.excuse.Reason != "" && !t.Meets(v.Value) && t.Meets(v.Value-v.excused):
		e.Confounder = v.excuse
	case t.Meets(v.Value), v.Tail != nil: // poolStep judges a tail
		e.Position = judge.Within
	case v.atLeast:
		e.AtCeiling = true
	default:
		e.Position = judge.Beyond
		e.Confounder = cmp.Or(r.Confounder(t, v), r.reservationLimit(t))
	}
	return e
}

// Confounder returns a cause other than the store for a value that misses its target, if there is one.
func (r *CheckedRun) Confounder(t target.Target, v Value) judge.Obstacle {
	return cmp.Or(r.generatorLimit(t, v), r.testbedLimit(t, v))
}
