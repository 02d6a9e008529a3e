package results_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/resultstest"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// sizedComparison executes a sizing experiment on modelled stores, and returns its judged runs.
func sizedComparison(t *testing.T, stores []resultstest.ModelledStore, target string) *concluded.Comparison {
	t.Helper()
	a := resultstest.NewSizingArchive(t)
	v := size(t, a, unlimited, stores, target)
	v.Experiment = 1
	var ids []int64
	for _, r := range a.Archived {
		ids = append(ids, r.ID)
	}
	c, err := concluded.OfRead(reader.Runs(t.Context(), a, ids, resultstest.Everything(t), difference.Needs{Latency: true, Lost: true}))
	testenv.Must(t, err)
	c.Verdict = v
	testenv.Must(t, c.Workloads[0].JudgeSizings(func(int64) (*verdict.Verdict, error) { return v, nil }))
	return c
}

// namedStores gives the stores names, and outages of their own.
func namedStores(stores ...resultstest.ModelledStore) []resultstest.ModelledStore {
	for i := range stores {
		stores[i].Name = fmt.Sprintf("store%d", i+1)
		stores[i].Outage = time.Duration(i+4) * 200 * time.Millisecond
	}
	return stores
}

// drawSlidesOf returns the figures of some slides, each of which must fit a slide. It keeps their
// pictures in the directory CHART_PICTURES, if that is set.
func drawSlidesOf(t *testing.T, w *concluded.Workload, slides []plot.Chosen) (figures []chart.Figure) {
	t.Helper()
	for _, chosen := range slides {
		testenv.Must(t, chosen.Fits(w))
		f, err := chosen.Make(w, chosen.Options)
		testenv.Must(t, err)
		figures = append(figures, f)
		for _, picture := range f.Pictures() {
			var svg bytes.Buffer
			testenv.Must(t, picture.Render(&svg, chart.SVG, chart.SlidePreset))
			if picture.Brief != nil {
				slidetest.Check(t, chosen.Name, svg.Bytes())
			}
			if strings.Contains(svg.String(), ramp.Param) {
				t.Errorf("%s names the parameter %s", chosen.Name, ramp.Param)
			}
			if dir := os.Getenv("CHART_PICTURES"); dir != "" {
				name := picture.FileName(filepath.Base(t.Name()) + "-" + chosen.Name + ".png")
				var png bytes.Buffer
				testenv.Must(t, picture.Render(&png, chart.PNG, chart.SlidePreset))
				testenv.Must(t, os.WriteFile(filepath.Join(dir, name), png.Bytes(), 0o600))
			}
		}
	}
	return figures
}

func countFlags(flags chart.Flags) int {
	return len(moreslices.Filter(slices.Concat(flags...), func(set bool) bool { return set }))
}

func TestSizingSlidesShowTheVerdict(t *testing.T) {
	for name, c := range map[string]struct {
		stores           []resultstest.ModelledStore
		target           string
		title, remarks   string
		missed, unjudged int // points of the headroom chart
		warned           bool
	}{
		"all":           {namedStores(resultstest.ModelledStore{}, resultstest.ModelledStore{Capacity: 3}), "p99<50ms", "Both clusters meet the target", "meets meets", 1, 0, false},
		"one":           {namedStores(resultstest.ModelledStore{Capacity: 0.7}, resultstest.ModelledStore{}), "p99<50ms", "Only store2 (3 nodes) meets the target", "misses meets", 3, 0, false},
		"none":          {namedStores(resultstest.ModelledStore{Capacity: 0.7}, resultstest.ModelledStore{Capacity: 0.1}), "p99<50ms", "No cluster meets the target", "misses misses", 8, 0, false},
		"machine":       {namedStores(resultstest.ModelledStore{Machine: 0.7}, resultstest.ModelledStore{Capacity: 3}), "p99<50ms", "store2 (3 nodes) meets the target", "not judged meets", 1, 3, false},
		"outage":        {namedStores(resultstest.ModelledStore{}, resultstest.ModelledStore{}), "outage<900ms", "How long does a request take at this load?", " fails in a failover", 0, 0, false},
		"a crashed run": {namedStores(resultstest.ModelledStore{FirstFlaw: resultstest.Crashed}), "p99<50ms", "No cluster is known to meet the target", "not judged", 0, 0, true},
		"eighteen":      {namedStores(make([]resultstest.ModelledStore, 18)...), "p99<50ms", "All 18 clusters meet the target", strings.TrimSpace(strings.Repeat("meets ", 18)), 0, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			compared := sizedComparison(t, c.stores, c.target)
			figures := drawSlidesOf(t, compared.Workloads[0], plot.OfSizing())
			if figures[0].Title != c.title {
				t.Errorf("the title is %q, want %q", figures[0].Title, c.title)
			}
			bars := figures[0].Panels[0].Marks[0].(chart.Bars)
			if got := strings.Join(slices.Concat(bars.Remarks...), " "); got != c.remarks {
				t.Errorf("the bars are labelled %q, want %q", got, c.remarks)
			}
			lines := figures[1].Panels[0].Marks[0].(chart.Lines)
			if missed, unjudged := countFlags(lines.Flags), countFlags(lines.Unjudged); missed != c.missed || unjudged != c.unjudged {
				t.Errorf("%d points missed and %d are not judged, want %d and %d", missed, unjudged, c.missed, c.unjudged)
			}
			for _, f := range figures {
				if warned := len(f.Warnings) > 0; warned != c.warned {
					t.Errorf("%q has the warnings %q", f.Title, f.Warnings)
				}
			}
		})
	}
}

