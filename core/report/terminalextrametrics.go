package report

import (
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/views/document"
)

// requestedFigures returns the metrics of [Terminal.Metrics].
func (t Terminal) requestedFigures() (figures []workload.Figure) {
	for name := range strings.SplitSeq(t.Metrics, ",") {
		if name != "" {
			figures = append(figures, workload.Figure(name))
		}
	}
	return figures
}

// requestedTables shows the requested metrics of each workload whose answer has no columns for them.
func (t Terminal) requestedTables(c *comparison.Comparison) (doc document.Document) {
	if t.Metrics == "" {
		return nil
	}
	for _, l := range c.Workloads {
		if t.More != "" && c.Review == nil && isPlain(c) && l.SearchVerdict() == nil && !hasVerdict(l.Summarize()) {
			continue
		}
		m := measurementsOf(l, nil)
		m.requested = t.requestedFigures()
		caption := document.Paragraph(m.countRuns() + m.nameCommon() + ".")
		doc.Add(document.Compact{document.Heading(2, l.Ref()), m.table(false, false), caption})
	}
	return renamerOf(c).Document(doc...)
}
