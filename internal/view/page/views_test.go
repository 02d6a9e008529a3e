package page

import (
	"encoding/json"
	"fmt"
	"html"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/testing/viewtest"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

const pipelinedWorkload = `{name: w, version: 1, summary: s, source: s, keys: {space: shared, count: 10}, values: {size: 10},
  phases: [{name: fill, warmup: true, mix: {create: 1}, fill: true}, {name: set, mix: {set: 1}, in-flight: 5, for: 9s}]}`

// gatedRuns describes an experiment whose candidate may lose 10 % of the baseline's throughput.
type gatedRuns struct {
	Repeats                       int
	Speed                         float64 // of the candidate
	Load                          float64 // the fraction of the CPUs that other processes used
	Errors                        int64   // in each run of the candidate
	Paired, Pipelined, Confounded bool
}

func (g gatedRuns) judge(t *testing.T) ([]*difference.Differences, *concluded.Comparison) {
	one := []int{1}
	records := viewtest.Measured(g.Repeats, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: one}, viewtest.Side{Store: "b", Factor: g.Speed, Durability: driver.DurableFsync, Nodes: one})
	c := comparisontest.Compare(t, comparisontest.Changed(records, func(r *comparisontest.Record) {
		r.Paired = g.Paired
		if g.Pipelined {
			r.Definition = pipelinedWorkload
		}
		if g.Confounded {
			r.Machine = "CPU " + r.Store
		}
		if r.Store == "b" {
			r.Errors = g.Errors
		}
		if g.Load > 0 {
			w := warning.BackgroundLoad.New(warning.Phase("set"), warning.Float("used", 2*g.Load), warning.Cores(2), warning.Fraction(g.Load))
			r.Warnings, r.WarningDetails = []string{w.Text}, []record.Warning{w}
		}
	}))
	threshold, err := difference.ParseThreshold("throughput<-10%")
	if err != nil {
		t.Fatal(err)
	}
	criteria := difference.Criteria{Thresholds: []comparison.Threshold{threshold}}
	all, err := criteria.Split(c.Comparison, []string{"store"}, "a")
	if err != nil {
		t.Fatal(err)
	}
	c.Verdict = verdict.Judgement{Title: "gate", Comparison: c.Comparison, Differences: all, Gate: gate.Of(criteria, all), Attempts: verdict.CountAttempts(c.Comparison, 0)}.Verdict()
	c.Summarize(all, nil)
	return all, c
}

var (
	htmlTag      = regexp.MustCompile(`<[^>]*>`)
	regressedRow = regexp.MustCompile(`\)[\s†⊘]*regression`)
	severityTag  = regexp.MustCompile(`\[(?:invalid|caution|note): [a-z-]+\]`)
)

// viewsOf returns the text that a reader sees in each view.
func viewsOf(t *testing.T, all []*difference.Differences, c *concluded.Comparison) map[string]string {
	visible := func(page string) string {
		page = strings.NewReplacer(Style, "", Script, "").Replace(page)
		return html.UnescapeString(htmlTag.ReplaceAllString(page, ""))
	}
	page, err := New(Review{Comparison: c, Differences: all, Draw: func(*concluded.Workload, string) ([]Chart, error) { return nil, nil }})
	if err != nil {
		t.Fatal(err)
	}
	return map[string]string{
		"compare as text":     viewtest.Printed(t, func(w io.Writer) error { return compose.Printer{}.PrintDifferences(w, all, c) }),
		"compare as Markdown": visible(rendered(viewtest.Printed(t, func(w io.Writer) error { return compose.Printer{}.MarkdownDifferences(w, all, c) }))),
		"report as text":      viewtest.Printed(t, func(w io.Writer) error { return compose.Printer{}.Print(w, c) }),
		"report as HTML":      visible(viewtest.Printed(t, page.WriteHTML)),
	}
}

