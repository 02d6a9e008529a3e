// Package results compares and judges archived runs, as `benchctl report` and `benchctl compare` do.
package results

import (
	"context"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/reviewtable"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// Query selects runs with its field Selection, and says how to compare and judge them. By holds the keys that
// split the runs into sides, Versus names the baseline, and Require holds absolute targets such as "p99<50ms".
type Query = results.Query

// Result is what some runs show. Each of its Workloads has its Series and a Summary. Its Verdict is nil
// unless thresholds or targets apply, and its method Err returns the error for that verdict.
type Result = results.Result

// Of compares and judges the selected runs.
func Of(ctx context.Context, from *archive.Archive, q Query) (*Result, error) {
	return results.Of(ctx, from, q)
}

// AddReview is the value of Query.Review that gives a result the table with which a report begins.
func AddReview(ctx context.Context, from *archive.Archive, q Query, r *Result) error {
	return reviewtable.Add(ctx, from, q, r)
}

// OfExperiment judges an experiment by its plan.
func OfExperiment(ctx context.Context, from *archive.Archive, id int64) (*Result, error) {
	return results.OfExperiment(ctx, from, id)
}

// Threshold is a limit on a change. A query has them in Criteria.Thresholds.
type Threshold = comparison.Threshold

// ParseThreshold parses a threshold such as "p99>+10%".
func ParseThreshold(text string) (Threshold, error) { return difference.ParseThreshold(text) }

// Status is the outcome of a verdict.
type Status = verdict.Status

// The statuses. If several apply, the first counts.
const (
	StatusRegression   = verdict.Regression
	StatusViolated     = verdict.Violated
	StatusNotJudged    = verdict.NotJudged
	StatusTargetMissed = verdict.TargetMissed
	StatusInconclusive = verdict.Inconclusive
	StatusPass         = verdict.Pass
)

// The errors of the verdicts that fail.
var (
	ErrRegression   = results.ErrRegression
	ErrViolated     = experiment.ErrViolated
	ErrNotJudged    = results.ErrNotJudged
	ErrTargetMissed = results.ErrTargetMissed
	ErrInconclusive = results.ErrInconclusive
)
