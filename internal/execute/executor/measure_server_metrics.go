package executor

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/execute/scrape"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
)

// serverMetrics connects the collector of a run's server metrics to the run's events. A nil
// *serverMetrics does nothing.
type serverMetrics struct {
	collector *scrape.Collector
	run       *running
	held      bool                      // the load waits before and after each measured phase
	zero      atomic.Pointer[time.Time] // nil until the run has started
	claims    claims
}

func (p prepared) wantsMetrics() bool { return p.description.ServerMetrics && !p.setup.NoServerMetrics }

// collectMetrics sets up the collection of a run's server metrics, or returns nil if the
// run has none. It never fails the run.
func (r *running) collectMetrics(ctx context.Context, p prepared) *serverMetrics {
	locator, locates := r.deployment.preparer(r.run).(monitor.MetricsLocator)
	writer, writes := r.writer.(scrape.Writer)
	if !locates || !writes || !p.wantsMetrics() {
		return nil
	}
	// Several load generators cannot wait for a scrape, because they begin each phase at an
	// agreed time.
	m := &serverMetrics{run: r, held: !r.deployment.coordinated()}
	sources, curated, err := r.metricsSources(ctx, locator, p.setup)
	if err == nil && len(sources) > 0 {
		m.collector, err = scrape.New(ctx, curated, sources, m.clock, writer)
	}
	if err != nil {
		m.missing("", err)
	} else {
		m.reportUnlocated(p.setup, sources)
	}
	if m.collector == nil {
		return nil
	}
	m.collector.BetweenPhases = !monitor.ScrapesUnderLoad(r.execution.plan, r.run)
	return m
}

func (r *running) metricsSources(
	ctx context.Context,
	locator monitor.MetricsLocator,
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
		m.missing("", monitor.ErrUnlocated)
		return
	}
	names := setup.Endpoints
	if cluster := m.run.deployment.cluster; cluster != nil {
		names = cluster.Names()
	}
	for _, name := range names {
		if !slices.ContainsFunc(sources, func(s scrape.Source) bool { return s.Node == name }) {
			m.missing(name, monitor.ErrUnlocated)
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
	_ = m.run.writer.Event(record.Event{At: m.clock(), Kind: monitor.NoServerMetrics, Node: node, Detail: protocol.Line(m.run.hide(err.Error()))}) // see RunWriter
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
			m.claims.phase(stage.Name).from = m.clock() + monitor.ClockSlack
		}
	}
}

func (m *serverMetrics) nodeEvent(e node.Event) {
	if m != nil && e.Kind == node.Started {
		m.collector.Restarted(e.Node)
	}
}

func (m *serverMetrics) close() {
	if m == nil {
		return
	}
	m.collector.Close(m.missing)
	scrapes, took := m.collector.UnderLoad()
	if scrapes == 0 {
		return
	}
	detail := fmt.Sprintf("%s of server metrics during measured phases took %s on average, which can raise tail latency",
		experiment.Count(scrapes, "scrape"), format.Duration(took/time.Duration(scrapes)))
	_ = m.run.writer.Event(record.Event{At: m.clock(), Kind: metric.ScrapeCostEvent, Detail: detail}) // see RunWriter
}
