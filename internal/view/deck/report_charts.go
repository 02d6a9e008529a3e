package deck

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Drawing draws the charts of one page.
type Drawing struct {
	From      sizing.Detailed
	Program   string // recorded in the chart files
	Selection string // recorded in the chart files
	By        string // comma-separated keys that verdict charts group by; defaults to the first key that varies
	Versus    string // the baseline group of verdict charts; defaults to the first
	Margin    string // equivalence margin of verdict charts, such as 5%; empty for the default
	Metric    string // comma-separated metrics that verdict charts show in addition to the default ones
	// Inline skips all files, for a page that is served alone.
	Inline bool
	// SlideNames chooses and orders the slides, unless it is empty.
	SlideNames []string
	// Say formats an error for readers. If it is nil, the error's own text is used.
	Say func(error) string
	// Link returns the links shown with a chart. It may be nil.
	Link func(plot.Chosen, *concluded.Workload) []page.Link

	onlyDeck   bool                  // see [Drawing.Deck]
	compared   *concluded.Comparison // of the page
	review     *concluded.Review     // of the page, or nil
	stores     []string              // of the page, so that each has one colour in all charts
	values     []chart.Values        // of the previous chart
	changes    []*deckSlide          // the slides on what changed
	deck       []chart.Figure        // the pages of the PDF
	missing    []string              // see [Drawing.MissingSlides]
	files      []*File
	background *errgroup.Group
}

func (d *Drawing) errorText(err error) string {
	if d.Say == nil {
		return err.Error()
	}
	return d.Say(err)
}

// Workload draws a page's charts for one workload. suffix is appended to the base name of
// each file.
func (d *Drawing) Workload(ctx context.Context, w *concluded.Workload, suffix string) ([]page.Chart, error) {
	const maxSeries = 24
	figures, err := d.Kinds(ctx, w, suffix, plot.ForPage(w)...)
	ofLatency := func(f page.Chart) bool { return (f.Kind == "latency" || f.Kind == "cdf") && f.Missing == "" }
	if err != nil || w.AboutSizing() || slices.ContainsFunc(figures, ofLatency) || len(w.Basis().Series) > maxSeries {
		return figures, err
	}
	// Percentiles need no samples, and stay readable with more series than distributions do.
	kind, _ := plot.Find("latency")
	percentiles, err := d.Kinds(ctx, w, suffix, plot.Chosen{Kind: kind})
	return append(figures, percentiles...), err
}

// Kinds draws the given charts of a workload. It skips charts that do not apply to the
// runs.
func (d *Drawing) Kinds(ctx context.Context, w *concluded.Workload, suffix string, some ...plot.Chosen) ([]page.Chart, error) {
	var figures []page.Chart
	for _, chosen := range some {
		if chosen.Fits(w) != nil {
			continue
		}
		err := chosen.Read(ctx, d.From, w)
		if errors.Is(err, archive.ErrPruned) {
			figures = append(figures, page.Chart{Kind: chosen.Name, Title: "No " + chosen.Name, Missing: d.errorText(err)})
			continue
		}
		if err != nil {
			return nil, err
		}
		if chosen.Name == "verdict" {
			chosen.Options.By = d.By
			chosen.Options.Versus = d.Versus
			chosen.Options.Margin = d.Margin
			chosen.Options.Metric = d.Metric
		}
		figure, err := d.makeChart(w, chosen)
		if errors.Is(err, plot.ErrBy) || errors.Is(err, difference.ErrSides) {
			continue // there is only one group, or the groups have no setup in common
		}
		if err != nil {
			return nil, err
		}
		for _, picture := range figure.Pictures() {
			var shown page.Chart
			if w.AboutSizing() {
				shown, err = d.drawWhole(d.stampSlide(picture), chart.SlidePreset)
			} else {
				shown, err = d.Draw(picture)
			}
			if errors.Is(err, chart.ErrEmpty) {
				continue
			}
			if err != nil {
				return nil, err
			}
			shown.Kind, shown.File = chosen.Name, picture.FileName(chosen.Name+suffix+".svg")
			if d.Link != nil {
				chosen.Options.Picture = picture.Provenance.Picture
				shown.Links = d.Link(chosen, w)
			}
			figures = append(figures, shown)
		}
	}
	return figures, nil
}

