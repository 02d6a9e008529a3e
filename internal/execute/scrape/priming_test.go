package scrape

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

func TestPrimingPrecedesTheFirstScrapeAndIsNotCounted(t *testing.T) {
	for name, c := range map[string]struct {
		betweenPhases bool
		warmUp        time.Duration
		want          int
	}{
		"a short warm-up":  {true, 1200 * time.Millisecond, 3},
		"a long warm-up":   {true, time.Minute, primingScrapes},
		"periodic scrapes": {false, time.Minute, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				curated := []driver.ServerMetric{{Name: "calls", Kind: "counter", Topic: "disk", Label: "calls", From: []string{"calls"}}}
				var node timedNode
				zero := time.Now()
				clock := func() time.Duration { return time.Since(zero) }
				collector, err := New(t.Context(), curated, []Source{{"a", driver.MetricsPrometheus, &node}}, clock, discard{})
				if err != nil {
					t.Fatal(err)
				}
				collector.BetweenPhases = c.betweenPhases

				stop := collector.Prime()
				time.Sleep(c.warmUp)
				stop()
				collector.BeginPhase()
				time.Sleep(2 * time.Second)
				collector.EndPhase("load", false)
				collector.Close(func(_ string, err error) { t.Error(err) })

				if primed := len(node.scraped) - 2; primed != c.want {
					t.Errorf("%d priming scrapes, want %d", primed, c.want)
				}
				if calls := collector.Complete("load")["a"]["calls"].Value; calls != 1 {
					t.Errorf("the phase counts %v scrapes, want the one at its end", calls)
				}
			})
		})
	}
}
