package comparison

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/target"
)

// TargetResult is the result of one absolute target for one series. It passes only if every
// run of the series meets the target.
type TargetResult struct {
	Workload string      `json:"workload"` // name@version
	Series   string      `json:"series"`
	Target   string      `json:"target"`
	Result   string      `json:"result"` // TargetPass, TargetFail or TargetNotJudged
	Metric   string      `json:"metric"`
	Unit     metric.Unit `json:"unit"`
	Limit    float64     `json:"limit"`
	Worst    *float64    `json:"worst,omitempty"`    // the worst value in any run; nil if there is none
	AtLeast  bool        `json:"at_least,omitempty"` // Worst is a lower bound, such as the ceiling of a rate search
	Where    string      `json:"where,omitempty"`    // the phase, group and operation that had the worst value
	Runs     int         `json:"runs"`
	Met      int         `json:"met"`              // the number of runs that met the target
	Reason   string      `json:"reason,omitempty"` // why a run has no value, or was not judged

	remedy   string  // if the target was not judged
	judged   *[]*Run // a pointer, which keeps the type comparable
	required string  // the target in words, if the user required it rather than the workload
}

// The values of TargetResult.Result.
const (
	TargetPass      = "pass"
	TargetFail      = "fail"
	TargetNotJudged = "not judged"
)

// targetResults holds the released names of the statuses of a target.
var targetResults = map[gate.Status]string{gate.Passed: TargetPass, gate.TargetMissed: TargetFail, gate.TargetNotJudged: TargetNotJudged}

func targetStatus(result string) gate.Status {
	for status, name := range targetResults {
		if name == result {
			return status
		}
	}
	return gate.TargetNotJudged
}

// TargetSource is the part of the archive that targets are judged from.
type TargetSource interface {
	Source
	Accounts(ctx context.Context, ids ...int64) ([]record.Account, error)
	Phases(ctx context.Context, ids ...int64) ([]record.Phase, error)
	Scan(ctx context.Context, id int64, takers []func(sample.Header, []sample.Sample)) error
}

// ErrTarget marks a target that is malformed or applies to none of the runs.
var ErrTarget = errors.New("invalid target")

// JudgeTargets fills in c.Targets. It judges all selected runs, complete or not, by the
// targets of their workloads and by those in `require`.
func (c *Comparison) JudgeTargets(ctx context.Context, from TargetSource, require []string) error {
	given, err := parseTargets(require)
	if err != nil {
		return err
	}
	c.Targets, c.rejected = nil, nil
	var all []*targetRun
	for _, load := range selection.GroupBy(c.selected, "workload", "workload-version", workloadHash) {
		d := c.definitions[load.Rows[0].WorkloadSHA256]
		if len(given) == 0 && (d == nil || !d.HasTargets()) {
			continue
		}
		runs, err := readTargetRuns(ctx, from, load.Rows, d)
		if err != nil {
			return err
		}
		if err := readTargetServers(ctx, from, runs, given); err != nil {
			return err
		}
		all = append(all, runs...)
		keys := selection.Series(runs)
		for _, series := range selection.GroupBy(runs, keys...) {
			named := TargetResult{Workload: load.Values[0] + "@" + load.Values[1], Series: selection.Name(keys, series.Values)}
			var judged []string
			targets := slices.Concat(series.Rows[0].own, given)
			for _, t := range targets {
				if slices.Contains(judged, t.String()) || omittedBy(t, series.Rows, runs) {
					continue
				}
				judged = append(judged, t.String())
				result, d, err := judgeTarget(ctx, from, named, t, series.Rows, unexpectedFailures(t, targets, series.Rows))
				if err != nil {
					return err
				}
				result.noteRuns(series.Rows, t, given)
				c.Targets = append(c.Targets, result)
				if d.Rule == gate.InvalidRun {
					for _, r := range series.Rows {
						c.rejected = append(c.rejected, r.Run)
					}
				}
			}
		}
	}
	if c.required != nil && len(given) > 0 {
		c.required.results = c.Targets
	}
	return checkApplies(given, all)
}

func parseTargets(texts []string) ([]target.Target, error) {
	targets := make([]target.Target, len(texts))
	for i, text := range texts {
		var err error
		if targets[i], err = target.Parse(text); err != nil {
			return nil, targetError{err}
		}
	}
	return targets, nil
}