// makeChart builds a chart of a page. Its title leaves it to the review to say who meets the targets of a sizing.
func (d *Drawing) makeChart(w *concluded.Workload, chosen plot.Chosen) (chart.Figure, error) {
	if chosen.Name == "history" && d.compared != nil {
		return plot.History(withWorkload(d.compared, w.Name), d.compared.History(0), chosen.Options)
	}
	if w.SearchVerdict() == nil && condition.ReviewJudges(d.review, w.RequiredTargets()) && chosen.Fits(w.WithoutTargets()) == nil {
		w = w.WithoutTargets()
	}
	figure, err := chosen.Make(w, chosen.Options)
	if err == nil && d.compared != nil {
		plot.WarnOfLaterViolations(&figure, d.compared.SelectedRuns)
	}
	return figure, err
}

// stamp completes a figure's provenance, which is the information needed to draw the
// figure again.
func (d *Drawing) stamp(figure *chart.Figure) {
	figure.Provenance.Program = d.Program
	figure.Provenance.Selection = d.Selection
	if d.stores != nil {
		figure.Stores = d.stores
	}
}

// Draw renders a figure and the tables of its values.
func (d *Drawing) Draw(figure chart.Figure) (page.Chart, error) {
	d.stamp(&figure)
	return d.drawWhole(figure, chart.Slide)
}

// describe returns a figure's texts and values.
func (d *Drawing) describe(figure chart.Figure) page.Chart {
	shown := page.Chart{Title: figure.Title, Alt: figure.Title + ": " + figure.Subtitle}
	if figure.Provenance.Picture > 1 { // all parts have the same title
		shown.Title += fmt.Sprintf(" (part %d)", figure.Provenance.Picture)
	}
	values := figure.Values()
	repeated := figure.Provenance.Picture > 1 && reflect.DeepEqual(values, d.values) // the pages of bars share their tables
	d.values = values
	for i := 0; !repeated && i < len(values); i++ {
		shown.Values = append(shown.Values, valuesTable(values[i]))
	}
	return shown
}

// growToFit increases a theme's height until a figure can be rendered.
func growToFit(theme chart.Theme, render func(chart.Theme) error) error {
	for {
		err := render(theme)
		if !errors.Is(err, chart.ErrSmall) || theme.Height > 4*chart.Page.Height {
			return err
		}
		theme.Height += chart.Page.Height / 2
	}
}

// InPage renders a figure for embedding, in the light and dark themes. Each has a second picture for narrow screens.
func InPage(figure chart.Figure, theme chart.Theme) (light, dark []byte, err error) {
	var onLight, onDark bytes.Buffer
	for _, size := range []chart.Theme{theme, chart.Phone} {
		err = growToFit(size, func(t chart.Theme) error { return figure.RenderLive(&onLight, &onDark, t) })
		if err != nil {
			return nil, nil, err
		}
	}
	return onLight.Bytes(), onDark.Bytes(), nil
}

// valuesTable returns the data table shown under a chart.
func valuesTable(v chart.Values) tables.Named {
	const maxColumns = 6
	if v.Columns[0] == "series" && v.Words == 0 && len(v.Columns) > max(maxColumns, len(v.Rows)+1) {
		v = transposed(v)
	}
	t := tables.Named{Name: v.Title}
	for i, name := range v.Columns {
		t.Columns = append(t.Columns, tables.Column{Name: name, Right: i > v.Words})
	}
	t.Rows = v.Rows
	return t
}

// transposed returns a table with a column for each series, so that many setups fit the page.
func transposed(v chart.Values) chart.Values {
	var rows [][]string
	for i, name := range v.Columns {
		row := []string{name}
		for _, series := range v.Rows {
			row = append(row, series[i])
		}
		rows = append(rows, row)
	}
	rows[0][0] = "setup"
	return chart.Values{Title: v.Title, Columns: rows[0], Rows: rows[1:]}
}
