package monitor

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// NoServerMetrics is the kind of event that says why server metrics are missing.
const NoServerMetrics = "no-server-metrics"

// ClockSlack allows for the clock offsets of remote load generators.
const ClockSlack = 250 * time.Millisecond

// MetricsLocator is a Preparer that knows where servers publish their metrics.
type MetricsLocator interface {
	ServerMetrics(ctx context.Context, setup driver.Setup, places []driver.Place) (driver.ServerMetrics, error)
}

// ScrapesUnderLoad reports whether a run's servers are scraped during its phases, which delays some
// requests. A target on a gauge needs that, because only counters and histograms cover a whole phase.
func ScrapesUnderLoad(p *experiment.Plan, run experiment.Run) bool {
	if p.ScrapeUnderLoad || !p.Kind().ScrapesBetweenPhases {
		return true
	}
	own, _ := run.Parsed.Require(run.Params) // the plan has already bound these parameters
	return slices.ContainsFunc(slices.Concat(p.Require, own), func(text string) bool {
		t, err := target.Parse(text)
		if err != nil || t.Metric.Server == nil {
			return false
		}
		kind := t.Metric.Server.Curated.Kind // empty for the metric of a third-party plugin
		return kind != record.Counter && kind != record.Histogram
	})
}

// ErrUnlocated is the reason for a node that the driver gave no source for.
var ErrUnlocated = errors.New("the driver knows no metrics endpoint in this setup")
