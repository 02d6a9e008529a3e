package review

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
)

// Drawing draws the charts of one page.
type Drawing struct {
	From      comparison.Detailed
	Program   string // that is named in the charts' files
	Selection string // as is this
	By        string // keys that verdicts compare by, with commas between; empty: what varies first
	Versus    string // the side that they compare the others with; empty: the first
	Margin    string // within which they call sides equivalent, such as 5%; empty: the default
	Metric    string // comma-separated metrics that they show in addition to the default ones
	// Inline leaves out the files that lie beside a page.
	Inline bool
	// Say writes an error for readers; nil: as it is.
	Say func(error) string
	// Link says what leads on from a chart; nil: nothing does.
	Link func(kinds.Chosen, *comparison.Workload) []report.Link

	glyphs map[string]bool // that the page has already
}

func (d *Drawing) said(err error) string {
	if d.Say == nil {
		return err.Error()
	}
	return d.Say(err)
}

// Workload draws the charts that a page has of a workload. The names of their files end
// in suffix.
func (d *Drawing) Workload(ctx context.Context, l *comparison.Workload, suffix string) ([]report.Figure, error) {
	return d.Kinds(ctx, l, suffix, kinds.ForPage(l)...)
}

// Kinds draws some charts of a workload. One that its runs cannot have is left out.
func (d *Drawing) Kinds(ctx context.Context, l *comparison.Workload, suffix string, some ...kinds.Chosen) ([]report.Figure, error) {
	var figures []report.Figure
	for _, chosen := range some {
		if chosen.Fits(l) != nil {
			continue
		}
		err := chosen.Read(ctx, d.From, l)
		if errors.Is(err, archive.ErrPruned) {
			figures = append(figures, report.Figure{Kind: chosen.Name, Title: "No " + chosen.Name, Missing: d.said(err)})
			continue
		}
		if err != nil {
			return nil, err
		}
		if chosen.Name == "verdict" {
			chosen.Options.By, chosen.Options.Versus, chosen.Options.Margin, chosen.Options.Metric = d.By, d.Versus, d.Margin, d.Metric
		}
		figure, err := chosen.Make(l, chosen.Options)
		if errors.Is(err, kinds.ErrBy) || errors.Is(err, comparison.ErrSides) {
			continue // the workload has one side only, or its sides have no setup in common
		}
		if err != nil {
			return nil, err
		}
		shown, err := d.Draw(figure, l)
		if errors.Is(err, chart.ErrEmpty) {
			continue
		}
		if err != nil {
			return nil, err
		}
		shown.Kind, shown.File = chosen.Name, chosen.Name+suffix+".svg"
		if d.Link != nil {
			shown.Links = d.Link(chosen, l)
		}
		figures = append(figures, shown)
	}
	return figures, nil
}

// stamp completes the provenance of a figure, from which it can be drawn again.
func (d *Drawing) stamp(figure *chart.Figure) {
	p := &figure.Provenance
	p.Program, p.Selection = d.Program, d.Selection
	if p.Options == nil {
		p.Options = map[string]string{}
	}
	p.Options["theme"] = "page"
}

// Draw draws a figure of a workload, with its values.
func (d *Drawing) Draw(figure chart.Figure, l *comparison.Workload) (report.Figure, error) {
	d.stamp(&figure)
	shown := report.Figure{Title: figure.Title, Alt: figure.Title + ": " + figure.Subtitle}
	theme := chart.Page
	if !d.Inline {
		var err error
		if shown.SVG, theme, err = roomy(figure, theme); err != nil {
			return shown, err
		}
	}
	for _, v := range figure.Values() {
		shown.Values = append(shown.Values, valuesTable(v))
	}
	var err error
	shown.Light, shown.Dark, err = d.inPage(figure, l, theme)
	return shown, err
}

// roomy draws a figure for a page, higher than others if it takes that.
func roomy(figure chart.Figure, theme chart.Theme) ([]byte, chart.Theme, error) {
	for {
		var svg bytes.Buffer
		err := figure.Render(&svg, chart.SVG, theme)
		if !errors.Is(err, chart.ErrSmall) || theme.Height > 4*chart.Page.Height {
			return svg.Bytes(), theme, err
		}
		theme.Height += chart.Page.Height / 2
	}
}

// inPage draws a figure on both grounds, without what the page says once for all.
func (d *Drawing) inPage(figure chart.Figure, l *comparison.Workload, theme chart.Theme) (light, dark []byte, err error) {
	if d.glyphs == nil {
		d.glyphs = map[string]bool{}
	}
	said := slices.Concat(l.Guarantees, l.Verified)
	figure.Title = "" // which the section has
	figure.Caption = slices.DeleteFunc(slices.Clone(figure.Caption), func(line string) bool { return slices.Contains(said, line) })
	figure.Warnings = nil
	theme.Live, theme.Glyphs = true, d.glyphs
	if light, theme, err = roomy(figure, theme); err != nil {
		return nil, nil, err
	}
	var onDark bytes.Buffer
	err = figure.Render(&onDark, chart.SVG, theme.Dark())
	return light, onDark.Bytes(), err
}

// valuesTable is the table under a chart.
func valuesTable(v chart.Values) report.Named {
	t := report.Named{Name: v.Title}
	for i, name := range v.Columns {
		t.Columns = append(t.Columns, report.Column{Name: name, Right: i > v.Words})
	}
	t.Rows = v.Rows
	return t
}
