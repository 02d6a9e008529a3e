package deck

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// This file builds the slides of a review's table.

// Table builds the slide "review", which has a review's results, or the slide "features".
func Table(ctx context.Context, r *concluded.Review, name string) chart.Figure {
	var f chart.Figure
	if name == featuresName {
		f = featuresFigure(r)
	} else {
		f, _ = fitResults(r)
	}
	f.Provenance = provenanceOf(r, name)
	f.Provenance.Options = storename.SidesFrom(ctx).Record(f.Provenance.Options)
	return f
}

// provenanceOf records a table's runs. A table without a complete run cannot be redrawn, and has no kind.
func provenanceOf(r *concluded.Review, kind string) (p chart.Provenance) {
	var targets []string
	for _, source := range r.Sources {
		w := source.Workload
		if w == nil {
			continue
		}
		p.Kind = kind
		for _, run := range slices.Concat(w.Runs, targetcheck.Uncompared(w.Workload)) {
			p.Runs = append(p.Runs, run.UID)
		}
		for _, target := range w.GivenTargets() {
			if !slices.Contains(targets, target) {
				targets = append(targets, target)
			}
		}
	}
	if targets != nil {
		p.Options = map[string]string{"require": strings.Join(targets, " ")}
	}
	return p
}

// maxRows is the number of rows that an audience can take in.
const maxRows = 12

// fitResults omits the details, then the loads that other slides state, and then further rows, until the rest fits
// one slide. Every question keeps a row.
func fitResults(r *concluded.Review) (_ chart.Figure, omitted []scorecard.Row) {
	rows := slices.DeleteFunc(condition.ReviewRows(r), func(row scorecard.Row) bool { return row.Experiment == 0 })
	rowLimit := maxRows + condition.ReviewAdapters(r) // the user asked for these rows in addition
	shortened := false
	for {
		finest := 0
		for _, row := range rows {
			finest = max(finest, row.Detail)
		}
		mayShorten := !shortened && finest <= scorecard.Decisive
		if mayShorten || finest == 0 || len(rows) <= rowLimit { // otherwise, the slow layout would decide nothing
			f := describedTable(r, rows)
			noteOmitted(&f, omitted)
			fits := len(f.Pictures()) == 1
			if !fits && mayShorten {
				rows = scorecard.WithShortLoads(rows)
				shortened = true
				continue
			}
			if finest == 0 || len(rows) <= rowLimit && fits {
				return f, omitted
			}
		}
		last := len(rows) - 1
		for rows[last].Detail < finest {
			last--
		}
		trimmed := rows[last]
		var kept, details []scorecard.Row
		for _, row := range rows {
			if row.Detail == finest && row.SharesHeading(trimmed) {
				details = append(details, row)
			} else {
				kept = append(kept, row)
			}
		}
		rows = kept
		omitted = append(details, omitted...)
	}
}

// noteOmitted counts the omitted rows of comparisons, because the others would seem to be all results of their questions.
func noteOmitted(f *chart.Figure, omitted []scorecard.Row) {
	results := moreslices.Filter(omitted, func(row scorecard.Row) bool { return row.Metric != "" })
	if len(results) > 0 {
		f.Notes = append(f.Notes, "The report has "+format.Count(len(results), "more result")+".")
	}
}

// describedTable returns the first slide with some rows.
func describedTable(r *concluded.Review, rows []scorecard.Row) chart.Figure {
	f := tableFigure(r, rows)
	f.Title = cmp.Or(strings.TrimSuffix(r.Finding, "."), "How do the stores compare?")
	subtitle := []string{condition.ReviewLoad(r), condition.StateFailoverOfReview(r)}
	if r.Recommendation != "" {
		f.Title = r.Recommended
		var remedies string
		for _, failures := range condition.ReviewFailures(r) {
			remedies = cmp.Or(remedies, failures.StateNeededRemedies())
		}
		subtitle = []string{r.Reason, format.If(r.Topic != "", r.Finding), condition.StateFailoverOfReview(r), remedies, condition.ReviewLoad(r)}
	}
	f.Subtitle = strings.Join(strings.Fields(strings.Join(subtitle, " ")), " ")
	addDoubts(&f, r)
	f.Essentials = condition.WeakenedInReview(r)
	shared := condition.OfAllRows(r)
	f.Conditions = shared.Footer(condition.Mix, condition.Values, condition.Emulated)
	f.SubtitleMarks = []string{condition.StateFailoverOfReview(r), format.Capitalize(shared.Phrase(condition.Emulated))}
	f.Caption = slices.Concat(r.Doubts, r.Notes)
	return f
}

// maxDoubts is the number of doubts that a footer states with their reasons.
const maxDoubts = 2

