package answers_test

import (
	"encoding/json"
	"fmt"
	"html"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

func twoStores() clitest.PastWork {
	return clitest.PastWork{Speeds: map[string]float64{"etcd": 1, "redis": 2}, Nodes: []int{1}, Threads: []int{1, 4}, Repeats: 4, Paired: true, Duration: "2s"}
}

func TestStoreMeasuredLater(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change       func(*clitest.PastWork)
		unnamed, all int
	}{
		"the same command": {func(*clitest.PastWork) {}, 24, 24},
		"unpaired":         {func(p *clitest.PastWork) { p.Paired = false }, 24, 24},
		"one repeat":       {func(p *clitest.PastWork) { p.Repeats = 1 }, 16, 18},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			later := twoStores()
			later.Speeds = map[string]float64{"nats": 4}
			c.change(&later)
			s := clitest.ShellAfter(t, twoStores(), later)
			for _, selection := range []string{"store:etcd,redis,nats", "experiment:1,2"} {
				if said := expectDrawn(t, s, "throughput "+selection, c.all); !strings.Contains(said, "drift") {
					t.Errorf("%s: no warning about drift: %s", selection, said)
				}
				if got := readPastReport(t, s, selection).ranked(); !slices.Equal(got, []string{"nats", "redis", "etcd"}) {
					t.Errorf("%s ranks %v", selection, got)
				}
			}
			expectDrawn(t, s, "verdict --by store --vs nats", c.all)
			expectDrawn(t, s, "verdict --vs nats", c.all)
			if said := expectDrawn(t, s, "throughput", c.unnamed); strings.Contains(said, "experiment:2") != (c.unnamed < c.all) {
				t.Errorf("with %d of %d runs, the terminal says: %s", c.unnamed, c.all, said)
			}
			s.Must(t, "benchctl plot --from chart.svg -o again.svg && cmp chart.svg again.svg")

			// Earlier releases drew every run without being told to.
			expectDrawn(t, s, "throughput experiment:1,2", c.all)
			s.Must(t, "sed 's/experiment:1,2//g' chart.svg > old.svg")
			expectDrawn(t, s, "--from old.svg --dark", c.all)

			var sides struct{ Compared pastReport }
			testenv.Must(t, json.Unmarshal([]byte(s.Must(t, "benchctl compare store:etcd store:nats --json")), &sides))
			if got := sides.Compared.ranked(); !slices.Equal(got, []string{"store:nats", "store:etcd"}) {
				t.Errorf("two selections rank %v", got)
			}
		})
	}
}

func TestBinaryImprovedInPlace(t *testing.T) {
	t.Parallel()
	improved := twoStores()
	improved.Speeds["etcd"] = 3
	s := clitest.ShellAfter(t, twoStores(), twoStores(), twoStores(), improved)
	var list jsondoc.ExperimentList
	testenv.Must(t, json.Unmarshal([]byte(s.Must(t, "benchctl experiments --json")), &list))
	r := readPastReport(t, s, "")
	l := r.Workloads[0]
	if l.Summary.Headline != list.Experiments[3].Findings[0].Headline || r.ranked()[0] != "etcd" || l.Series[0].Runs != improved.Repeats {
		t.Errorf("the report is not that of the newest experiment: %+v", l)
	}
	if c := l.Summary.Changes; len(c) != 1 || c[0].Before != 3 || c[0].After != 4 || math.Abs(c[0].Ratio-3) > 0.1 {
		t.Errorf("the changes are %+v", c)
	}
	for _, line := range []string{"report", "compare --by store", "compare etcd redis"} {
		clitest.ExpectMentions(t, unwrappedOutput(t, s, line), "experiment 4", "changed over time", "benchctl history")
		clitest.ExpectMentions(t, unwrappedOutput(t, s, line+" --notes"), l.Summary.Basis)
	}
	clitest.ExpectMentions(t, unwrappedOutput(t, s, "plot cdf -o cdf.svg 2>&1"), l.Summary.Basis)
	expectDrawn(t, s, "throughput", 16)
	expectDrawn(t, s, "history", 64)
	expectDrawn(t, s, "verdict --by experiment", 64)
	s.ExpectExit(t, "benchctl compare --by store --vs etcd --fail-on 'throughput<-10%'", cmdenv.ExitThreshold)
	if both := readPastReport(t, s, "experiment:3,4").Workloads[0]; both.Summary.Headline != l.Summary.Headline {
		t.Errorf("two named experiments that differ are pooled: %+v", both)
	}
	clitest.ExpectMentions(t, s.Must(t, "benchctl report experiment:3,4"), "etcd's throughput of", "% for Redis")
}

