package comparison_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// scrapedSource is a fake archive with server metrics.
type scrapedSource struct {
	comparisontest.Source
	readings record.ServerReadings
	reads    int
}

func (s *scrapedSource) ServerMetrics(context.Context, ...int64) ([]record.ServerMetric, error) {
	return s.readings.Metrics, nil
}

func (s *scrapedSource) ServerReadings(context.Context, []string, ...int64) (record.ServerReadings, error) {
	s.reads++
	return s.readings, nil
}

func (*scrapedSource) Costs(context.Context, ...int64) ([]record.Cost, error) { return nil, nil }

// scrapedSide describes the runs of one store, which have 1,000 operations each.
type scrapedSide struct {
	work, scrapes float64 // the counter's increase
	uncorrected   bool
	unscraped     bool
	busy          bool // background load invalidates the runs
}

var (
	allocationsCounter = record.ServerMetric{Name: "allocations", Kind: record.Counter, Topic: "memory", Label: "allocations"}
	hitsCounter        = record.ServerMetric{Name: "hits", Kind: record.Counter, Topic: "requests", Label: "cache hits"}
	waitCounter        = record.ServerMetric{Name: "lock_wait", Kind: record.Counter, Unit: "seconds", Topic: "requests", Label: "lock wait time"}
)

// scraped returns twelve runs of each side. In a history, the sides follow each other.
func scraped(t *testing.T, m record.ServerMetric, history bool, sides ...scrapedSide) *scrapedSource {
	t.Helper()
	s := &scrapedSource{}
	var records []comparisontest.Record
	for i, side := range sides {
		for repeat := range 12 {
			id := int64(12*i + repeat + 1)
			r := comparisontest.Record{Run: id, Experiment: 1, Repeat: repeat, Store: string(rune('a' + i)), Nodes: 1, Threads: 1, Phase: "load", Ops: 500, Throughput: 500}
			if history {
				r.Store, r.Experiment, r.Repeat, r.Started = "a", id, 0, time.Unix(86400*id, 0)
			}
			if side.busy {
				w := warning.BackgroundLoad.New(warning.Fraction(0.9))
				r.Warnings, r.WarningDetails = []string{w.Text}, []record.Warning{w}
			}
			for _, r.Op = range []string{"set", "get"} {
				records = append(records, r)
			}
			if side.unscraped {
				continue
			}
			m.RunID = id
			s.readings.Metrics = append(s.readings.Metrics, m)
			add := func(name string, value float64) {
				s.readings.Phases = append(s.readings.Phases, record.ServerPhase{RunID: id, Phase: "load", Node: "n", Metric: name, Value: value})
			}
			if add(m.Name, side.work*(1+float64(id%5)/1000)+side.scrapes); !side.uncorrected {
				add(m.Name+".scrapes", side.scrapes)
			}
		}
	}
	s.Measured = comparisontest.Measured(t, records)
	return s
}

func criteriaFor(t *testing.T, text string) difference.Criteria {
	t.Helper()
	threshold, err := difference.ParseThreshold(text)
	if err != nil {
		t.Fatal(err)
	}
	return difference.Criteria{Thresholds: []comparison.Threshold{threshold}}
}

func selectScraped(t *testing.T, s *scrapedSource, text string, needs difference.Needs) (*concluded.Comparison, error) {
	t.Helper()
	e, err := selection.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return concluded.OfRead(reader.Select(t.Context(), s, e, needs))
}

