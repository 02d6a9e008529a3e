package page

import (
	"cmp"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// reviewConclusion returns what precedes the table.
func reviewConclusion(r *concluded.Review) *Conclusion {
	text := strings.TrimSpace(r.Recommendation + " " + r.Finding + " " + condition.StateFailoverOfReview(r))
	c := &Conclusion{Findings: []Finding{{Text: text}}, Basis: compose.StateLeftOut(r)}
	for _, doubt := range tables.ShortList(condition.ReviewDoubts(r, r.Finding)) {
		c.Alerts = append(c.Alerts, Alert{Text: doubt})
	}
	if r.Unfinished != nil {
		c.Advice = r.Unfinished.Advice()
		c.Command = r.Unfinished.Command
	}
	if r.Caveat != "" {
		c.Alerts = append(c.Alerts, Alert{Text: r.Caveat})
	}
	return c
}

// Heading returns a page with only its title and its lead.
func (r Review) Heading() Page {
	if r.Review == nil {
		return Page{Title: r.title(), Lead: r.lead()}
	}
	var ids []string
	for _, id := range r.Review.Experiments {
		ids = append(ids, strconv.FormatInt(id, 10))
	}
	lead := "From experiment" + format.If(len(ids) > 1, "s") + " " + finding.List(ids) + " in " + filepath.Base(r.Archive)
	if r.Selection != "" {
		lead += ", selected by " + r.Selection
	}
	return Page{Title: cmp.Or(r.Title, r.Review.Title), Lead: lead + "."}
}

// addReview begins the sections with the verdict and the table of the review.
func (r Review) addReview(page *Page) {
	var first, rest []Section
	for _, s := range page.Sections {
		s.opens = s.ID == verdictID && compose.LeadsReview(r.Verdict, r.Review)
		if s.opens {
			first = append(first, s)
		} else {
			rest = append(rest, s)
		}
	}
	table := Section{
		ID:         "review",
		Title:      "The stores side by side",
		Conclusion: reviewConclusion(r.Review),
		scorecard:  tables.ScorecardOf(r.Review),
		opens:      true,
	}
	page.Sections = slices.Concat(first, []Section{table}, rest)
}
