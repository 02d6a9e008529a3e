package results_test

import (
	"context"
	"errors"
	"fmt"
	"html"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/testing/resultstest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// The laws in this file hold for the findings about every metric of the registry.

// contest is an experiment that compares stores.
type contest struct {
	Metric    string
	Secondary bool        // the workload does not list the metric in its `answers`
	Slowdowns [][]float64 // by store and thread count
	Repeats   int
	Noise     float64
	Seed      uint64
	Events    int // the runs of the last store that have rare events, at each thread count

	// These fields must not matter.
	Names      []string
	Label      string
	Shuffle    uint64
	Unselected int
}

var storeNames = []string{"s0", "s1", "s2", "s3"}

// clearContest returns a contest that the first of two stores wins.
func clearContest(name string) contest {
	return contest{Metric: name, Slowdowns: [][]float64{{1}, {2}}, Repeats: 8, Noise: 0.01, Events: 8, Names: storeNames}
}

func drawContest(r *rapid.T, maxStores int) contest {
	// Only some metrics form a matrix, so throughput is drawn more often.
	c := clearContest(rapid.OneOf(rapid.SampledFrom(comparison.MetricNames()), rapid.Just("throughput")).Draw(r, "metric"))
	threads := rapid.IntRange(1, 2).Draw(r, "thread counts")
	c.Slowdowns = rapid.SliceOfN(rapid.SliceOfN(rapid.SampledFrom([]float64{1, 1.1, 2}), threads, threads), 2, maxStores).Draw(r, "slowdowns")
	c.Repeats = rapid.SampledFrom([]int{8, 6, 3, 1}).Draw(r, "repeats")
	c.Noise = rapid.SampledFrom([]float64{0.02, 0.3}).Draw(r, "noise")
	c.Seed, c.Events = rapid.Uint64().Draw(r, "seed"), rapid.IntRange(0, c.Repeats).Draw(r, "events")
	return c
}

// answeringArchive makes the archive's metric the primary metric of its workload.
type answeringArchive struct{ *resultstest.LawArchive }

func (a answeringArchive) Workloads(ctx context.Context) ([]record.Workload, error) {
	all, err := a.LawArchive.Workloads(ctx)
	all[0].Source = strings.TrimSuffix(all[0].Source, "}") + ", answers: {figures: [" + a.Metric.Name + "]}}"
	return all, err
}

func (c contest) compare(t *testing.T) *concluded.Comparison {
	scale := 1000.0 // makes it unlikely that two rounded values are tied
	if metric.Of(c.Metric).Scope == metric.Fault {
		scale *= 20 // a shorter pause is no outage
	}
	a, random := resultstest.NewLawArchive(t, metric.Of(c.Metric), ""), rand.New(rand.NewPCG(c.Seed, 0))
	for repeat := range c.Repeats {
		for store, slowdowns := range c.Slowdowns {
			for i, slowdown := range slowdowns {
				slowdown *= 1 + c.Noise*random.Float64()
				tr := resultstest.Trial{Slowdown: scale * slowdown}
				if a.Metric.Group == metric.Errors {
					tr.Failed = slowdown / 100
				}
				a.Template.WarningDetails = nil
				if store == len(c.Slowdowns)-1 && repeat < c.Events {
					tr.Anomalies = 0.25
					if code := a.Metric.Warning; code != "" {
						a.Template.WarningDetails = []record.Warning{{Code: code, Severity: record.SeverityNote}}
					}
				}
				a.Template.Store, a.Template.Threads = c.Names[store], 1+i
				a.Add(1, len(a.Archived), repeat, c.Label, tr)
			}
		}
	}
	var ids []int64
	for _, run := range a.Archived {
		ids = append(ids, run.ID)
	}
	for i := range c.Unselected {
		a.Add(2, i, i, c.Label, resultstest.Trial{Slowdown: 1, Anomalies: 1, Failed: 0.5})
	}
	scenario{Shuffle: c.Shuffle}.shuffle(a)
	var from comparison.Source = answeringArchive{a}
	if c.Secondary {
		from = a
	}
	compared, err := concluded.OfRead(reader.Runs(t.Context(), from, ids, resultstest.Everything(t), difference.Needs{Latency: true}))
	testenv.Must(t, err)
	compared.Summarize(nil, nil)
	return compared
}

func (c contest) summarize(t *testing.T) *summary.Summary {
	return c.compare(t).Workloads[0].Summary
}

// digest lists the claim of a summary, with the stores' numbers in place of their names.
func (c contest) digest(s *summary.Summary) []string {
	found := s.Findings
	lines := []string{fmt.Sprintf("%d setups, undecided: %t", len(found.BySetup.All), found.Undecided())}
	for _, quote := range found.Opening {
		if anomaly, is := quote.(finding.Anomaly); is {
			return append(lines, fmt.Sprint(anomaly.Cases[0].Worst()))
		}
	}
	rankings := s.Ranking
	if s.Setups != nil {
		rankings = s.Setups
	}
	for _, r := range rankings {
		for _, e := range r.Entries {
			line := fmt.Sprintf("%s: store %d has rank %d", r.Case, slices.Index(c.Names, e.Side), e.Rank)
			if e.Ratio != nil {
				line += fmt.Sprintf(", %.4f, %s", e.Ratio.Value, e.Ratio.Outcome)
			}
			lines = append(lines, line)
		}
	}
	return lines
}

// This also shows that a contest has every metric, so that no law holds vacuously.
func TestLawEveryMetricHasAFinding(t *testing.T) {
	for _, name := range comparison.MetricNames() {
		c := clearContest(name).compare(t)
		w := c.Workloads[0]
		s := w.Summary
		if s.Metric.Name != name || len(s.Ranking) != 1 || s.Ranking[0].Entries[0].Side != "s0" || s.Findings.Undecided() {
			t.Errorf("%s: s0 does not lead: %s", name, s.Headline)
		}
		if err := checkViews(c); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		for _, chart := range titledCharts {
			kind, _ := plot.Find(chart)
			figure, err := kind.Make(w, plot.Options{})
			testenv.Must(t, err)
			if isQuestion(figure.Title) != (len(s.Invalid) > 0) {
				t.Errorf("%s: chart %s has the title %q, but the headline is %q", name, chart, figure.Title, s.Headline)
			}
		}
		kind, _ := plot.Find("answers")
		if figure, err := kind.Make(w, plot.Options{Metric: name}); err != nil || figure.Title == "" || len(figure.Panels) == 0 {
			t.Errorf("%s: its chart has the title %q and %d panels: %v", name, figure.Title, len(figure.Panels), err)
		}
	}
}

func TestLawTheWorstRunIsStated(t *testing.T) {
	for _, m := range metric.All() {
		if m.Aggregation != metric.Worst {
			continue
		}
		worst := m.Unit.Format(resultstest.NewLawArchive(t, m, "").Recorded(resultstest.Trial{Anomalies: 0.25}))
		for _, secondary := range slices.Compact([]bool{false, m.DetailOf == ""}) {
			for events := range 2 {
				c := clearContest(m.Name)
				c.Secondary, c.Events = secondary, events
				if got := c.summarize(t).Headline; got == "" || strings.Contains(got, worst) != (events > 0) {
					t.Errorf("%s is %s in %d runs (secondary: %t): %s", m.Name, worst, events, secondary, got)
				}
			}
		}
		c := clearContest(m.Name)
		c.Events = 1
		kind, _ := plot.Find("answers")
		figure, err := kind.Make(c.compare(t).Workloads[0], plot.Options{Metric: m.Name})
		isDrawn := slices.ContainsFunc(figure.Estimates(), func(e stats.Estimate) bool { return m.Unit.Format(e.Value) == worst })
		if err != nil || !isDrawn && !strings.Contains(figure.Subtitle, worst) {
			t.Errorf("the chart of %s hides the worst run: %q, %v", m.Name, figure.Subtitle, err)
		}
	}
}

func TestLawFindingsIgnoreOrderLabelsAndUnselectedRuns(t *testing.T) {
	lawtest.Check(t, lawInputs, func(r *rapid.T) {
		c := drawContest(r, len(storeNames))
		want := c.summarize(t)
		c.Shuffle, c.Unselected = rapid.Uint64().Draw(r, "shuffle"), rapid.IntRange(0, 3).Draw(r, "unselected")
		c.Label = rapid.SampledFrom([]string{"", "with a, b", "baseline"}).Draw(r, "label")
		if got := c.summarize(t); got.Text() != want.Text() || got.Brief != want.Brief {
			r.Fatalf("got\n%s\n%s\nwant\n%s\n%s", got.Brief, got.Text(), want.Brief, want.Text())
		}
	})
}

func TestLawFindingsIgnoreNames(t *testing.T) {
	lawtest.Check(t, lawInputs, func(r *rapid.T) {
		c := drawContest(r, len(storeNames))
		want := c.digest(c.summarize(t))
		c.Names = rapid.Permutation([]string{"yet to decide", "too", "etcd", "Z"}).Draw(r, "names")
		if got := c.digest(c.summarize(t)); !slices.Equal(got, want) {
			r.Fatalf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	})
}

func TestLawSwappingSidesInvertsTheRatio(t *testing.T) {
	lawtest.Check(t, lawInputs, func(r *rapid.T) {
		c := drawContest(r, 2)
		against := func(baseline string) *difference.Differences {
			all, err := difference.Criteria{}.Split(c.compare(t).Comparison, nil, baseline)
			testenv.Must(t, err)
			return all[0]
		}
		forward, backward := against("s0"), against("s1")
		near := func(a, b float64) bool { return a == b || math.Abs(a/b-1) < 1e-6 }
		for i, cell := range forward.Compared() {
			swapped := backward.Compared()[i]
			got, want := swapped.Ratio().Inverse(), cell.Ratio()
			if a, b := swapped.Absolute, cell.Absolute; b != nil { // fractions are tested in percentage points
				got.Low, got.High, want.Low, want.High = -a.High, -a.Low, b.Low, b.High
			}
			if want.Known() && (!near(got.Value, want.Value) || !near(got.Low, want.Low) || !near(got.High, want.High)) {
				r.Fatalf("%s: the inverse is %+v, want %+v", cell.Table.Name, got, want)
			}
			// Equivalence is not symmetric, because the margin is a fraction of the baseline.
			if (got.Outcome == finding.Differs) != (want.Outcome == finding.Differs) {
				r.Fatalf("%s is %s, but %s after the swap", cell.Table.Name, want.Outcome, got.Outcome)
			}
		}
	})
}

func TestLawEveryViewStatesTheFindings(t *testing.T) {
	lawtest.Check(t, lawInputs/2, func(r *rapid.T) {
		if err := checkViews(drawContest(r, 3).compare(t)); err != nil {
			r.Fatal(err)
		}
	})
}

// checkViews returns an error unless every view has the sentences of the summary, or a title that agrees with it.
func checkViews(c *concluded.Comparison) error {
	w := c.Workloads[0]
	s := w.Summary
	page, err := page.New(page.Review{Comparison: c, Draw: func(*concluded.Workload, string) ([]page.Chart, error) { return nil, nil }})
	if err != nil {
		return err
	}
	var text, web, document strings.Builder
	if err := errors.Join((compose.Printer{}).Print(&text, c), page.WriteHTML(&web), jsondoc.Write(&document, jsondoc.NewResults(c))); err != nil {
		return err
	}
	unescape := strings.NewReplacer(`\u003c`, "<", `\`, "")
	for name, view := range map[string]string{"text": text.String(), "HTML": web.String(), "JSON": document.String()} {
		view = unescape.Replace(html.UnescapeString(view))
		sentences := s.Sentences
		if name == "text" {
			sentences = sentencesOfTheAnswer(s.Findings)
		}
		for _, sentence := range sentences {
			if !strings.Contains(view, sentence) {
				return fmt.Errorf("%s lacks %q:\n%s", name, sentence, view)
			}
		}
	}
	for _, name := range titledCharts {
		kind, _ := plot.Find(name)
		figure, err := kind.Make(w, plot.Options{})
		if err != nil {
			return fmt.Errorf("chart %s: %w", name, err)
		}
		if !isQuestion(figure.Title) && !supports(s, figure.Title) {
			return fmt.Errorf("chart %s has the title %q, but the headline is %q", name, figure.Title, s.Headline)
		}
	}
	return nil
}

// sentencesOfTheAnswer returns the findings that decide between the stores or state an anomaly. The table has the rest.
func sentencesOfTheAnswer(s *finding.Findings) (sentences []string) {
	if s.Metric.Aggregation == metric.Worst {
		return s.Sentences()[:1]
	}
	inTable := []string{finding.TopicConditions, finding.TopicValues, finding.TopicOmitted}
	for _, st := range s.Statements() {
		if st.Topic != finding.Threads.Topic() && (s.Decided() || !slices.Contains(inTable, st.Topic)) {
			sentences = append(sentences, st.Text)
		}
	}
	return sentences
}

var titledCharts = []string{"answers", "verdict"}

func isQuestion(title string) bool { return strings.HasSuffix(title, "?") }

var (
	claimedLeader = regexp.MustCompile(`(s\d) (?:is|has|leads|sustains|resumes) `)
	claimedFactor = regexp.MustCompile(`[\d.]+×`)
)

// supports reports whether a summary is valid, and has cases with the outcome, the leader and the factors of a title.
func supports(s *summary.Summary, title string) bool {
	found := s.Findings
	if len(s.Invalid) > 0 {
		return false
	}
	if title == found.Marked(s.Headline) {
		return true
	}
	if strings.HasPrefix(title, "The lead depends on") {
		return found.StateDependence() != ""
	}
	leader := claimedLeader.FindStringSubmatch(title)
	var leads []finding.Ratio
	for _, r := range s.Results(s.Metric.Name) {
		switch {
		case len(r.Rivals) == 0 || r.Incomparable:
		case leader == nil && r.Outcome() == finding.Equivalent, leader != nil && r.Outcome() == finding.Differs && found.Sides[r.Leader] == leader[1]:
			leads = append(leads, r.Rivals[0].Ratio)
		}
	}
	unknown := func(factor string) bool {
		value, _ := strconv.ParseFloat(strings.TrimSuffix(factor, "×"), 64)
		return !slices.ContainsFunc(leads, func(r finding.Ratio) bool { return math.Abs(r.Value/value-1) < 0.05 })
	}
	return len(leads) > 0 && !slices.ContainsFunc(claimedFactor.FindAllString(title, -1), unknown)
}
