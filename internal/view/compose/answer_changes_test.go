package compose

import (
	"io"
	"math"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/testing/viewtest"
	"github.com/benchctl/benchctl/internal/view/answer"
)

// laterBuild describes a build by its factors, relative to an earlier one.
type laterBuild struct{ throughput, p50, p99 float64 }

func (b laterBuild) compare(t *testing.T, threshold string) ([]*difference.Differences, *concluded.Comparison) {
	var records []comparisontest.Record
	for i, of := range []laterBuild{{1, 1, 1}, b} {
		for repeat := range 8 {
			noise := 1 + 0.03*float64(repeat)
			records = append(records, comparisontest.Record{
				Run: int64(len(records) + 1), Experiment: int64(i + 1), Repeat: repeat, Store: "a", Nodes: 1, Threads: 4, Phase: "set", Op: "set", Ops: 10_000,
				Labels: map[string]string{"build": []string{"old", "young"}[i]}, Throughput: 1000 * of.throughput * noise,
				P50: time.Duration(1e6 * of.p50 * noise), P99: time.Duration(9e6 * of.p99 * noise),
			})
		}
	}
	c := comparisontest.Compare(t, records)
	var criteria difference.Criteria
	if threshold != "" {
		parsed, err := difference.ParseThreshold(threshold)
		if err != nil {
			t.Fatal(err)
		}
		criteria.Thresholds = []comparison.Threshold{parsed}
	}
	all, err := criteria.Split(c.Comparison, []string{"label.build"}, "old")
	if err != nil {
		t.Fatal(err)
	}
	if threshold != "" {
		c.Verdict = verdict.Judgement{Title: "gate", Comparison: c.Comparison, Differences: all, Gate: gate.Of(criteria, all)}.Verdict()
	}
	c.Summarize(all, nil)
	return all, c
}

func TestTableOfChanges(t *testing.T) {
	for name, c := range map[string]struct {
		build             laterBuild
		threshold, metric string
		want              []string
		unwanted          string
	}{
		"worse": {build: laterBuild{0.5, 2, 2}, unwanted: `p50`,
			want: []string{`^a with build old is 2.0× as fast`, `old\W+young`, `set/s\W+1,105\W+55\d\W+−50 % \(−\d+ to −\d+\)\W+worse`, `set p99.*\+100 % \(\+\d+ to \+\d+\)\W+worse`}},
		"better":               {build: laterBuild{2, 0.5, 0.5}, unwanted: `p50|worse`, want: []string{`set/s.*\+100 %.*better`, `set p99.*−50 %.*better`}},
		"noise":                {build: laterBuild{1.02, 1, 1}, unwanted: `p50|better`, want: []string{`set/s.*\+2\.0 %.*inconclusive`}},
		"named":                {build: laterBuild{0.5, 2, 2}, metric: "p50", unwanted: `Also`, want: []string{`set p50.*worse`}},
		"alone":                {build: laterBuild{1, 2, 1}, unwanted: `Also`, want: []string{`set p50.*worse`}},
		"against the main row": {build: laterBuild{2, 2, 1}, unwanted: `Also`, want: []string{`set p50.*worse`}},
		"regression": {build: laterBuild{0.5, 2, 2}, threshold: "throughput<-10%", unwanted: `(?s)-50|−50.*−50`,
			want: []string{`set/s.*−50 %.*regression\W+-10%`, `set p99.*worse`, `Also worse, without a threshold: p50`}},
		"pass":         {build: laterBuild{1, 1, 1}, threshold: "p50>+50%", unwanted: `regression \W`, want: []string{`set p50.*pass\W+50%`}},
		"inconclusive": {build: laterBuild{0.8, 1, 1}, threshold: "throughput<-20%", unwanted: `changed by`, want: []string{`set/s.*inconclusive, but worse`}},
	} {
		t.Run(name, func(t *testing.T) {
			all, compared := c.build.compare(t, c.threshold)
			short := Printer{More: "--notes", Metrics: c.metric}
			for _, write := range []func(io.Writer, []*difference.Differences, *concluded.Comparison) error{short.PrintDifferences, short.MarkdownDifferences} {
				text := viewtest.Printed(t, func(w io.Writer) error { return write(w, all, compared) })
				for _, want := range c.want {
					if !regexp.MustCompile(want).MatchString(text) {
						t.Errorf("no match for %s in:\n%s", want, text)
					}
				}
				if regexp.MustCompile(c.unwanted).MatchString(text) {
					t.Errorf("a match for %s in:\n%s", c.unwanted, text)
				}
			}
		})
	}
}

func TestABaselineWithoutASharedSetupIsNamed(t *testing.T) {
	for _, threads := range []int{2, 4} {
		var records []comparisontest.Record
		for i, build := range []string{"old", "middle", "young"} {
			records = append(records, comparisontest.Record{
				Run: int64(i + 1), Experiment: int64(i + 1), Store: "a", Nodes: 1, Threads: 4, Phase: "set", Op: "set", Ops: 10_000,
				Labels: map[string]string{"build": build}, Throughput: 1000,
			})
		}
		sweep := records[0]
		sweep.Run = 4
		sweep.Threads = 8
		records = append(records, sweep)
		records[0].Threads = threads
		c := comparisontest.Compare(t, records)
		all, err := difference.Criteria{}.Split(c.Comparison, []string{"label.build"}, "old")
		if err != nil {
			t.Fatal(err)
		}
		c.Summarize(all, nil)
		text := viewtest.Printed(t, func(w io.Writer) error { return Printer{}.PrintDifferences(w, all, c) })
		if strings.Contains(text, "in common with the baseline, old,") != (threads != 4) {
			t.Errorf("the baseline has %d and 8 threads, and the others 4:\n%s", threads, text)
		}
	}
}