// disagreements compares every view with the JSON document.
func (g gatedRuns) disagreements(t *testing.T) (found []string) {
	all, c := g.judge(t)
	var doc struct {
		Verdict     jsondoc.Verdict
		Differences []struct{ Caveats []record.Warning }
		Compared    struct {
			Workloads []struct {
				Pipelining string
				Summary    struct {
					Sentences []string
					Invalid   []record.Warning
				}
			}
		}
	}
	encoded := viewtest.Printed(t, func(w io.Writer) error { return jsondoc.Write(w, jsondoc.NewDifferences(all, c)) })
	if err := json.Unmarshal([]byte(encoded), &doc); err != nil {
		t.Fatal(err)
	}
	v, l := doc.Verdict, doc.Compared.Workloads[0]
	if v.Headline == "" || len(l.Summary.Sentences) == 0 || g.Pipelined != (l.Pipelining != "") {
		return []string{"JSON is incomplete: " + encoded}
	}
	statements := slices.Concat([]string{v.Headline, v.Summary, l.Pipelining, "after fsync on a majority"}, v.Obstacles, v.Failures, v.Notes)
	var severities []string
	for _, w := range doc.Differences[0].Caveats {
		if w.Code == warning.UsageUnknown.Code { // a report compares resource usage only on request
			continue
		}
		statements, severities = append(statements, w.Message), append(severities, fmt.Sprintf("[%s: %s]", w.Severity, w.Code))
		cited := strings.Contains(strings.Join(v.Obstacles, "\n"), "invalid: "+w.Message)
		if cited && (w.Severity != record.SeverityInvalid || len(l.Summary.Invalid) == 0) {
			found = append(found, "only the verdict says that "+w.Code+" invalidates the result")
		}
	}
	set := func(items []string) []string { return slices.Compact(slices.Sorted(slices.Values(items))) }
	unquote := strings.NewReplacer("`", "").Replace
	for name, text := range viewsOf(t, all, c) {
		text = strings.ReplaceAll(unquote(text), "[note: "+warning.UsageUnknown.Code+"]", "")
		if len(v.Regressions) > 0 && !regressedRow.MatchString(text) || len(v.Suspects) > 0 && !strings.Contains(text, "inconclusive, ") {
			found = append(found, name+" lacks the row of a result that got worse")
		}
		for _, s := range statements {
			if !strings.Contains(text, unquote(s)) {
				found = append(found, fmt.Sprintf("%s lacks %q", name, s))
			}
		}
		if got := set(severityTag.FindAllString(text, -1)); !slices.Equal(got, set(severities)) {
			found = append(found, fmt.Sprintf("%s has %v, but JSON has %v", name, got, severities))
		}
		if strings.Contains(text, "Invalid result") != (len(l.Summary.Invalid) > 0) {
			found = append(found, name+" and JSON disagree on whether the summary is invalid")
		}
	}
	return set(found)
}

func TestLawEveryViewSaysTheSame(t *testing.T) {
	lawtest.Check(t, 25, func(rt *rapid.T) {
		g := gatedRuns{
			Repeats:    rapid.SampledFrom([]int{6, 4, 2}).Draw(rt, "repeats"),
			Speed:      rapid.SampledFrom([]float64{1, 0.9, 0.5, 2}).Draw(rt, "speed"),
			Load:       rapid.SampledFrom([]float64{0, 0.9, 0.3}).Draw(rt, "load"),
			Errors:     rapid.SampledFrom([]int64{0, 10, 50_000}).Draw(rt, "errors"),
			Paired:     rapid.Bool().Draw(rt, "paired"),
			Pipelined:  rapid.Bool().Draw(rt, "pipelined"),
			Confounded: rapid.Bool().Draw(rt, "confounded"),
		}
		if found := g.disagreements(t); len(found) > 0 {
			rt.Fatal(strings.Join(found, "\n"))
		}
	})
}

func TestEveryViewMentionsPipelining(t *testing.T) {
	all, c := gatedRuns{Repeats: 4, Speed: 1, Pipelined: true}.judge(t)
	views := viewsOf(t, all, c)
	for name, text := range views {
		if !strings.Contains(text, "5 requests in flight") {
			t.Errorf("%s:\n%s", name, text)
		}
	}
}

func TestSeverityOfSharedLoadFollowsTheVerdict(t *testing.T) {
	for name, tc := range map[string]struct {
		speed    float64
		status   verdict.Status
		severity record.Severity
	}{
		"within the threshold": {1, verdict.Pass, record.SeverityCaution},
		"at the threshold":     {0.9, verdict.NotJudged, record.SeverityInvalid},
		"beyond the threshold": {0.5, verdict.Regression, record.SeverityCaution},
	} {
		t.Run(name, func(t *testing.T) {
			g := gatedRuns{Repeats: 6, Speed: tc.speed, Load: 0.9, Paired: true}
			_, c := g.judge(t)
			listed := slices.ContainsFunc(c.Caveats, func(c comparison.Caveat) bool {
				return c.Code == warning.BackgroundLoad.Code && c.Severity == tc.severity
			})
			if c.Verdict.Status != tc.status || !listed {
				t.Errorf("status %s, caveats %v", c.Verdict.Status, c.Caveats)
			}
			for _, found := range g.disagreements(t) {
				t.Error(found)
			}
		})
	}
}
