package report

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/warning"
)

func TestTerminalShowsTheMostSevereNotes(t *testing.T) {
	one := []int{1}
	c := comparisontest.Compare(t, changed(measured(6, side{"a", 1, driver.DurableFsync, one}, side{"b", 2, driver.DurableFsync, one}), func(r *comparisontest.Record) {
		r.Warnings = []string{fmt.Sprintf("remark %c %s", 'a'+r.Repeat, strings.Repeat("some words; ", 25))}
		if r.Store == "b" {
			w := warning.BackgroundLoad.New(warning.Phase("set"), warning.Float("used", 1.74), warning.Cores(2), warning.Fraction(0.87))
			r.Warnings, r.WarningDetails = append(r.Warnings, w.Text), []record.Warning{w}
		}
	}))
	all, err := c.Contrasts("")
	if err != nil {
		t.Fatal(err)
	}
	var report, compare, full strings.Builder
	short := Terminal{More: "MORE"}
	for _, err := range []error{short.Print(&report, c), short.PrintDifferences(&compare, all, c), Print(&full, c)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, text := range []string{report.String(), compare.String()} {
		notes := regexp.MustCompile(`(?m)^[!·] .*`).FindAllString(text, -1)
		if len(notes) != mostNotes || !strings.HasPrefix(notes[0], "! ¹ other processes used") || len(notes[1]) > 180 || strings.Contains(notes[1], "…") || !strings.Contains(notes[4], "more notes: add MORE") {
			t.Errorf("notes:\n%s", text)
		}
		if !strings.Contains(text, "machine.\nFor reference only:\n"+c.Workloads[0].Summarize().Sentences[0]+"\n") || !strings.Contains(text, "Invalid result: other processes") {
			t.Errorf("conclusion:\n%s", text)
		}
	}
	if marked := regexp.MustCompile(`(?m)^(\w) .* % ¹`).FindAllStringSubmatch(report.String(), -1); len(marked) != 1 || marked[0][1] != "b" {
		t.Errorf("only b must be marked:\n%s", &report)
	}
	if n := strings.Count(full.String(), "remark "); n != 6 {
		t.Errorf("%d of 6 remarks:\n%s", n, &full)
	}
}

func TestConclusionLeadsWithOutageOrRate(t *testing.T) {
	search, err := os.ReadFile("../../workloads/find-max-rate.yaml")
	if err != nil {
		t.Fatal(err)
	}
	one := []int{1}
	for want, change := range map[string]func(*comparisontest.Record){
		"On 1 node with 10 threads, the outage after killing the leader is 1.00 s for a and 2.00 s for b; throughput recovers in 3.00 s to 6.00 s.\n": func(r *comparisontest.Record) {
			outage := map[string]time.Duration{"a": time.Second, "b": 2 * time.Second}[r.Store]
			recovered := 3 * outage
			r.Faults = []record.Fault{{Phase: "set", Action: "kill", Target: "leader", Recovery: &record.Recovery{Outage: outage, FirstAck: &outage, Recovered: &recovered}}}
		},
		"On 1 node with 10 threads, the highest rate that meets the latency target is 2,000/s for b and 1,000/s for a.\nb sustains 2.00× the rate of a": func(r *comparisontest.Record) {
			r.Phase, r.Definition = "search", string(search)
			r.Params = map[string]string{"unknown": "1"} // leaves the target unnamed
			r.Offered = record.Offered{Rate: map[string]float64{"a": 1000, "b": 2000}[r.Store], Bound: record.BoundKept}
		},
	} {
		var b strings.Builder
		records := changed(measured(6, side{"a", 1, driver.DurableFsync, one}, side{"b", 2, driver.DurableFsync, one}), change)
		if err := Print(&b, comparisontest.Compare(t, records)); err != nil || !strings.HasPrefix(b.String(), want) {
			t.Errorf("%v:\n%s\nwant\n%s", err, &b, want)
		}
	}
}
