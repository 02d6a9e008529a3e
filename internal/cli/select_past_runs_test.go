package cli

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
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// shellAfter returns a shell whose archive has the experiments, numbered from 1.
func shellAfter(t *testing.T, experiments ...pastWork) shell {
	t.Helper()
	testenv.Slow(t)
	testenv.WithoutRace(t)
	s := historyShell(t)
	into, err := archive.Open(t.Context(), filepath.Join(s.dir, "benchctl.db"))
	testenv.Must(t, err)
	for _, p := range experiments {
		p.archiveInto(t, into)
	}
	testenv.Must(t, into.Close())
	return s
}

func twoStores() pastWork {
	return pastWork{speeds: map[string]float64{"etcd": 1, "redis": 2}, nodes: []int{1}, threads: []int{1, 4}, repeats: 4, paired: true, duration: "2s"}
}

// pastReport is the part of a JSON report that says which runs were used.
type pastReport struct {
	Verdict   *jsondoc.Verdict
	Workloads []struct {
		Series  []struct{ Runs int }
		Summary struct {
			Headline, Basis string
			Sentences       []string
			Ranking         []struct{ Entries []struct{ Side string } }
			Changes         []summary.Contradiction
			Experiments     []summary.ExperimentFinding
		}
	}
}

func (s shell) pastReport(t *testing.T, selection string) (r pastReport) {
	t.Helper()
	testenv.Must(t, json.Unmarshal([]byte(s.must(t, "benchctl report --json "+selection)), &r))
	return r
}

func (r pastReport) ranked() (sides []string) {
	for _, e := range r.Workloads[0].Summary.Ranking[0].Entries {
		sides = append(sides, e.Side)
	}
	return sides
}

// expectDrawn plots chart.svg, checks the number of its runs, and returns the terminal's output.
func (s shell) expectDrawn(t *testing.T, arguments string, runs int) string {
	t.Helper()
	said := s.must(t, "benchctl plot "+arguments+" -o chart.svg 2>&1")
	p, err := present.ReadChart(filepath.Join(s.dir, "chart.svg"))
	testenv.Must(t, err)
	if len(p.Runs) != runs || !strings.Contains(s.must(t, "cat chart.svg"), fmt.Sprintf("%d runs", runs)) {
		t.Errorf("plot %s has %d runs, want %d", arguments, len(p.Runs), runs)
	}
	return said
}

func TestStoreMeasuredLater(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change       func(*pastWork)
		unnamed, all int
	}{
		"the same command": {func(*pastWork) {}, 24, 24},
		"unpaired":         {func(p *pastWork) { p.paired = false }, 24, 24},
		"one repeat":       {func(p *pastWork) { p.repeats = 1 }, 16, 18},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			later := twoStores()
			later.speeds = map[string]float64{"nats": 4}
			c.change(&later)
			s := shellAfter(t, twoStores(), later)
			for _, selection := range []string{"store:etcd,redis,nats", "experiment:1,2"} {
				if said := s.expectDrawn(t, "throughput "+selection, c.all); !strings.Contains(said, "drift") {
					t.Errorf("%s: no warning about drift: %s", selection, said)
				}
				if got := s.pastReport(t, selection).ranked(); !slices.Equal(got, []string{"nats", "redis", "etcd"}) {
					t.Errorf("%s ranks %v", selection, got)
				}
			}
			s.expectDrawn(t, "verdict --by store --vs nats", c.all)
			s.expectDrawn(t, "verdict --vs nats", c.all)
			if said := s.expectDrawn(t, "throughput", c.unnamed); strings.Contains(said, "experiment:2") != (c.unnamed < c.all) {
				t.Errorf("with %d of %d runs, the terminal says: %s", c.unnamed, c.all, said)
			}
			s.must(t, "benchctl plot --from chart.svg -o again.svg && cmp chart.svg again.svg")

			// Earlier releases drew every run without being told to.
			s.expectDrawn(t, "throughput experiment:1,2", c.all)
			s.must(t, "sed 's/experiment:1,2//g' chart.svg > old.svg")
			s.expectDrawn(t, "--from old.svg --dark", c.all)

			var sides struct{ Compared pastReport }
			testenv.Must(t, json.Unmarshal([]byte(s.must(t, "benchctl compare store:etcd store:nats --json")), &sides))
			if got := sides.Compared.ranked(); !slices.Equal(got, []string{"store:nats", "store:etcd"}) {
				t.Errorf("two selections rank %v", got)
			}
		})
	}
}

func TestBinaryImprovedInPlace(t *testing.T) {
	t.Parallel()
	improved := twoStores()
	improved.speeds["etcd"] = 3
	s := shellAfter(t, twoStores(), twoStores(), twoStores(), improved)
	var list jsondoc.ExperimentList
	testenv.Must(t, json.Unmarshal([]byte(s.must(t, "benchctl experiments --json")), &list))
	r := s.pastReport(t, "")
	l := r.Workloads[0]
	if l.Summary.Headline != list.Experiments[3].Findings[0].Headline || r.ranked()[0] != "etcd" || l.Series[0].Runs != improved.repeats {
		t.Errorf("the report is not that of the newest experiment: %+v", l)
	}
	if c := l.Summary.Changes; len(c) != 1 || c[0].Before != 3 || c[0].After != 4 || math.Abs(c[0].Ratio-3) > 0.1 {
		t.Errorf("the changes are %+v", c)
	}
	for _, line := range []string{"report", "compare --by store", "compare etcd redis"} {
		expectMentions(t, s.unwrapped(t, line), "experiment 4", "changed over time", "benchctl history")
		expectMentions(t, s.unwrapped(t, line+" --notes"), l.Summary.Basis)
	}
	expectMentions(t, s.unwrapped(t, "plot cdf -o cdf.svg 2>&1"), l.Summary.Basis)
	s.expectDrawn(t, "throughput", 16)
	s.expectDrawn(t, "history", 64)
	s.expectDrawn(t, "verdict --by experiment", 64)
	s.expectExit(t, "benchctl compare --by store --vs etcd --fail-on 'throughput<-10%'", cmdenv.ExitThreshold)
	if both := s.pastReport(t, "experiment:3,4").Workloads[0]; both.Summary.Headline != l.Summary.Headline {
		t.Errorf("two named experiments that differ are pooled: %+v", both)
	}
	expectMentions(t, s.must(t, "benchctl report experiment:3,4"), "etcd's throughput of", "% for Redis")
}