// addDoubts gives the red line to all violations and the first invalid result, and a mark to the next doubts. It counts the
// rest, because the cells have their own marks.
func addDoubts(f *chart.Figure, r *concluded.Review) {
	var distrust []string
	for _, source := range r.Sources {
		for _, text := range source.Distrust {
			if len(distrust) == 0 || slices.Contains(source.OnCharts, text) {
				distrust = append(distrust, text)
			}
		}
		if source.Sizing && source.Shown != nil {
			s := source.Workload.ShownSizing().Verdict.Sizing
			f.Notes = append(f.Notes, format.If(s.RaisedWrites+s.RaisedReads > 0, finding.StateRaised(s.RaisedWrites, s.RaisedReads)))
		}
	}
	f.Warnings = distrust
	if len(distrust) == 0 && r.Cause != "" {
		f.Warnings = []string{"the values in bold are invalid (" + r.Cause + ")"}
	}
	doubts := slices.DeleteFunc(append(slices.Clone(r.Doubts), r.Caveat), func(text string) bool { return text == "" || slices.Contains(distrust, text) })
	f.Notes = append(f.Notes, doubts[:min(len(doubts), maxDoubts)]...)
	if len(doubts) > maxDoubts {
		f.Notes = append(f.Notes, "The report has "+format.Count(len(doubts)-maxDoubts, "more doubt")+".")
	}
	for _, failures := range condition.ReviewFailures(r) {
		f.SlideFooter = append(f.SlideFooter, failures.Remedies())
		f.Notes = append(f.Notes, format.If(failures.Repeats() != "", failures.WithLoopback(format.Capitalize(failures.RepeatsAndRate()))))
	}
	f.Notes = append(f.Notes, format.If(r.UnlikeValues, finding.UnlikeValues))
	f.Notes = slices.DeleteFunc(f.Notes, func(text string) bool { return text == "" })
}

func featuresFigure(r *concluded.Review) chart.Figure {
	f := tableFigure(r, slices.DeleteFunc(condition.ReviewRows(r), func(row scorecard.Row) bool { return row.Experiment != 0 }))
	f.Title = "What does each store offer?"
	f.Subtitle = "The drivers declare these features; they were not measured."
	if len(r.Columns) == 1 {
		f.Title = "What does the store offer?"
		f.Subtitle = "Its driver declares these features; they were not measured."
	}
	var stores []string
	for _, c := range r.Columns {
		stores = append(stores, condition.ReviewNames(r).Versioned(c.Name, c.Version))
	}
	f.Conditions = []string{"This applies to " + finding.List(stores) + "."}
	f.SubtitleMarks = []string{f.Subtitle, condition.StateFailoverOfReview(r)}
	f.Subtitle = strings.TrimSpace(strings.Join(f.SubtitleMarks, " "))
	return f
}

func tableFigure(r *concluded.Review, rows []scorecard.Row) chart.Figure {
	f := chart.Figure{Table: [][]string{{""}}, Brief: &chart.Brief{Loads: map[int]string{}, Numbers: map[[2]int]chart.Number{}}}
	inHead := map[int]comparison.Marks{}
	for column, c := range r.Columns {
		name := condition.ReviewNames(r).Side(c.Name, c.Version)
		inHead[column] = marksOfColumn(rows, column)
		f.Table[0] = append(f.Table[0], withRemark(name, inHead[column].String()))
		f.Series = append(f.Series, chart.Series{Words: []string{name}, Store: c.Store})
	}
	var remarks []string // on the substitutes for native operations
	for i, row := range rows {
		if row.Experiment != 0 && (i == 0 || !row.SharesHeading(rows[i-1])) {
			f.Brief.Loads[len(f.Table)] = row.Conditions
			f.Table = append(f.Table, []string{row.Group})
		}
		texts := []string{withRemark(row.Name, row.Marks().String())}
		for column, c := range row.Cells {
			c.Marks = c.Marks.Without(row.Marks()).Without(inHead[column])
			if c.Invalid || c.State == scorecard.Failed {
				f.Brief.Distrusted = append(f.Brief.Distrusted, [2]int{len(f.Table), len(texts)})
			}
			f.Brief.Numbers[[2]int{len(f.Table), len(texts)}] = chart.Number{Estimate: c.Estimate, Scale: plot.LinearScale(row.Unit)}
			kind := warning.Lookup(c.Caution)
			mark := ""
			if kind != nil && kind.Remark != "" {
				if !slices.Contains(remarks, kind.Remark) {
					remarks = append(remarks, kind.Remark)
					f.Notes = append(f.Notes, strings.Repeat("*", len(remarks))+" "+format.Capitalize(kind.Remark))
				}
				mark = strings.Repeat("*", 1+slices.Index(remarks, kind.Remark))
			}
			texts = append(texts, cellText(c, mark))
		}
		f.Table = append(f.Table, texts)
	}
	return f
}

// marksOfColumn returns the mark "not like for like" if every measured cell of a column has it. It then stands in the head.
func marksOfColumn(rows []scorecard.Row, column int) (none comparison.Marks) {
	var marks []comparison.Marks
	for _, row := range rows {
		if row.Cells[column].State == scorecard.Measured {
			marks = append(marks, row.Cells[column].Marks.Without(row.Marks()))
		}
	}
	if comparison.MarksOfRow(marks).Has(comparison.Unlike) {
		return none.With(comparison.Unlike)
	}
	return none
}

// cellText rounds a count to three digits, and adds the mark of a footnote and the cell's standing.
func cellText(c scorecard.Cell, mark string) string {
	text := c.Text
	if c.Estimate.N > 0 && text == format.Number(c.Estimate.Value) {
		text = format.Number(format.ThreeDigits(c.Estimate.Value))
	}
	return withRemark(text+mark, format.JoinNames(c.Remark, cmp.Or(c.Lead, c.Undecided), c.Marks.String()))
}

func withRemark(text, remark string) string { return text + format.If(remark != "", " ("+remark+")") }