func TestASweepOfAnOptionHasTheTableOfChanges(t *testing.T) {
	var records []comparisontest.Record
	for repeat := range 6 {
		for i, batch := range []string{"1", "10", "100"} {
			records = append(records, comparisontest.Record{
				Run: int64(len(records) + 1), Experiment: 1, Repeat: repeat, Store: "a", Nodes: 1, Threads: 4, Phase: "set", Op: "set", Ops: 10_000,
				Options: map[string]string{"batch": batch}, Throughput: float64((i + 1) * (1000 + repeat)), P99: time.Duration((i + 1) * (1e6 + repeat)),
			})
		}
	}
	_, screen := printScreen(t, records, 80)
	want := regexp.MustCompile(`(?s)batch +value +change\nset/s +1 .*\n +10 +2,005 +\+100 % [^\n]*better\n.*set p99 .* 100 +3.00 ms +\+200 % [^\n]*worse\n`)
	verdict := regexp.MustCompile(`(?s)^a with batch 100 is 1.50× as fast .*But\s+p99\s+latency.* worse`)
	if !want.MatchString(screen) || !verdict.MatchString(screen) {
		t.Errorf("no match for %s in:\n%s", want, screen)
	}
}

func TestSignedChange(t *testing.T) {
	for want, d := range map[string]stats.Difference{
		"−54 % (−61 to −47)":      {Effect: -0.536, Low: -0.605001, High: -0.472},
		"+1.2 % (−4.0 to +10)":    {Effect: 0.012, Low: -0.04, High: 0.0999},
		"+1,670 %":                {Effect: 16.7, Low: math.Inf(-1), High: math.Inf(1)},
		"+20 % (not enough data)": {Effect: 0.2, Low: -0.9, High: 9},
		"":                        {Effect: math.NaN()},
	} {
		effect, interval := finding.SignedChange(&d, nil)
		if got := strings.TrimSpace(effect + " " + interval); got != want {
			t.Errorf("%+v: %s, want %s", d, got, want)
		}
	}
}

func TestAnInconclusiveChangeSaysWhyItsIntervalExcludesZero(t *testing.T) {
	for _, key := range []string{"store", "label.build"} {
		for want, speed := range map[string]float64{"inconclusive (many tests)": 1.35, "inconclusive": 1} {
			records := viewtest.Measured(6, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: []int{1}}, viewtest.Side{Store: "b", Factor: speed, Durability: driver.DurableFsync, Nodes: []int{1}})
			c := comparisontest.Compare(t, comparisontest.Changed(records, func(r *comparisontest.Record) {
				r.P50 = time.Duration(1e9 / r.Throughput)
				if key != "store" {
					r.Labels = map[string]string{"build": r.Store}
					r.Store = "a"
				}
			}))
			all, err := difference.By(c.Comparison, []string{key}, "a")
			testenv.Must(t, err)
			c.Summarize(all, nil)
			for _, cell := range all[0].Compared() {
				if cell.Table.Name == "p50" { // as if the correction for many tests had withheld the verdict
					cell.Outcome = finding.Inconclusive
					cell.Verdict = difference.Same
				}
			}
			a := Printer{More: "--notes", Metrics: "p50"}.NewBuilder(c, all).build()
			got := moreslices.Filter(rowsOfAnswer(a), func(r answer.ValueRow) bool { return r.Metric.Name == "p50" })[0].Cells[1].Change
			if got.Verdict != want || strings.Contains(a.Sections[0].Footer, "number of tests") != (speed > 1) {
				t.Errorf("by %s: %+v with the footer %q, want %s", key, got, a.Sections[0].Footer, want)
			}
		}
	}
}

func TestAChangeFromAnInvalidValueIsInvalidUnlessItsRunsWerePaired(t *testing.T) {
	load := warning.BackgroundLoad.New(warning.Fraction(0.9))
	for name, test := range map[string]struct{ loaded, paired, apart, want bool }{
		"valid":              {},
		"unpaired":           {loaded: true, want: true},
		"paired":             {loaded: true, paired: true},
		"paired with others": {loaded: true, paired: true, apart: true, want: true},
	} {
		records := comparisontest.PairedRounds(1, []comparisontest.Record{{Store: "a", Nodes: 1, Threads: 1}, {Store: "b", Nodes: 1, Threads: 1}})
		c := comparisontest.Compare(t, comparisontest.Changed(records, func(r *comparisontest.Record) {
			r.Paired = test.paired
			if r.Store == "a" && test.loaded {
				r.Warnings, r.WarningDetails = []string{load.Text}, []record.Warning{load}
			}
			if r.Store == "b" && test.apart {
				r.Experiment = 2
			}
		}))
		all, err := difference.By(c.Comparison, []string{"store"}, "a")
		testenv.Must(t, err)
		c.Summarize(all, nil)
		got := rowsOfAnswer(Printer{}.NewBuilder(c, all).build())[0].Cells[1].Change
		if got.Effect == "" || (got.Mark != "") != test.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