func TestTryOutAfterTheDemo(t *testing.T) {
	t.Parallel()
	demo, trial := twoStores(), twoStores()
	demo.nodes = []int{1, 3}
	demo.settings = []map[string]string{{"fsync": "1ms"}, {"fsync": "3ms"}}
	trial.duration = "100ms"
	trial.require = []string{"p50<1us"}
	s := shellAfter(t, demo, trial)
	r, alone := s.pastReport(t, ""), s.pastReport(t, "experiment:2")
	summary := r.Workloads[0].Summary
	if want := s.pastReport(t, "experiment:1").Workloads[0].Summary.Sentences; !slices.Equal(summary.Sentences, want) {
		t.Errorf("the findings are %q, want %q", summary.Sentences, want)
	}
	if r.Verdict == nil || r.Verdict.Experiment != 2 || alone.Verdict == nil || alone.Verdict.Status == verdict.Pass {
		t.Fatalf("the archive has the verdict %v, and the try-out %v", r.Verdict, alone.Verdict)
	}
	if own := summary.Experiments; len(own) != 1 || own[0].Experiment != 2 || own[0].Verdict == nil || own[0].Verdict.Status != alone.Verdict.Status {
		t.Errorf("the other findings are %+v", own)
	}
	expectMentions(t, s.unwrapped(t, "report"), "experiment 2 missed a target")
	for _, line := range []string{"benchctl report --notes", "benchctl report -o review && cat review/index.html", "cat review/report.md"} {
		before, after, _ := strings.Cut(strings.Join(strings.Fields(s.must(t, line)), " "), "Experiment 2")
		if missed, _, _ := strings.Cut(alone.Verdict.Headline, ":"); strings.Contains(before, missed) || !strings.Contains(after, missed) {
			t.Errorf("%s does not keep %q with the try-out's finding", line, missed)
		}
	}
	s.expectDrawn(t, "hardware", 64)
	s.expectDrawn(t, "hardware experiment:1,2", 64)
}

func TestLawNamedValuesOfEveryDimensionAreDrawn(t *testing.T) {
	t.Parallel()
	for _, d := range dimension.All {
		t.Run(d.Key, func(t *testing.T) {
			t.Parallel()
			values := []string{d.Examples[0][0], d.Examples[1][0]}
			larger, smaller := twoStores(), twoStores()
			larger.settings = []map[string]string{{d.Key: values[0]}}
			smaller.settings = []map[string]string{{d.Key: values[1]}}
			smaller.threads = []int{1}
			smaller.speeds["etcd"] = 9
			s := shellAfter(t, larger, smaller)
			s.expectDrawn(t, fmt.Sprintf("throughput '%s:%q,%q'", d.Key, values[0], values[1]), 24)
			s.expectDrawn(t, "verdict --by "+d.Key, 16) // only one thread count has both values
			page := fetchPage(t, served(t, filepath.Join(s.dir, "benchctl.db"))+"runs")
			for _, value := range values {
				if !strings.Contains(page, d.Key+"="+value) {
					t.Errorf("the web UI's run list lacks %s", value)
				}
			}
			r := s.pastReport(t, "")
			if summary := r.Workloads[0].Summary; r.ranked()[0] != "redis" || len(summary.Changes) != 0 || len(summary.Experiments) != 1 {
				t.Errorf("the smaller experiment does not stand apart: %+v", summary)
			}
		})
	}
}

func TestListsOfExperimentsHideNothing(t *testing.T) {
	t.Parallel()
	disturbed := twoStores()
	disturbed.warnings = []record.Warning{{Code: "clock-jumped", Severity: record.SeverityInvalid, Text: "the clock jumped"}}
	s := shellAfter(t, disturbed)
	s.importNights(t, "", nil, func(int) []string { return nil })
	var list jsondoc.ExperimentList
	testenv.Must(t, json.Unmarshal([]byte(s.must(t, "benchctl experiments --json")), &list))
	invalid := list.Experiments[0].Findings[0].Invalid
	if invalid == "" {
		t.Errorf("experiment 1 is not marked: %+v", list.Experiments[0])
	}
	change := s.onlyChange(t, "experiment:2").Sentence
	if got := list.Experiments[1].Findings; len(got) != 1 || got[0].Headline != change {
		t.Errorf("the import has the findings %+v, want %q", got, change)
	}
	expectMentions(t, change, "rose by 60 %", "13 Nov 2026")
	address := served(t, filepath.Join(s.dir, "benchctl.db"))
	for _, text := range []string{s.must(t, "benchctl experiments"), fetchPage(t, address), fetchPage(t, address+"experiments")} {
		text = strings.Join(strings.Fields(html.UnescapeString(text)), " ")
		if !strings.Contains(text, invalid) || !strings.Contains(text, change) {
			t.Errorf("a list lacks %q or %q:\n%.3000s", invalid, change, text)
		}
	}
}
