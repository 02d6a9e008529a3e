package executor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/scrape"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// noServerMetrics is the kind of event that says why server metrics are missing.
const noServerMetrics = "no-server-metrics"

// clockSlack allows for the clock offsets of remote load generators.
const clockSlack = 250 * time.Millisecond

// metricsLocator is a Preparer that knows where servers publish their metrics.
type metricsLocator interface {
	ServerMetrics(ctx context.Context, setup driver.Setup, places []driver.Place) (driver.ServerMetrics, error)
}

// scrapesUnderLoad reports whether a run's servers are scraped during its phases, which delays some
// requests. A target on a gauge needs that, because only counters and histograms cover a whole phase.
func scrapesUnderLoad(p *experiment.Plan, run experiment.PlannedRun) bool {
	if p.ScrapeUnderLoad || !p.Kind().ScrapesBetweenPhases {
		return true
	}
	own, _ := run.Definition.Require(run.Params) // the plan has already bound these parameters
	return slices.ContainsFunc(slices.Concat(p.Require, own), func(text string) bool {
		t, err := target.Parse(text)
		if err != nil || t.Metric.Server == nil {
			return false
		}
		kind := t.Metric.Server.Curated.Kind // empty for the metric of a third-party plugin
		return kind != record.Counter && kind != record.Histogram
	})
}

// errUnlocated is the reason for a node that the driver gave no source for.
var errUnlocated = errors.New("the driver knows no metrics endpoint in this setup")

// serverMetrics connects the collector of a run's server metrics to the run's events. A nil
// *serverMetrics does nothing.
type serverMetrics struct {
	collector *scrape.Collector
	run       *running
	held      bool                      // the load waits before and after each measured phase
	zero      atomic.Pointer[time.Time] // nil until the run has started
	claims    claims

	needsPriming bool   // the servers are JIT-compiled, and have not been scraped in a warm-up yet
	stopPriming  func() // nil unless they are being primed
}

func (p prepared) wantsMetrics() bool { return p.description.ServerMetrics && !p.setup.NoServerMetrics }

// collectMetrics sets up the collection of a run's server metrics, or returns nil if the
// run has none. It never fails the run.
func (r *running) collectMetrics(ctx context.Context, p prepared) *serverMetrics {
	locator, locates := r.deployment.preparer(r.run).(metricsLocator)
	if !locates || !p.wantsMetrics() {
		return nil
	}
	// Several load generators cannot wait for a scrape, because they begin each phase at an
	// agreed time.
	m := &serverMetrics{run: r, held: !r.deployment.coordinated()}
	sources, curated, err := r.metricsSources(ctx, locator, p.setup)
	if err == nil && len(sources) > 0 {
		m.collector, err = scrape.New(ctx, curated, sources, m.clock, r.writer)
	}
	if err != nil {
		m.missing("", err)
	} else {
		m.reportUnlocated(p.setup, sources)
	}
	if m.collector == nil {
		return nil
	}
	m.collector.BetweenPhases = !scrapesUnderLoad(r.execution.plan, r.run)
	m.needsPriming = p.isJITCompiled()
	return m
}

func (r *running) metricsSources(
	ctx context.Context,
	locator metricsLocator,
	setup driver.Setup,
) (sources []scrape.Source, curated []driver.ServerMetric, err error) {
	var places []driver.Place
	cluster, deployed := r.deployment.cluster.(*node.Cluster)
	if deployed {
		places = cluster.Places()
	}
	located, err := locator.ServerMetrics(ctx, setup, places)
	if err != nil {
		return nil, nil, err
	}
	for _, s := range located.Sources {
		var fetcher *node.Fetcher
		switch {
		case deployed:
			if fetcher, err = cluster.Fetcher(s.Node, s.Request); err != nil {
				return nil, nil, err
			}
		case slices.Contains(setup.Endpoints, s.Node):
			fetcher = node.NewFetcher(r.deployment.generator().on, s.Request)
		default:
			return nil, nil, fmt.Errorf("%.60q is not among the endpoints", s.Node)
		}
		sources = append(sources, scrape.Source{Node: s.Node, Format: s.Format, Fetcher: fetcher})
	}
	return sources, located.Curated, nil
}

