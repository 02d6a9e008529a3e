package scrape

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// timedNode notes when it is scraped.
type timedNode struct{ scraped []time.Time }

func (n *timedNode) Fetch(context.Context, int64) ([]byte, error) {
	n.scraped = append(n.scraped, time.Now())
	return fmt.Appendf(nil, "# TYPE calls counter\ncalls %d\nqueue 0\n", len(n.scraped)), nil
}

func (*timedNode) Close() {}

// scrapePhase returns the times at which two nodes are scraped during a phase of two seconds.
func scrapePhase(t *testing.T, betweenPhases bool) (during []time.Duration, readings Readings) {
	synctest.Test(t, func(t *testing.T) {
		curated := []driver.ServerMetric{
			{Name: "calls", Kind: "counter", Topic: "disk", Label: "calls", From: []string{"calls"}},
			{Name: "queue", Kind: "gauge", Topic: "requests", Label: "queue", From: []string{"queue"}},
		}
		var a, b timedNode
		zero := time.Now()
		sources := []Source{{"a", driver.MetricsPrometheus, &a}, {"b", driver.MetricsPrometheus, &b}}
		c, err := New(t.Context(), curated, sources, func() time.Duration { return time.Since(zero) }, discard{})
		if err != nil {
			t.Fatal(err)
		}
		c.BetweenPhases = betweenPhases
		c.Resume()
		time.Sleep(1010 * time.Millisecond)
		began := time.Now()
		c.BeginPhase()
		time.Sleep(2 * time.Second)
		c.EndPhase("load", true)
		c.Close(func(_ string, err error) { t.Error(err) })
		for _, at := range slices.Concat(a.scraped, b.scraped) {
			if at.After(began) && at.Before(time.Now()) {
				during = append(during, at.Sub(began))
			}
		}
		if n, _ := c.UnderLoad(); n != len(during) {
			t.Errorf("%d of %d scrapes are reported", n, len(during))
		}
		readings = c.Complete("load")["a"]
	})
	return during, readings
}

func TestScrapesAreStaggered(t *testing.T) {
	const ms = time.Millisecond
	during, readings := scrapePhase(t, false)
	if !slices.Equal(during, []time.Duration{250 * ms, 1250 * ms, 750 * ms, 1750 * ms}) || len(readings) != 2 {
		t.Errorf("scrapes at %v gave %v", during, readings)
	}
}

func TestScrapesBetweenPhasesGiveNoIdleGauge(t *testing.T) {
	during, readings := scrapePhase(t, true)
	if len(during) > 0 || len(readings) != 1 || readings["calls"].Value != 1 {
		t.Errorf("scrapes at %v gave %v", during, readings)
	}
}
