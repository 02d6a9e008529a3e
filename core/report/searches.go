package report

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/internal/document"
	"github.com/benchctl/benchctl/core/internal/finding"
)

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
		doc.Add(document.Notes(slices.Concat(c.Guarantees, c.Verified, c.Machines), slices.Concat(c.Absent, c.RunWarnings)))
	}
	return doc
}

// workloadsWithSearches is like [Terminal.workloads].
func (t Terminal) workloadsWithSearches(c *comparison.Comparison, searched []*comparison.Workload, rest *comparison.Comparison) document.Block {
	doc := t.searches(c, searched)
	if len(rest.Workloads) > 0 {
		summaries, notes := t.summarize(rest)
		doc.Add(t.workloads(rest, summaries, notes))
	}
	return doc
}

// differencesWithSearches is like [Terminal.differences].
func (t Terminal) differencesWithSearches(all []*comparison.Differences, c *comparison.Comparison, searched []*comparison.Workload, rest *comparison.Comparison) document.Document {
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
