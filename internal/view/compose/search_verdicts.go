package compose

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// A Division separates a comparison's searches, which have their own verdicts, from the workloads whose
// series are ranked.
type Division struct {
	searched []*concluded.Workload // their conclusion is the verdict of a search
	Ranked   *concluded.Comparison // all other workloads

	// A report opens with the sizing experiments, even if it also compares two of them.
	Sized   []SizedWorkload
	Unsized *concluded.Comparison // all other workloads, including those of capacity searches
}

// SizedWorkload is a workload with the verdict of the sizing experiments that it is about.
type SizedWorkload struct {
	*concluded.Workload
	Judged *verdict.Verdict
}

// DivideWorkloads is the one place where this package finds the searches in a comparison.
func DivideWorkloads(c *concluded.Comparison) (d Division) {
	d.searched, d.Ranked = c.SplitSearches()
	sized, unsized := c.SplitSizing()
	for _, w := range sized {
		judged := w.ShownSizing().Verdict
		if w.GivenTargets() != nil { // the exit code follows from each experiment's own verdict
			judged = w.Sizings()[0]
		}
		d.Sized = append(d.Sized, SizedWorkload{w, judged})
	}
	d.Unsized = unsized
	return d
}

// setSearchesAside returns the answers of the sizings and the capacity searches, and leaves the other workloads to
// the builder. A sizing whose sides the user compares has no answer of its own.
func (b *Builder) setSearchesAside() (doc document.Document) {
	isShownSizing := func(t *history.ResultTable) bool {
		return t.OfSizings() && !slices.Contains(b.scope.Hidden, t.Workload) && !slices.Contains(b.OmittedSearches, t.Newest().Experiment)
	}
	doc.Add(b.sizingsDocument(moreslices.Filter(tables.OpeningOverTime(b.Comparison), isShownSizing)))
	d := DivideWorkloads(b.Comparison)
	if b.asked == nil && len(d.Sized) > 0 {
		doc.Add(b.sizings(b.Comparison, d.Sized, d.Unsized))
		b.Comparison = d.Unsized
		d = DivideWorkloads(b.Comparison)
	}
	if len(d.searched) == 0 {
		return doc
	}
	if d.Ranked.Verdict == nil {
		doc.Add(VerdictWithNotes(b.Verdict))
	}
	doc.Add(b.searches(b.Comparison, d.searched))
	if b.targets {
		ofSearches := moreslices.Filter(b.Targets, func(r comparison.TargetResult) bool { return !slices.Contains(d.Ranked.Targets, r) })
		doc.Add(optionalTable(answer.RankNextStep, tables.TargetsBlock(ofSearches)))
	}
	b.Comparison = d.Ranked
	return doc
}

// searches returns the verdicts of the workloads that are about a search, apart from the comparison's own
// verdict, which precedes them. The full output adds the results of the steps, without ranking them.
func (p Printer) searches(c *concluded.Comparison, searched []*concluded.Workload) (doc document.Document) {
	shown := map[int64]bool{}
	for _, w := range searched {
		v := w.SearchVerdict()
		if !shown[v.Experiment] && v != c.Verdict {
			doc.Add(searchSection(c, fmt.Sprintf("Experiment %d", v.Experiment), v))
		}
		if !shown[v.Experiment] && (p.detailed() || len(c.SelectedOf()) == 1) {
			doc.Add(optionalTable(answer.RankTable, tables.CapacitySteps(v.Capacities)))
		}
		shown[v.Experiment] = true
		doc.Add(optional(answer.RankFurtherFindings, document.Sentences(OtherExperiments(w, v))))
		if p.detailed() {
			doc.Add(document.Heading(2, w.Ref()), resultsBlock(w))
		}
	}
	if len(searched) < len(c.Workloads) {
		doc.Add(document.Heading(2, "Other workloads"))
	} else if p.detailed() {
		doc.Add(document.Notes(slices.Concat(c.Guarantees, c.Verified, c.Machines), slices.Concat(c.Absent, c.RunWarnings)))
	}
	return doc
}

// searchSection lets the verdict of a search shrink if there are other workloads. The title may be empty.
func searchSection(c *concluded.Comparison, title string, v *verdict.Verdict) document.Block {
	var heading document.Block
	if title != "" {
		heading = document.Heading(2, title)
	}
	if len(c.Workloads) == 1 {
		return document.Document{heading, VerdictWithNotes(v)}
	}
	withoutTable := document.Document{VerdictBlock(v), document.Facts(v.Notes...)}
	full := document.Document{heading, document.Optional{Rank: answer.RankMainTable, Full: VerdictWithNotes(v), Short: withoutTable}}
	if v == c.Verdict {
		return full
	}
	headline := document.Compact{heading, document.Sentences(v.Lines())}
	return document.Optional{Rank: answer.RankMainTable, Full: full, Short: optional(answer.RankHeadline, headline)}
}
