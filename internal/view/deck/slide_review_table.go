package deck

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/analysis/sizing"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// This file builds the slides of a review's table.

// Table builds the slide "review", which has a review's results, or the slide "features".
func Table(ctx context.Context, from sizing.Detailed, r *conclusion.Review, name string) (f chart.Figure, _ error) {
	switch name {
	case "features":
		f = featuresFigure(r)
	case "review":
		found, err := cautionsOf(ctx, from, r)
		if err != nil {
			return f, err
		}
		f = found.resultsFigure(r)
	default:
		return f, fmt.Errorf("unknown table %q: want review or features", name)
	}
	f.Provenance = provenanceOf(r, name)
	f.Provenance.Options = storename.SidesFrom(ctx).Record(f.Provenance.Options)
	return f, nil
}

// provenanceOf records a table's runs. A table without a complete run cannot be redrawn, and has no kind.
func provenanceOf(r *conclusion.Review, kind string) (p chart.Provenance) {
	var targets []string
	for _, source := range r.Sources {
		l := source.Workload
		if l == nil {
			continue
		}
		p.Kind = kind
		for _, run := range slices.Concat(l.Runs, targetcheck.Uncompared(l.Workload)) {
			p.Runs = append(p.Runs, run.UID)
		}
		for _, target := range l.GivenTargets() {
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

// mostRows is the number of rows that an audience can take in.
const mostRows = 12

// decidingRows omits the details until the measured rows fit the first slide, and then the last topics.
func (c cautions) decidingRows(r *conclusion.Review) (rows []scorecard.Row, omitted int) {
	rows = slices.DeleteFunc(condition.ReviewRows(r), func(row scorecard.Row) bool { return row.Experiment == 0 })
	all := len(rows)
	most := mostRows + countAdapters(r.Sources) // the user asked for these rows in addition
	for len(rows) > most {
		finest := finestDetail(rows)
		last := rows[len(rows)-1]
		if finest == 0 && last.Topic == rows[0].Topic {
			return rows[:most], all - most
		}
		rows = slices.DeleteFunc(rows, func(row scorecard.Row) bool {
			return row.Detail == finest && (finest > 0 || row.Topic == last.Topic)
		})
	}
	for finestDetail(rows) > 0 && len(c.describedTable(r, rows, all-len(rows)).Pictures()) > 1 {
		finest := finestDetail(rows)
		rows = slices.DeleteFunc(rows, func(row scorecard.Row) bool { return row.Detail == finest })
	}
	return rows, all - len(rows)
}

func finestDetail(rows []scorecard.Row) (finest int) {
	for _, row := range rows {
		finest = max(finest, row.Detail)
	}
	return finest
}

func (c cautions) resultsFigure(r *conclusion.Review) chart.Figure {
	rows, omitted := c.decidingRows(r)
	return c.describedTable(r, rows, omitted)
}

// describedTable returns the first slide with some rows.
func (c cautions) describedTable(r *conclusion.Review, rows []scorecard.Row, omitted int) chart.Figure {
	f := tableFigure(r, rows)
	title, isFinding := titleOfResults(r, f.Table[0][1:])
	f.Title = title
	if isFinding && slices.ContainsFunc(rows, func(row scorecard.Row) bool { return row.Topic != r.Topic }) {
		f.Brief.Highlighted = r.Topic
	}
	f.Warnings = slices.Clone(r.Doubts)
	f.Wordings = map[string]string{}
	var shown []*conclusion.ReviewSource
	var inSubtitle *conclusion.ReviewSource
	for _, source := range r.Sources {
		i := slices.IndexFunc(rows, func(row scorecard.Row) bool { return row.Experiment == source.Experiment })
		if i < 0 || source.Workload == nil {
			continue
		}
		for _, caution := range c[source.Experiment] {
			if len(r.Sources) > 1 {
				caution = caution.under(rows[i].Topic)
			}
			caution.addTo(&f)
		}
		if source.Shown == nil {
			continue
		}
		shown = append(shown, source)
		if source.Sizing {
			f.Notes = append(f.Notes, describeRepeats(source))
		}
		if i == 0 {
			subject := condition.ReviewSubject(source)
			if source.Sizing || len(r.Sources) > 1 {
				subject = rows[0].Topic
			}
			f.Subtitle = subject + ": " + describeLoad(r, source) + "."
			f.Subtitle = strings.TrimSpace(f.Subtitle + " " + describeRaised(source))
			inSubtitle = source
		} else {
			f.Notes = append(f.Notes, describeRaised(source))
		}
	}
	explains := func(note string) bool {
		return strings.Contains(strings.ToLower(note), strings.ToLower(finding.UnlikeValues))
	}
	f.Notes = append(f.Notes, format.If(slices.ContainsFunc(r.Notes, explains), finding.UnlikeValues))
	f.Subtitle = strings.TrimSpace(f.Subtitle + " " + condition.StateFailoverOfReview(r))
	f.Notes = append(f.Notes, format.If(omitted > 0, "The report has "+format.Count(omitted, "more row")+"."))
	f.Notes = slices.DeleteFunc(f.Notes, func(text string) bool { return text == "" })
	f.Conditions = footerOf(r, shown, inSubtitle)
	f.Caption = r.Notes
	return f
}

// titleOfResults prefers the review's finding. That on one store's speed compares setups, which the table does not.
func titleOfResults(r *conclusion.Review, columns []string) (title string, isFinding bool) {
	claim := strings.TrimSuffix(r.Finding, ".")
	if len(columns) > 1 {
		last := len(columns) - 1
		title = slide.Title(claim, strings.Join(columns[:last], ", ")+" or "+columns[last]+"?", "How do the stores compare?")
		return title, title == claim
	}
	judged := slices.ContainsFunc(r.Sources, func(s *conclusion.ReviewSource) bool {
		return s.Sizing || s.Status != "" || len(s.Distrust) > 0
	})
	title = slide.Title(slices.Insert(finding.AskOfOneStore(columns[0]), 0, format.If(judged, claim))...)
	return title, title == claim
}

func featuresFigure(r *conclusion.Review) chart.Figure {
	f := tableFigure(r, slices.DeleteFunc(condition.ReviewRows(r), func(row scorecard.Row) bool { return row.Experiment != 0 }))
	f.Title = "What does each store offer?"
	f.Subtitle = "The drivers declare these features; they were not measured."
	if len(r.Columns) == 1 {
		f.Title = slide.Title("What does "+f.Table[0][1]+" offer?", "What does the store offer?")
		f.Subtitle = "Its driver declares these features; they were not measured."
	}
	var stores []string
	for _, c := range r.Columns {
		stores = append(stores, condition.ReviewNames(r).Versioned(c.Name, c.Version))
	}
	f.Conditions = []string{"This applies to " + finding.List(stores) + "."}
	f.Subtitle = strings.TrimSpace(f.Subtitle + " " + condition.StateFailoverOfReview(r))
	return f
}

func tableFigure(r *conclusion.Review, rows []scorecard.Row) chart.Figure {
	f := chart.Figure{Table: [][]string{{""}}, Brief: &chart.Brief{}}
	for _, c := range r.Columns {
		name := condition.ReviewNames(r).Side(c.Name, c.Version)
		f.Table[0] = append(f.Table[0], name)
		f.Series = append(f.Series, chart.Series{Words: []string{name}, Store: c.Store})
	}
	rename := condition.ReviewNames(r).ProseRenamer()
	topic := ""
	for _, row := range rows {
		if row.Topic != topic {
			topic = row.Topic
			f.Table = append(f.Table, []string{topic})
		}
		unlike := incomparableRow(row)
		texts := []string{row.Name + format.If(unlike != "", " ("+unlike+")")}
		for _, c := range row.Cells {
			c.Incomparable = format.If(unlike == "", c.Incomparable)
			if c.Invalid || c.State == scorecard.Failed {
				f.Brief.Distrusted = append(f.Brief.Distrusted, [2]int{len(f.Table), len(texts)})
			}
			texts = append(texts, rename(cellText(c)))
		}
		f.Table = append(f.Table, texts)
	}
	return f
}

// incomparableRow returns the mark of a row in which no value is comparable, or "". A slide says it once, after the row's name.
func incomparableRow(row scorecard.Row) (mark string) {
	for _, c := range row.Cells {
		if c.State == scorecard.Measured && c.Incomparable == "" {
			return ""
		}
		mark = cmp.Or(mark, c.Incomparable)
	}
	return mark
}

// cellText rounds a count to three digits, and adds the cell's standing and its substitute for a native operation.
func cellText(c scorecard.Cell) string {
	text := c.Text
	if c.Estimate.N > 0 && text == format.Number(c.Estimate.Value) {
		text = format.Number(format.ThreeDigits(c.Estimate.Value))
	}
	standing := cmp.Or(c.Incomparable, c.Lead, format.If(c.Undecided, "no clear lead"))
	kind := warning.Lookup(c.Caution)
	if kind != nil {
		standing = format.JoinNames(standing, kind.Remark)
	}
	return text + format.If(standing != "", " ("+standing+")")
}
