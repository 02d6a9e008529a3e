package report

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/views/document"
)

// A division separates a comparison's searches, which have their own verdicts, from the workloads whose
// series are ranked.
type division struct {
	searched []*comparison.Workload // their conclusion is the verdict of a search
	ranked   *comparison.Comparison // all other workloads

	// A report opens with the sizing experiments, even if it also compares two of them.
	sized   []sizedWorkload
	unsized *comparison.Comparison // all other workloads, including those of capacity searches
}

// sizedWorkload is a workload with the verdict of the sizing experiment that it is about.
type sizedWorkload struct {
	*comparison.Workload
	verdict *comparison.FinalVerdict
}

// divide is the one place where this package finds the searches in a comparison.
func divide(c *comparison.Comparison) (d division) {
	d.searched, d.ranked = c.SplitSearches()
	sized, unsized := c.SplitSizing()
	for _, l := range sized {
		d.sized = append(d.sized, sizedWorkload{l, l.Sizings()[0]})
	}
	d.unsized = unsized
	return d
}

// searches returns the verdicts of the workloads that are about a search, apart from the comparison's own
// verdict, which precedes them. The full output adds the results of the steps, without ranking them.
func (t Terminal) searches(c *comparison.Comparison, searched []*comparison.Workload) (doc document.Document) {
	shown := map[int64]bool{}
	for _, l := range searched {
		v := l.SearchVerdict()
		if !shown[v.Experiment] && v != c.Verdict {
			doc.Add(searchSection(c, fmt.Sprintf("Experiment %d", v.Experiment), v))
		}
		if !shown[v.Experiment] && (t.More == "" || len(c.SelectedOf()) == 1) {
			doc.Add(optionalTable(rankTable, capacitySteps(v.Capacities)))
		}
		shown[v.Experiment] = true
		doc.Add(optional(rankFurtherFindings, document.Sentences(otherExperiments(l))))
		if t.More == "" {
			doc.Add(document.Heading(2, l.Ref()), resultsBlock(l, l.Summarize(), nil))
		}
	}
	if len(searched) < len(c.Workloads) {
		doc.Add(document.Heading(2, "Other workloads"))
	} else if t.More == "" {
		doc.Add(document.Notes(slices.Concat(guaranteesOf(c), c.Verified, c.Machines), slices.Concat(c.Absent, c.RunWarnings)))
	}
	return doc
}

// workloadsWithSearches is like [Terminal.workloads].
func (t Terminal) workloadsWithSearches(c *comparison.Comparison, d division) document.Block {
	doc := t.searches(c, d.searched)
	if len(d.ranked.Workloads) > 0 {
		summaries, notes := t.summarize(d.ranked)
		doc.Add(t.workloads(d.ranked, summaries, notes))
	}
	return doc
}

// differencesWithSearches is like [Terminal.differences].
func (t Terminal) differencesWithSearches(
	all []*comparison.Differences, c *comparison.Comparison, searched []*comparison.Workload, rest *comparison.Comparison,
) document.Document {
	all = slices.DeleteFunc(slices.Clone(all), func(d *comparison.Differences) bool { return slices.Contains(searched, d.Workload) })
	compared := *c
	if len(all) == 0 {
		compared.Workloads = searched
	}
	doc := document.Document{verdictWithNotes(c.Verdict), t.searches(&compared, searched)}
	if len(all) > 0 {
		rest.Verdict = nil
		doc.Add(t.differences(all, rest))
	}
	return doc
}

func omittedSearches(c *comparison.Comparison) document.Block {
	return document.Sentences(finding.OmittedSearches(c.OmittedSearches))
}
