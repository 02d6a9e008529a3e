package compose

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/testing/viewtest"
)

func TestTerminalShowsTheMostSevereNotes(t *testing.T) {
	one := []int{1}
	c := comparisontest.Compare(t, comparisontest.Changed(viewtest.Measured(6, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: one}, viewtest.Side{Store: "b", Factor: 2, Durability: driver.DurableFsync, Nodes: one}), func(r *comparisontest.Record) {
		r.Warnings = []string{fmt.Sprintf("remark %c %s", 'a'+r.Repeat, strings.Repeat("some words; ", 25))}
		if r.Store == "b" {
			w := warning.BackgroundLoad.New(warning.Phase("set"), warning.Float("used", 1.74), warning.Cores(2), warning.Fraction(0.87))
			r.Warnings, r.WarningDetails = append(r.Warnings, w.Text), []record.Warning{w}
		}
	}))
	all, err := difference.Criteria{}.Split(c.Comparison, nil, "")
	if err != nil {
		t.Fatal(err)
	}
	var report, compare, full strings.Builder
	short := Printer{More: "MORE"}
	for _, err := range []error{short.Print(&report, c), short.PrintDifferences(&compare, all, c), (Printer{}).Print(&full, c)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, text := range []string{report.String(), compare.String()} {
		for _, want := range []string{
			`(?s)^Invalid result.*other processes used.*as fast as a`,
			` 1,982 ⊘ `,
			` 1,006  `,
			`\n\n! remark [^…\n]+\n· 5 more warnings: add MORE`,
		} {
			if !regexp.MustCompile(want).MatchString(text) {
				t.Errorf("no match for %s in:\n%s", want, text)
			}
		}
	}
	if n := strings.Count(full.String(), "remark "); n != 6 {
		t.Errorf("%d of 6 remarks:\n%s", n, &full)
	}
}

func TestConclusionLeadsWithOutageOrRate(t *testing.T) {
	search, err := os.ReadFile(testenv.Path("workloads/find-max-rate.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	one := []int{1}
	for want, change := range map[string]func(*comparisontest.Record){
		"The outage after killing the leader is 1.00 s for a and 2.00 s for b.\nThe recovery time is 3.00 s for a and 6.00 s for b.\n": func(r *comparisontest.Record) {
			outage := map[string]time.Duration{"a": time.Second, "b": 2 * time.Second}[r.Store]
			recovered := 3 * outage
			r.Faults = []record.Fault{{Phase: "set", Action: "kill", Target: "leader", Recovery: &record.Recovery{Outage: outage, FirstAck: &outage, Recovered: &recovered}}}
		},
		"The highest rate that meets the latency target is 2,000/s for b and 1,000/s for a.\nb sustains 2.00× the rate of a": func(r *comparisontest.Record) {
			r.Phase, r.Definition = "search", string(search)
			r.Params = map[string]string{"unknown": "1"} // leaves the target unnamed
			r.Offered = record.Offered{Rate: map[string]float64{"a": 1000, "b": 2000}[r.Store], Bound: record.BoundKept}
		},
	} {
		var b strings.Builder
		records := comparisontest.Changed(viewtest.Measured(6, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: one}, viewtest.Side{Store: "b", Factor: 2, Durability: driver.DurableFsync, Nodes: one}), change)
		if err := (Printer{}).Print(&b, comparisontest.Compare(t, records)); err != nil || !strings.HasPrefix(b.String(), want) {
			t.Errorf("%v:\n%s\nwant\n%s", err, &b, want)
		}
	}
}

func TestAMixedLoadHasATotalThroughputAndALatencyForEachOperation(t *testing.T) {
	var records []comparisontest.Record
	for run := range 16 {
		r := comparisontest.Record{Run: int64(run + 1), Experiment: 1, Repeat: run / 4, Store: "ab"[run%2:][:1], Nodes: 1 + run&2, Threads: 4, Phase: "mix", Ops: 10_000}
		for i, op := range []string{"get", "set"} {
			r.Op = op
			r.Throughput = []float64{900, 100}[i] * float64(1+run%2)
			r.P99 = time.Duration(1+i) * time.Millisecond
			records = append(records, r)
		}
	}
	for want, records := range map[string][]comparisontest.Record{
		`(?s)all +1 +1,000 +2,000 +b 2.00×.*set +1 +100 +2.00 ms .*get +1 +900 +1.00 ms`: records,
		`all +1,000 +250\nset +100 .*2.00 ms.*\nget +900 .*1.00 ms`:                      records[:2],
	} {
		_, screen := printScreen(t, records, 80)
		if !regexp.MustCompile(want).MatchString(screen) {
			t.Errorf("no match for %s in:\n%s", want, screen)
		}
	}
}

func TestTerminalPrintsTheBasisOnce(t *testing.T) {
	const basis = "The findings rest on experiment 7."
	c := comparisontest.Compare(t, viewtest.Measured(6, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: []int{1}}, viewtest.Side{Store: "b", Factor: 2, Durability: driver.DurableFsync, Nodes: []int{1}}))
	c.Summarize(nil, nil)
	c.Workloads[0].Summary.Basis = basis
	var out strings.Builder
	if err := (Printer{}).Print(&out, c); err != nil || strings.Count(out.String(), basis) != 1 {
		t.Errorf("%v:\n%s", err, &out)
	}
}

func TestPrintsExclusionsIfNothingIsCompared(t *testing.T) {
	var b bytes.Buffer
	err := Printer{}.Print(&b, comparisontest.Compare(t, []comparisontest.Record{{Run: 1, Store: "a", LostNodes: 1, Warnings: []string{"node-2 ended by itself"}, Op: "set", Ops: 1}}))
	want := "! skipped 1 run that lost a node: see `benchctl report lost:1..` [caution: runs-lost-nodes]\n! node-2 ended by itself [caution: unclassified]\n"
	if err != nil || b.String() != want {
		t.Errorf("%v:\n%s", err, b.String())
	}
}

func TestPrintsSkippedWorkloadWithOtherTables(t *testing.T) {
	made := comparisontest.Record{Run: 1, Store: "a", Op: "set", Ops: 1, Throughput: 1}
	other, lost := made, made
	other.Run, other.Store, lost.Run, lost.Workload, lost.LostNodes = 2, "b", 3, "x", 1
	c := comparisontest.Compare(t, []comparisontest.Record{made, other, lost})
	all, err := difference.By(c.Comparison, []string{"store"}, "")
	if err != nil {
		t.Fatal(err)
	}
	for name, print := range map[string]func(io.Writer) error{
		"report":   func(w io.Writer) error { return Printer{}.Print(w, c) },
		"compare":  func(w io.Writer) error { return Printer{}.PrintDifferences(w, all, c) },
		"markdown": func(w io.Writer) error { return Printer{}.MarkdownDifferences(w, all, c) },
	} {
		var b strings.Builder
		if err := print(&b); err != nil || !strings.Contains(b.String(), " x@1 is not compared: skipped 1 run that lost a node") {
			t.Errorf("%s, %v:\n%s", name, err, b.String())
		}
	}
}
