package scrape

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// discard is a Writer that keeps nothing.
type discard struct{}

func (discard) ServerMetrics([]record.ServerMetric) error { return nil }
func (discard) ServerSeconds([]record.ServerSecond) error { return nil }
func (discard) ServerPhases([]record.ServerPhase) error   { return nil }
func (discard) ServerScrape(record.ServerScrape) error    { return nil }

// collectPhase scrapes one page before a phase, one at each of its boundaries, and the
// remaining ones during it. It returns the phase's complete readings and the reasons for missing metrics.
func collectPhase(t *testing.T, metric driver.ServerMetric, format driver.MetricsFormat, pages responses) (Readings, []error) {
	t.Helper()
	c, err := New(t.Context(), []driver.ServerMetric{metric}, []Source{{"n", format, &pages}}, func() time.Duration { return 0 }, discard{})
	if err != nil {
		t.Fatal(err)
	}
	c.targets[0].scrape(t.Context(), false)
	c.BeginPhase()
	for len(pages) > 1 {
		c.targets[0].scrape(t.Context(), false)
	}
	c.EndPhase("load", false)
	var reasons []error
	c.Close(func(_ string, err error) { reasons = append(reasons, err) })
	return c.Complete("load")["n"], reasons
}

func TestMissingMetricsHaveAReason(t *testing.T) {
	calls := driver.ServerMetric{Name: "calls", Kind: "counter", Topic: "disk", Label: "calls", From: []string{"calls"}}
	always := func(page string) responses { return slices.Repeat(responses{page}, 3) }
	var many strings.Builder
	for i := range maxSeries {
		fmt.Fprintf(&many, "s%d 1\n", i)
	}
	const prometheus = driver.MetricsPrometheus
	for name, test := range map[string]struct {
		format   driver.MetricsFormat
		pages    responses
		want     error
		complete bool
	}{
		"healthy":            {prometheus, always("calls 1\n"), nil, true},
		"one failed scrape":  {prometheus, responses{"calls 1\n", "calls 1\n", "", "calls 2\n"}, nil, true},
		"not whitelisted":    {driver.MetricsMntr, always("mntr is not executed because it is not in the whitelist.\n"), errNoMetrics, false},
		"no password":        {driver.MetricsInfo, always("-NOAUTH Authentication required.\r\n"), errNoMetrics, false},
		"HTML":               {prometheus, always("\n<!doctype html>\n<p>Sign in\n"), errHTML, false},
		"empty":              {prometheus, always("\n"), errEmpty, false},
		"only comments":      {prometheus, always("# nothing\n"), errNoMetrics, false},
		"too many series":    {prometheus, always(many.String() + "calls 1\n"), errTooManySeries, true},
		"too many lines":     {prometheus, always(strings.Repeat("a 1\n", limits.MetricsLines.Int()) + "calls 1\n"), errTooManySeries, true},
		"another program":    {prometheus, always("proxy_requests 1\n"), errNoneCurated, true},
		"unreachable":        {prometheus, always(""), errRefused, false},
		"down at the start":  {prometheus, responses{"calls 1\n", "", "calls 2\n"}, errRefused, false},
		"down at the end":    {prometheus, responses{"calls 1\n", "calls 1\n", "calls 2\n", ""}, errRefused, false},
		"HTML from then on":  {prometheus, responses{"calls 1\n", "<html>", "<html>"}, errHTML, false},
		"restarted, no gaps": {prometheus, responses{"calls 9\n", "calls 9\n", "calls 1\n"}, nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			readings, reasons := collectPhase(t, calls, test.format, test.pages)
			if len(reasons) > 1 || !errors.Is(errors.Join(reasons...), test.want) || (readings != nil) != test.complete {
				t.Errorf("reasons %v and readings %v, want %v and complete = %v", reasons, readings, test.want, test.complete)
			}
		})
	}
}

func TestAnIndexSurvivesARestart(t *testing.T) {
	c, err := newCatalog([]driver.ServerMetric{{Name: "applies", Kind: "counter", Topic: "requests", Label: "applies", From: []string{"index"}, Index: true}})
	if err != nil {
		t.Fatal(err)
	}
	at := func(index, started int) string { return fmt.Sprintf("index %d\n%s %d\n", index, startTime, started) }
	for name, pages := range map[string]responses{
		"no restart":           {at(200, 100), at(210, 100), at(230, 100)},
		"restart":              {at(200, 100), at(210, 100), "", at(230, 200)},
		"zero while it starts": {at(200, 100), at(210, 100), at(0, 200), at(150, 200), at(230, 200)},
		"appears late":         {"other 1\n", at(200, 100), at(230, 100)},
	} {
		node := &target{
			Collector: &Collector{catalog: c, clock: func() time.Duration { return 0 }},
			Format:    driver.MetricsPrometheus, Fetcher: &pages,
		}
		node.beginPhase(t.Context())
		for len(pages) > 0 {
			node.scrape(t.Context(), false)
		}
		if phase, seconds := node.phase.changes["index"].value, node.second["applies"].value; phase != 30 || seconds != 30 {
			t.Errorf("%s: the index grew by %v in the phase and by %v in its seconds, want 30", name, phase, seconds)
		}
	}
}