// reportUnlocated records the nodes that have no source, or one event if none has.
func (m *serverMetrics) reportUnlocated(setup driver.Setup, sources []scrape.Source) {
	if len(sources) == 0 {
		m.missing("", errUnlocated)
		return
	}
	names := setup.Endpoints
	if cluster := m.run.deployment.cluster; cluster != nil {
		names = cluster.Names()
	}
	for _, name := range names {
		if !slices.ContainsFunc(sources, func(s scrape.Source) bool { return s.Node == name }) {
			m.missing(name, errUnlocated)
		}
	}
}

// clock returns the time since the run start.
func (m *serverMetrics) clock() time.Duration {
	zero := m.zero.Load()
	switch {
	case zero == nil:
		return 0
	case m.run.side != nil:
		return m.run.side.clock.Elapsed()
	}
	return time.Since(*zero)
}

func (m *serverMetrics) missing(node string, err error) {
	_ = m.run.writer.Event(record.Event{At: m.clock(), Kind: noServerMetrics, Node: node, Detail: protocol.Line(m.run.hide(err.Error()))}) // see RunWriter
}

// holds reports whether the load has to wait at the boundaries of measured phases.
func (m *serverMetrics) holds() bool { return m != nil && m.held }

func (m *serverMetrics) started(zero time.Time) {
	if m == nil {
		return
	}
	m.zero.Store(&zero)
	if m.run.side == nil {
		m.collector.Resume()
	}
}

// duringTurn scrapes the servers of one side of a paired round until the returned function
// is called. Scraping only during the side's own turn takes no CPU time from the other
// sides. A shared cluster is scraped between measured slices instead: see [side.useCluster].
func (m *serverMetrics) duringTurn(turn protocol.Turn) (end func()) {
	if m == nil || m.zero.Load() == nil || m.run.side.sharesCluster() && turn.Slice > 0 {
		return func() {}
	}
	m.collector.Resume()
	return m.collector.Pause
}

// collecting returns the collector, or nil if there is none.
func (m *serverMetrics) collecting() *scrape.Collector {
	if m == nil {
		return nil
	}
	return m.collector
}

// boundary scrapes at the start or end of a measured phase. It is called twice for each
// boundary, and `held` is true in the call during which the load waits. A run whose load
// waits at boundaries scrapes in that call. Other runs scrape in the other call.
func (m *serverMetrics) boundary(stage load.Stage, end, held bool) {
	switch {
	case !m.scrapes(stage) || held != m.held:
	case end:
		m.collector.EndPhase(stage.Name, held)
	default:
		m.collector.BeginPhase()
		if !held {
			m.claims.phase(stage.Name).from = m.clock() + clockSlack
		}
	}
}

// beginPriming lets JIT-compiled servers meet their first scrapes in the first timed warm-up.
func (m *serverMetrics) beginPriming(stage load.Stage) {
	if m == nil || !m.needsPriming || !stage.Warmup || stage.Fill {
		return
	}
	m.needsPriming = false
	m.stopPriming = m.collector.Prime()
}

func (m *serverMetrics) endPriming() {
	if m != nil && m.stopPriming != nil {
		m.stopPriming()
		m.stopPriming = nil
	}
}

func (m *serverMetrics) nodeEvent(e node.LifecycleEvent) {
	if m != nil && e.Kind == node.Started {
		m.collector.Restarted(e.Node)
	}
}

func (m *serverMetrics) close() {
	if m == nil {
		return
	}
	m.endPriming()
	m.collector.Close(m.missing)
	scrapes, took := m.collector.UnderLoad()
	if scrapes == 0 {
		return
	}
	detail := fmt.Sprintf("%s of server metrics during measured phases took %s on average, which can raise tail latency",
		format.Count(scrapes, "scrape"), format.Duration(took/time.Duration(scrapes)))
	_ = m.run.writer.Event(record.Event{At: m.clock(), Kind: metric.ScrapeCostEvent, Detail: detail}) // see RunWriter
}