type targetError struct{ error }

func (targetError) Is(kind error) bool { return kind == ErrTarget }

// checkApplies rejects a target that applies to no run, because it is probably misspelled.
func checkApplies(targets []target.Target, runs []*targetRun) error {
	for _, t := range targets {
		var err error
		for _, r := range runs {
			if _, err = t.Resolve(slices.Concat(r.namedAsIn(t).clients, r.declared)); err == nil {
				break
			}
		}
		if err != nil {
			return targetError{err}
		}
	}
	return nil
}

// judgeTarget fills in the result of a target. It also returns the decision, whose obstacle is
// that of the first value that has one.
func judgeTarget(
	ctx context.Context,
	from TargetSource,
	result TargetResult,
	t target.Target,
	runs []*targetRun,
	failures []gate.Failures,
) (TargetResult, gate.Decision, error) {
	result.Target, result.Metric, result.Unit, result.Limit, result.Runs = t.String(), t.Metric.Name, t.Metric.Unit, t.Limit, len(runs)
	if t.Metric.Server != nil && t.Limit == 0 { // zero has no unit
		result.Unit = runs[0].serverMetrics.defined[t.Metric.Name].Unit
	}
	overall := gate.Decision{Status: gate.Passed}
	for _, r := range runs {
		if r.State == record.Complete && (t.Metric.FromSamples || r.hasSlowFailures(t)) {
			if err := r.readCounted(ctx, from, t); err != nil {
				return result, gate.Decision{}, err
			}
		}
		ofRun := gate.Passed
		for _, v := range r.values(t) {
			if v.known() && (result.Worst == nil || t.Worse(v.value, *result.Worst)) {
				result.Worst, result.Where, result.AtLeast = &v.value, v.where, v.atLeast || v.cutShort.Reason != ""
			}
			d := gate.Judge(r.evidence(t, v))
			ofRun = gate.Worst(ofRun, d.Status)
			d.Reason = cmp.Or(d.Reason, v.missing) // a period without an end is a miss that has no value
			if overall.Reason == "" && d.Reason != "" {
				overall.Rule, overall.Obstacle = d.Rule, d.Obstacle
				result.Reason = fmt.Sprintf("run %d: %s", r.ID, d.Reason)
			}
		}
		if ofRun == gate.Passed {
			result.Met++
		}
		overall.Status = gate.Worst(overall.Status, ofRun)
	}
	if overall.Status == gate.Passed { // failures are pooled over the runs
		overall = gate.Judge(gate.Evidence{Position: gate.Within, Absolute: true, Failures: failures})
		result.Reason = overall.Reason
	}
	result.Result = targetResults[overall.Status]
	if overall.Status == gate.TargetNotJudged {
		result.remedy = overall.Remedy
	}
	return result, overall, nil
}

// evidence collects what is known about one of the run's values for a target.
func (r *targetRun) evidence(t target.Target, v targetValue) gate.Evidence {
	e := gate.Evidence{Absolute: true, Missing: v.missing, Invalid: v.invalid}
	switch {
	case v.endless:
		e.Position = gate.Beyond
		e.Confounder = r.settingLimit()
	case !v.known():
	case v.syncTime && r.dataInMemory():
		e.Confounder = gate.DataInMemory()
	case v.cutShort.Reason != "" && t.Meets(v.value):
		e.Confounder = cmp.Or(v.excuse, v.cutShort)
	case v.excuse.Reason != "" && !t.Meets(v.value) && t.Meets(v.value-v.excused):
		e.Confounder = v.excuse
	case t.Meets(v.value), v.tail != nil: // poolStep judges a tail
		e.Position = gate.Within
	case v.atLeast:
		e.AtCeiling = true
	default:
		e.Position = gate.Beyond
		e.Confounder = cmp.Or(r.confounder(t, v), r.reservationLimit(t))
	}
	return e
}

// confounder returns a cause other than the store for a value that misses its target, if there is one.
func (r *targetRun) confounder(t target.Target, v targetValue) gate.Obstacle {
	return cmp.Or(r.generatorLimit(t, v), r.testbedLimit(t, v))
}