func TestThresholdsOnServerMetrics(t *testing.T) {
	const notJudged, allocations = "", "allocations>+5%"
	usual, old := scrapedSide{work: 1e5, scrapes: 1e4}, scrapedSide{work: 1e5, scrapes: 1e4, uncorrected: true}
	busy := scrapedSide{work: 1e5, scrapes: 5e4, busy: true}
	for name, test := range map[string]struct {
		metric    record.ServerMetric
		threshold string
		sides     [2]scrapedSide
		want      gate.Status
		warns     bool
	}{
		"more work":               {allocationsCounter, allocations, [2]scrapedSide{usual, {work: 1.1e5, scrapes: 1e4}}, gate.Regressed, false},
		"more scrapes":            {allocationsCounter, allocations, [2]scrapedSide{usual, {work: 1e5, scrapes: 5e4}}, gate.Passed, false},
		"more scrapes, raw":       {allocationsCounter, "allocations.raw>+5%", [2]scrapedSide{usual, {work: 1e5, scrapes: 5e4}}, gate.Regressed, false},
		"background load":         {allocationsCounter, allocations, [2]scrapedSide{busy, busy}, gate.Passed, false},
		"background load, a time": {waitCounter, "server.lock_wait>+5%", [2]scrapedSide{busy, busy}, notJudged, false},
		"old baseline":            {allocationsCounter, allocations, [2]scrapedSide{old, usual}, notJudged, false},
		"both old":                {allocationsCounter, allocations, [2]scrapedSide{old, old}, gate.Passed, true},
		"baseline lacks it":       {allocationsCounter, allocations, [2]scrapedSide{{unscraped: true}, usual}, notJudged, false},
		"candidate lacks it":      {allocationsCounter, allocations, [2]scrapedSide{usual, {unscraped: true}}, notJudged, false},
		"both lack it":            {allocationsCounter, allocations, [2]scrapedSide{{unscraped: true}, {unscraped: true}}, notJudged, false},
		"a plugin's own, fell":    {hitsCounter, "server.hits<-5%", [2]scrapedSide{usual, {work: 8e4}}, gate.Regressed, false},
		"a plugin's own, rose":    {hitsCounter, "server.hits<-5%", [2]scrapedSide{usual, {work: 2e5}}, gate.Passed, false},
		"always zero":             {hitsCounter, "server.hits>+5%", [2]scrapedSide{{}, {}}, gate.Passed, false},
		"rose from zero":          {hitsCounter, "server.hits>+5%", [2]scrapedSide{{}, usual}, gate.Regressed, false},
	} {
		t.Run(name, func(t *testing.T) {
			criteria := criteriaFor(t, test.threshold)
			c, err := selectScraped(t, scraped(t, test.metric, false, test.sides[:]...), "", criteria.Needs())
			if err != nil {
				t.Fatal(err)
			}
			all, err := criteria.Split(c.Comparison, []string{"store"}, "a")
			if err != nil {
				t.Fatal(err)
			}
			g := gate.Of(criteria, all)
			if (g.Err() != nil) != (test.want == notJudged) || test.want != notJudged && len(g.With(test.want)) != 1 {
				t.Fatalf("results %v, error %v; want %q", g.Results, g.Err(), test.want)
			}
			if test.want == gate.Regressed && g.Results[0].Verdict != difference.Worse {
				t.Errorf("a regression is called %q", g.Results[0].Verdict)
			}
			if warns := slices.ContainsFunc(c.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.ScrapesIncluded.Code }); warns != test.warns {
				t.Errorf("caveats %v, want a warning: %v", c.Caveats, test.warns)
			}
		})
	}
}

func TestServerMetricsInAHistory(t *testing.T) {
	usual, everything := scrapedSide{work: 1e5, scrapes: 1e4}, &selection.Expression{}
	for name, test := range map[string]struct {
		sides [2]scrapedSide
		want  string
	}{
		"more work":            {[2]scrapedSide{usual, {work: 1.5e5, scrapes: 1e4}}, string(verdict.Regression)},
		"corrected since then": {[2]scrapedSide{{work: 1e5, scrapes: 9e4, uncorrected: true}, usual}, string(verdict.Pass)},
		"no longer scraped":    {[2]scrapedSide{usual, {unscraped: true}}, string(verdict.NotJudged)},
	} {
		h, _, err := reader.History(t.Context(), criteriaFor(t, "allocations>+5%"), scraped(t, allocationsCounter, true, test.sides[:]...), everything)
		if err != nil {
			t.Fatal(err)
		}
		if string(h.Verdict.Status) != test.want || (len(h.Changes) > 0) != (name == "more work") {
			t.Errorf("%s: %+v with %d changes, want %s", name, h.Verdict, len(h.Changes), test.want)
		}
	}
}

func TestAPluginDefinesItsOwnServerMetric(t *testing.T) {
	s := scraped(t, waitCounter, false, scrapedSide{work: 1}, scrapedSide{work: 1})
	if _, err := selectScraped(t, s, "", difference.Needs{Metrics: "p95"}); err != nil || s.reads > 0 {
		t.Errorf("server metrics were read %d times without being named: %v", s.reads, err)
	}
	if _, err := selectScraped(t, s, "", difference.Needs{Metrics: "server.lock_wiat"}); !errors.Is(err, usererr.ErrUsage) {
		t.Errorf("a misspelt name gives %v", err)
	}
	c, err := selectScraped(t, s, "op:set", difference.Needs{Metrics: "server.lock_wait"})
	if err != nil {
		t.Fatal(err)
	}
	w := c.Workloads[0]
	m := w.Metrics()[len(w.Metrics())-1]
	// The servers also counted the operations that are not selected.
	if values := m.Values(w.Rows); m.Unit != metric.Nanoseconds || m.Better != "lower" || len(values) != 24 || slices.Min(values) != 1e6 {
		t.Errorf("%+v has the values %v, want 1 ms", m, values)
	}
}