func TestTryOutAfterTheDemo(t *testing.T) {
	t.Parallel()
	demo, trial := twoStores(), twoStores()
	demo.Nodes = []int{1, 3}
	demo.Settings = []map[string]string{{"fsync": "1ms"}, {"fsync": "3ms"}}
	trial.Duration = "100ms"
	trial.Require = []string{"p50<1us"}
	s := clitest.ShellAfter(t, demo, trial)
	r, alone := readPastReport(t, s, ""), readPastReport(t, s, "experiment:2")
	summary := r.Workloads[0].Summary
	if want := readPastReport(t, s, "experiment:1").Workloads[0].Summary.Sentences; !slices.Equal(summary.Sentences, want) {
		t.Errorf("the findings are %q, want %q", summary.Sentences, want)
	}
	if r.Verdict == nil || r.Verdict.Experiment != 2 || alone.Verdict == nil || alone.Verdict.Status == verdict.Pass {
		t.Fatalf("the archive has the verdict %v, and the try-out %v", r.Verdict, alone.Verdict)
	}
	if own := summary.Experiments; len(own) != 1 || own[0].Experiment != 2 || own[0].Verdict == nil || own[0].Verdict.Status != alone.Verdict.Status {
		t.Errorf("the other findings are %+v", own)
	}
	clitest.ExpectMentions(t, unwrappedOutput(t, s, "report"), "experiment 2 missed a target")
	for _, line := range []string{"benchctl report --notes", "benchctl report -o review && cat review/index.html", "cat review/report.md"} {
		before, after, _ := strings.Cut(strings.Join(strings.Fields(s.Must(t, line)), " "), "Experiment 2")
		if missed, _, _ := strings.Cut(alone.Verdict.Headline, ":"); strings.Contains(before, missed) || !strings.Contains(after, missed) {
			t.Errorf("%s does not keep %q with the try-out's finding", line, missed)
		}
	}
	expectDrawn(t, s, "hardware", 64)
	expectDrawn(t, s, "hardware experiment:1,2", 64)
}

func TestLawNamedValuesOfEveryDimensionAreDrawn(t *testing.T) {
	t.Parallel()
	for _, d := range dimension.All {
		t.Run(d.Key, func(t *testing.T) {
			t.Parallel()
			values := []string{d.Examples[0][0], d.Examples[1][0]}
			larger, smaller := twoStores(), twoStores()
			larger.Settings = []map[string]string{{d.Key: values[0]}}
			smaller.Settings = []map[string]string{{d.Key: values[1]}}
			smaller.Threads = []int{1}
			smaller.Speeds["etcd"] = 9
			s := clitest.ShellAfter(t, larger, smaller)
			expectDrawn(t, s, fmt.Sprintf("throughput '%s:%q,%q'", d.Key, values[0], values[1]), 24)
			expectDrawn(t, s, "verdict --by "+d.Key, 16) // only one thread count has both values
			page := clitest.FetchPage(t, clitest.Served(t, filepath.Join(s.Dir, "benchctl.db"))+"runs")
			for _, value := range values {
				if !strings.Contains(page, d.Key+"="+value) {
					t.Errorf("the web UI's run list lacks %s", value)
				}
			}
			r := readPastReport(t, s, "")
			if summary := r.Workloads[0].Summary; r.ranked()[0] != "redis" || len(summary.Changes) != 0 || len(summary.Experiments) != 1 {
				t.Errorf("the smaller experiment does not stand apart: %+v", summary)
			}
		})
	}
}

func TestListsOfExperimentsHideNothing(t *testing.T) {
	t.Parallel()
	disturbed := twoStores()
	disturbed.Warnings = []record.Warning{{Code: "clock-jumped", Severity: record.SeverityInvalid, Text: "the clock jumped"}}
	s := clitest.ShellAfter(t, disturbed)
	importNights(t, s, "", nil, func(int) []string { return nil })
	var list jsondoc.ExperimentList
	testenv.Must(t, json.Unmarshal([]byte(s.Must(t, "benchctl experiments --json")), &list))
	invalid := list.Experiments[0].Findings[0].Invalid
	if invalid == "" {
		t.Errorf("experiment 1 is not marked: %+v", list.Experiments[0])
	}
	change := onlyChange(t, s, "experiment:2").Sentence
	if got := list.Experiments[1].Findings; len(got) != 1 || got[0].Headline != change {
		t.Errorf("the import has the findings %+v, want %q", got, change)
	}
	clitest.ExpectMentions(t, change, "rose by 60 %", "13 Nov 2026")
	address := clitest.Served(t, filepath.Join(s.Dir, "benchctl.db"))
	for _, text := range []string{s.Must(t, "benchctl experiments"), clitest.FetchPage(t, address), clitest.FetchPage(t, address+"experiments")} {
		text = strings.Join(strings.Fields(html.UnescapeString(text)), " ")
		if !strings.Contains(text, invalid) || !strings.Contains(text, change) {
			t.Errorf("a list lacks %q or %q:\n%.3000s", invalid, change, text)
		}
	}
}
