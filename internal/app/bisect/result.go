package bisect

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/app/revision"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Result is the answer of a bisection. docs/reference/json.md lists the values
// of Outcome and Reason.
type Result struct {
	jsondoc.Bisection // without its version and its evidence, which [Result.Document] adds

	evidence  []difference.Evidence
	metric    comparison.RunMetric
	name      string // of the result that was followed
	good, bad int
	strict    bool

	unexplained float64    // see culprit.Standing
	rejection   gateAnswer // the gate's verdict, if it has overruled the search
}

// Revision is a commit or a ready binary.
type Revision = jsondoc.Revision

func revisionOf(r revision.Revision) Revision {
	return Revision{ID: r.ID, Name: r.Short, Subject: r.Subject, Date: r.Date}
}

// The reasons that package culprit does not know.
const (
	reasonBudget      = "budget"
	reasonInterrupted = "interrupted"
)

const (
	regression  = "regression"
	improvement = "improvement"
)

// Document returns the result for --json.
func (r *Result) Document() *jsondoc.Bisection {
	document := r.Bisection
	document.Version = jsondoc.Version
	document.Evidence = moreslices.Map(r.evidence, jsondoc.NewEvidence)
	return &document
}

// unjudged reports whether the gate has rejected the runs, although no regression is known.
func (r *Result) unjudged() bool { return r.rejection.rejects() && r.Direction == "" }

// explain ranks the server metrics that differ in the experiments of a confirmation.
func (b *Bisection) explain(ctx context.Context, r *Result, experiments []int64) error {
	var numbers []string
	for _, id := range experiments {
		numbers = append(numbers, strconv.FormatInt(id, 10))
	}
	selected, baseline := "experiment:"+strings.Join(numbers, ","), r.Revisions[r.good].Name
	expression, err := selection.Parse(selected)
	if err != nil {
		return err
	}
	from, err := archive.OpenReadOnly(ctx, b.runner.Archive)
	if err != nil {
		return err
	}
	defer from.Close()
	compared, err := results.Of(ctx, from, results.Query{Selection: expression, By: []string{results.SetupKey}, Versus: baseline, Explain: true})
	if err != nil {
		return fmt.Errorf("explain the change: %w", err)
	}
	for _, d := range compared.Differences {
		for _, e := range d.Explanations {
			r.evidence = append(r.evidence, e.Evidence...)
			if e.Note != "" {
				r.Notes = append(r.Notes, e.Note)
			}
		}
	}
	r.Details = nextcommand.Explain(results.SetupKey, baseline, selected, r.Metric)
	return nil
}

func isBinary(r Revision) bool { return r.Date.IsZero() }

// count counts revisions of the same kind as the example.
func count(n int, example Revision) string {
	switch {
	case !isBinary(example):
		return format.Count(n, "commit")
	case n == 1:
		return "1 binary"
	}
	return format.Integer(n) + " binaries"
}
