package web

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// options reads the chart options from a request.
func options(r *http.Request) plot.Options { return readOptions(r.FormValue) }

func readOptions(value func(name string) string) plot.Options {
	change, _ := strconv.Atoi(value("change")) // see checkOptions
	return plot.Options{
		Change:    change,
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

// labels are the labels of the forms' fields.
var labels = map[string]string{
	"baseline":  "baseline",
	"note":      "words of the note",
	"notes":     "all details",
	"over":      "over",
	"by":        "by",
	"vs":        "against",
	"margin":    "margin",
	"metric":    "metric",
	"published": "show published results",
	"floor":     "show fsync time",
	"brief":     "only the main setup",
}

// checkOptions checks the options that a user can type, and returns the criteria among them.
func checkOptions(r *http.Request) (difference.Criteria, error) {
	o := options(r)
	criteria, err := parseMargin(o.Margin)
	if err != nil {
		return criteria, err
	}
	criteria.Metrics, err = comparison.ParseMetrics(o.Metric)
	if err != nil {
		return criteria, inField("metric", badRequestf("%s.", err))
	}
	if r.FormValue("change") != "" && o.Change < 1 {
		return criteria, badRequestf("Invalid change %.20q: want its number in the list, from 1.", r.FormValue("change"))
	}
	return criteria, nil
}

func parseMargin(text string) (difference.Criteria, error) {
	criteria, err := difference.WithMargin(text)
	if err != nil {
		err = inField("margin", badRequestf("%s.", err))
	}
	return criteria, err
}