func TestSizingReportRepeatsTheSuitesAnswer(t *testing.T) {
	c := sizedComparison(t, namedStores(resultstest.ModelledStore{Capacity: 0.7}, resultstest.ModelledStore{}), "p99<50ms")
	var suite, later, notes bytes.Buffer
	testenv.Must(t, page.OnePager{Comparison: c}.WriteText(&suite))
	testenv.Must(t, compose.Printer{More: "--notes"}.PrintWithTargets(&later, c))
	testenv.Must(t, compose.Printer{}.PrintWithTargets(&notes, c))
	answer, _, _ := strings.Cut(suite.String(), "· `benchctl report")
	if !strings.HasPrefix(later.String(), answer+"· add --notes") {
		t.Errorf("the report is\n%s\nand the suite printed\n%s", &later, &suite)
	}
	sentence, _, _ := strings.Cut(answer, "\n\n")
	if !strings.HasPrefix(notes.String(), sentence) || !strings.Contains(notes.String(), "0.25×") {
		t.Errorf("the full report does not add the steps to the answer:\n%s", &notes)
	}
}

// pooledSlides returns the verdict on two stores, and its slides on the target and the headroom.
func pooledSlides(t *testing.T, alpha, beta sampledStore) (*verdict.Verdict, []chart.Figure) {
	t.Helper()
	beta.name = "beta"
	c := newSampledArchive(t, 1, 2).size(t, []sampledStore{alpha, beta}, "p99<50ms")
	c.Verdict.Experiment = 1
	testenv.Must(t, c.Workloads[0].JudgeSizings(func(int64) (*verdict.Verdict, error) { return c.Verdict, nil }))
	return c.Verdict, drawSlidesOf(t, c.Workloads[0], plot.OfSizing()[:2])
}

func TestAPassAboveACloseStepIsStatedButNotCounted(t *testing.T) {
	v, slides := pooledSlides(t, carrying(2), slowIf(func(r request) bool { return r.multiple == 1 && writesEvery(time.Second)(r) }))
	if beta := v.Sizing.Candidates[1]; beta.Result != sizing.StepTooClose || beta.Headroom != nil {
		t.Errorf("beta is %q with the headroom %s", beta.Result, beta.FormatHeadroom())
	}
	expectFacts(t, []string{slides[0].Title}, "alpha (3 nodes) meets")
	expectFacts(t, slices.Concat(slides[0].Notes, slides[0].SlideFooter), "too close to call", "60 s to 90 s")
	expectFacts(t, v.Findings, "beta is too close to call")
	if !strings.HasSuffix(slides[1].Title, "?") {
		t.Errorf("the headroom slide claims %q", slides[1].Title)
	}
}

func TestAnUnsteadyWarmUpIsAWarningOnlyBesideAMiss(t *testing.T) {
	unsteady := warning.WarmUpNotSteady.New(warning.Detail("after 50 s"))
	_, slides := pooledSlides(t, carrying(2), carrying(1).with(unsteady, 0))
	expectFacts(t, slides[0].Caveats, "warm-up of beta (3 nodes) was")
	expectFacts(t, slides[1].Warnings, "warm-up of beta (3 nodes) was")
	if len(slides[0].Warnings) > 0 {
		t.Errorf("a pass has the warnings %q", slides[0].Warnings)
	}
}

func TestTheHeadroomSlideDrawsAStepThatTheMachineLimited(t *testing.T) {
	_, slides := pooledSlides(t, onMachine(1.5), carrying(1.5))
	lines := slides[1].Panels[0].Marks[0].(chart.Lines)
	if countFlags(lines.Unjudged[:1]) != 1 || countFlags(lines.Flags[1:]) != 1 {
		t.Errorf("the undecided points are %v and the missed ones %v, want one for each store", lines.Unjudged, lines.Flags)
	}
}
