package web

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// options reads the chart options from a request.
func options(r *http.Request) plot.Options { return readOptions(r.FormValue) }

func readOptions(value func(name string) string) plot.Options {
	return plot.Options{
		Over:      value("over"),
		By:        value("by"),
		Versus:    value("vs"),
		Margin:    value("margin"),
		Metric:    value("metric"),
		Published: value("published") != "",
		Floor:     value("floor") != "",
		Brief:     value("brief") != "",
	}
}

// optionsFor drops the options that a kind does not take, because `plot` would reject them.
func optionsFor(kind string, o plot.Options) plot.Options {
	given := query("", o)
	maps.DeleteFunc(given, func(flag string, _ []string) bool { return !slices.Contains(flagsOf(kind), flag) })
	return readOptions(given.Get)
}

func flagsOf(kind string) []string {
	chosen, _ := plotting.FindKind(kind) // an unknown kind has none
	return chosen.Flags
}

// query encodes a selection and chart options as URL parameters.
func query(selected string, o plot.Options) url.Values {
	values := url.Values{}
	for name, value := range map[string]string{"select": selected, "over": o.Over, "by": o.By, "vs": o.Versus, "margin": o.Margin, "metric": o.Metric} {
		if value != "" {
			values.Set(name, value)
		}
	}
	if o.Change != 0 {
		values.Set("change", strconv.Itoa(o.Change))
	}
	if o.Picture > 1 {
		values.Set("picture", strconv.Itoa(o.Picture))
	}
	for name, is := range map[string]bool{"published": o.Published, "floor": o.Floor, "brief": o.Brief} {
		if is {
			values.Set(name, "yes")
		}
	}
	return values
}

// kindOf looks up a chart kind by name.
func kindOf(name string) (plot.Kind, error) {
	chosen, _, err := chartOf(name, plot.Options{})
	return chosen.Kind, err
}

// chartOf returns the chart with the name of a kind or a slide, and the data that it needs.
func chartOf(name string, o plot.Options) (chosen plot.Chosen, needs difference.Needs, err error) {
	chosen, known := plotting.FindKind(name)
	if !known {
		names := strings.Join(plotting.KindNames(), ", ")
		return chosen, needs, &notFound{fmt.Sprintf("Unknown chart %q. Available charts: %s.", name, names)}
	}
	chosen, needs, err = plotting.WithOptions(chosen, optionsFor(name, o))
	if err != nil {
		return chosen, needs, badRequestf("%s.", err)
	}
	return chosen, needs, nil
}

// chartRequest holds the arguments of `plot`, and the runs that they select.
type chartRequest struct {
	kind       string
	options    plot.Options
	expression *selection.Expression
	ids        []int64
}

// draw builds a chart as `plot` does, and passes it to `write`.
func (s *Server) draw(ctx context.Context, asked chartRequest, write func(chart.Figure) error) (plotting.Notes, error) {
	chosen, needs, err := chartOf(asked.kind, asked.options)
	if err != nil {
		return plotting.Notes{}, err
	}
	runs := plotting.Runs{From: s.Archive, Expression: asked.expression, IDs: asked.ids, Needs: needs}
	runs.AsInDeck = chosen.Name != asked.kind
	notes, err := runs.Draw(ctx, chosen, func(f chart.Figure) error { return plotting.ExplainEmpty(f, write(f)) })
	return notes, explainNoRuns(err)
}

// labels are the form labels of the chart options.
var labels = map[string]string{
	"over":      "over",
	"by":        "by",
	"vs":        "against",
	"margin":    "margin",
	"metric":    "metric",
	"published": "show published results",
	"floor":     "show fsync time",
	"brief":     "only the main setup",
}

// metricField returns a drop-down list of all metrics. It adds the requested value if that
// is not a single metric name.
func metricField(chosen string) field {
	f := field{Name: "metric", Label: labels["metric"], Value: chosen, Values: append([]string{""}, comparison.MetricNames()...)}
	if !slices.Contains(f.Values, chosen) {
		f.Values = append(f.Values, chosen)
	}
	return f
}

func checkMetrics(list string) error {
	if _, err := comparison.ParseMetrics(list); err != nil {
		return badRequestf("%s.", err)
	}
	return nil
}

// otherKinds returns links to the kinds of chart for the same runs. It omits those of a sizing
// experiment unless `sized` is set.
func otherKinds(here, selected string, sized bool) choice {
	c := choice{Name: "Charts"}
	for _, name := range plot.Names() {
		if !sized && name != here && slices.ContainsFunc(plot.OfSizing(), func(k plot.Chosen) bool { return k.Name == name }) {
			continue
		}
		c.Links = append(c.Links, chosenLink{page.Link{Name: name, Address: to("/charts/"+name, selected)}, name == here})
	}
	return c
}

// mostPictures is the number of a chart's pictures that one page shows.
const mostPictures = 12

// sectionsOf builds a section for each picture of a chart. The last one has the warnings. `err` is
// the error from building the figure; a *badRequest becomes the text of a section.
func sectionsOf(
	d *deck.Drawing, figure chart.Figure, err error, l *conclusion.Workload, kind string, o plot.Options, selected string,
) ([]page.Section, error) {
	var wrong *badRequest
	if errors.As(err, &wrong) {
		return []page.Section{{ID: l.FileName(), Title: "Chart", Text: []string{wrong.text}}}, nil
	}
	if err != nil {
		return nil, err
	}
	var sections []page.Section
	pictures := figure.Pictures()
	for i, picture := range pictures[:min(len(pictures), mostPictures)] {
		section := page.Section{ID: l.FileName(), Title: picture.Title}
		if i > 0 {
			section.ID += "-part" + strconv.Itoa(i+1)
		}
		switch shown, err := d.Draw(picture, l); {
		case errors.Is(err, chart.ErrEmpty):
			section.Text = append([]string{"There is nothing to draw."}, figure.Missing...)
		case errors.Is(err, chart.ErrSmall):
			section.Text = []string{err.Error()}
		case err != nil:
			return nil, err
		default:
			o.Picture = picture.Provenance.Picture
			shown.Kind, shown.Links = kind, files(kind, query(selected, o))
			section.Figure = &shown
			section.Title = shown.Title
		}
		sections = append(sections, section)
	}
	last := &sections[len(sections)-1]
	if more := len(pictures) - len(sections); more > 0 {
		last.Text = append(last.Text, "The chart has "+format.Count(more, "further part")+": select fewer runs to see them.")
	}
	if caveats := slices.Concat(figure.Warnings, figure.Caveats); last.Figure != nil && len(caveats) > 0 {
		last.Groups = []tables.Group{{Name: "Caveats", Notes: caveats}}
	}
	return sections, nil
}
