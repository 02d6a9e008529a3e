package tables

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
)

// TargetsCaption describes the table of [Targets].
const TargetsCaption = "targets, with the worst value of any run"

// Targets returns a row for each series and target, and the reasons for missing values.
func Targets(results []comparison.TargetResult) (t Table, reasons []string) {
	several := slices.ContainsFunc(results, func(r comparison.TargetResult) bool { return r.Workload != results[0].Workload })
	t.Columns = []Column{{"series", false}, {"target", false}, {"result", false}, {"measured", true}, {"in", false}, {"runs met", true}}
	for _, r := range results {
		series := r.Label
		result := r.Result
		if several {
			series = r.Workload + " " + series
		}
		if result != targetcheck.Pass {
			result = strings.ToUpper(result)
		}
		t.Rows = append(t.Rows, []string{series, r.Target, result, r.FormatWorst(), r.Where, fmt.Sprintf("%d of %d", r.Met, r.Runs)})
		if reason := format.Plain(series + ": " + r.Reason); r.Reason != "" && !slices.Contains(reasons, reason) {
			reasons = append(reasons, reason)
		}
	}
	return t, reasons
}

// PrintTargets prints the results of absolute targets, if there are any.
func PrintTargets(w io.Writer, results []comparison.TargetResult) error {
	if len(results) == 0 {
		return nil
	}
	return WriteText(w, document.Margin{}, TargetsBlock(results))
}

// TargetsBlock returns the table of some targets, or nil. A narrow terminal omits where each worst value occurred.
func TargetsBlock(results []comparison.TargetResult) document.Block {
	if len(results) == 0 {
		return nil
	}
	t, reasons := Targets(results)
	layouts := document.Layouts{t.whole(), t.withoutColumn("in").whole()}
	return document.Compact{document.Paragraph(TargetsCaption + ":"), layouts, document.Warnings(reasons...)}
}

// WithOneVerdict returns the comparison without its verdict, if that is only about targets and the review judges them.
func WithOneVerdict(c *concluded.Comparison) *concluded.Comparison {
	v := c.Verdict
	if v == nil || v.Sizing != nil || v.Gate != nil || v.Capacities != nil || v.Status == verdict.Violated ||
		!condition.ReviewJudges(c.Review, v.Required) {
		return c
	}
	shown := c.Copy()
	shown.Verdict = nil
	return shown
}

// TargetsInReview returns the summaries' findings about targets that the review judges instead.
func TargetsInReview(c *concluded.Comparison) (said []string) {
	for _, w := range c.Workloads {
		if condition.ReviewJudges(c.Review, w.RequiredTargets()) {
			said = append(said, w.Summarize().Targets)
		}
	}
	return said
}

// TargetsInVerdict returns the summaries' findings about targets that the verdict or the review covers. The
// verdict of a query covers all selected runs, and therefore all summaries.
func TargetsInVerdict(c *concluded.Comparison) (said []string) {
	said = TargetsInReview(c)
	v := c.Verdict
	if v == nil || len(v.Findings) == 0 {
		return said
	}
	for _, w := range c.Workloads {
		own := w.Summarize().Targets
		if v.Experiment == 0 || slices.Contains(v.Findings, own) || slices.Contains(v.Findings, w.Ref()+": "+own) {
			said = append(said, own)
		}
	}
	return said
}
