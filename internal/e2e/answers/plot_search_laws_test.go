package answers_test

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/reportcmd"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// drawnCharts returns the figures of those kinds that apply to a selection, and their brief forms, by
// the arguments of `plot`.
func drawnCharts(t *testing.T, file, selection string, some ...plot.Kind) map[string]chart.Figure {
	t.Helper()
	return drawnChartsOfMetric(t, file, selection, "", some...)
}

func drawnChartsOfMetric(t *testing.T, file, selection, metric string, some ...plot.Kind) map[string]chart.Figure {
	t.Helper()
	ctx := t.Context()
	a := &cmdenv.App{ArchivePath: file, Stderr: cmdenv.NewText(io.Discard)}
	from, err := a.ReadArchive(ctx)
	testenv.Must(t, err)
	defer from.Close()
	runs, err := reportcmd.SelectChartRuns(ctx, a, from, chart.Provenance{Selection: selection}, "", plot.NeedsOf(some...))
	testenv.Must(t, err)
	testenv.Must(t, runs.Read(ctx))
	figures := map[string]chart.Figure{}
	for _, k := range some {
		for name, brief := range map[string]bool{k.Name: false, k.Name + " --brief": true} {
			_, err = runs.Draw(ctx, plot.Chosen{Kind: k, Options: plot.Options{Brief: brief, Metric: metric}}, func(f chart.Figure) error {
				figures[name] = f
				return nil
			})
			if !plotting.IsInapplicable(err) {
				testenv.Must(t, err)
			}
		}
	}
	return figures
}

// statesValue reports whether a title has a number other than a percentile's name or a count of the setup.
func statesValue(title string) bool {
	return strings.ContainsAny(namesSetup.ReplaceAllString(title, ""), "0123456789")
}

var statesCapacity = regexp.MustCompile(` carr(y|ies)`)

var namesSetup = regexp.MustCompile(`p\d+|\d+ (node|thread|client thread)|(relative to|part) .*`)

// concludes reports whether a chart's title or findings go beyond naming what it shows.
func concludes(f chart.Figure) bool {
	return f.Finding != nil || statesValue(f.Title) || ranksSteps.MatchString(f.Title)
}

// checkChartsOfSearch is the law of one conclusion for charts: only a search's own charts have a
// finding, and the others refer to its verdict.
func checkChartsOfSearch(t *testing.T, figures map[string]chart.Figure) {
	t.Helper()
	_, ofSizing := figures["headroom"]
	for name, f := range figures {
		own := slices.ContainsFunc(plot.OfSizing(), func(c plot.Chosen) bool { return c.Name == strings.TrimSuffix(name, " --brief") })
		// The history of a sizing draws its candidates.
		own = own || ofSizing && f.Provenance.Kind == "history"
		if own || strings.HasPrefix(name, "sweep") && statesCapacity.MatchString(f.Title) || strings.HasPrefix(name, "timeline") { // a timeline is about one run
			continue
		}
		if concludes(f) {
			t.Errorf("plot %s has a second conclusion: %q", name, f.Title)
		}
		if f.Title == "" || !strings.Contains(f.Subtitle, "steps of") {
			t.Errorf("plot %s does not say what it shows: %q, %q", name, f.Title, f.Subtitle)
		}
	}
}

func TestChartsOfSearchesDrawNoSecondConclusion(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const released = "compat/fe603a43/archive.db"
	for name, test := range map[string]struct{ archive, search, step string }{
		"a sizing that passed":            {"archives/sizing-1.db.gz", "nodes:3", "phase:load"},
		"a capacity search":               {released, "experiment:4", "param.need:1,2"},
		"a search that reached its limit": {released, "experiment:14", "param.keys:20"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := clitest.UnpackArchive(t, test.archive)
			figures := drawnCharts(t, file, test.search, plot.All...)
			for _, kind := range []string{"answers", "history", "latency", "verdict"} {
				if _, drawn := figures[kind]; !drawn {
					t.Errorf("plot %s does not apply", kind)
				}
			}
			checkChartsOfSearch(t, figures)
			latency, _ := plot.Find("latency")
			f := drawnCharts(t, file, test.search+" "+test.step, latency)["latency"]
			ranks := test.archive != released // with one store, the title is a question
			if concludes(f) != ranks || strings.Contains(f.Subtitle, "steps of") {
				t.Errorf("the chart of a selected step has the wrong kind of title: %q, %q", f.Title, f.Subtitle)
			}
		})
	}
}
