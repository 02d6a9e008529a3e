package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/execute/scrape"
	"github.com/benchctl/benchctl/internal/model/record"
)

// counterValues is a node that answers with these values in turn, and fails for a negative one.
type counterValues []int

func (v *counterValues) Fetch(context.Context, int64) ([]byte, error) {
	next := (*v)[0]
	if *v = (*v)[1:]; next < 0 {
		return nil, errors.New("refused")
	}
	return fmt.Appendf(nil, "calls %d\nother 1\n", next), nil
}

func (*counterValues) Close() {}

// The archive recognizes a failed scrape by the collector's own words.
func TestServerReadingsReportLosses(t *testing.T) {
	a := open(t)
	curated := []driver.ServerMetric{
		{Name: "calls", Kind: "counter", Topic: "disk", Label: "calls", From: []string{"calls"}},
		{Name: "other", Kind: "gauge", Topic: "disk", Label: "other", From: []string{"other"}},
	}
	for name, test := range map[string]struct {
		node            counterValues // at the boundaries of two phases
		lost, restarted bool
	}{
		"healthy":           {counterValues{1, 2, 3, 4}, false, false},
		"down at the start": {counterValues{1, 2, -1}, true, false},
		"down at the end":   {counterValues{1, 2, 3, -1}, true, false},
		"restart":           {counterValues{1, 2, 3, 1}, true, true},
	} {
		w, err := begin(t.Context(), a, 1, testPhases)
		if err != nil {
			t.Fatal(err)
		}
		c, err := scrape.New(t.Context(), curated, []scrape.Source{{Node: "n", Format: driver.MetricsPrometheus, Fetcher: &test.node}}, func() time.Duration { return 0 }, w)
		if err != nil {
			t.Fatal(err)
		}
		for _, phase := range testPhases[1:] {
			c.BeginPhase()
			c.EndPhase(phase.Name, false)
		}
		c.Close(func(node string, err error) {
			w.Event(record.Event{Kind: "no-server-metrics", Node: node, Detail: err.Error()})
		})
		if _, err := writeLoad(w, 1, len(testPhases), 1, 1); err != nil {
			t.Fatal(err)
		}
		if err := w.Finish(t.Context(), record.Complete, ""); err != nil {
			t.Fatal(err)
		}
		var want []record.ServerLoss
		if test.lost {
			want = append(want, record.ServerLoss{RunID: w.ID(), Phase: "mixed", Restarted: test.restarted})
		}
		found, err := a.ServerReadings(t.Context(), []string{"calls"}, w.ID())
		if err != nil || !slices.Equal(found.Losses, want) || len(found.Metrics) != 1 || len(found.Phases) == 0 ||
			slices.ContainsFunc(found.Phases, func(p record.ServerPhase) bool { return p.Metric != "calls" || p.RunID != w.ID() }) {
			t.Errorf("%s: %+v, %v; want the losses %v", name, found, err, want)
		}
	}
	if all, err := a.ServerReadings(t.Context(), []string{"calls"}); err != nil || len(all.Metrics) != 4 || len(all.Losses) != 3 {
		t.Errorf("all runs: %+v, %v", all, err)
	}
}
