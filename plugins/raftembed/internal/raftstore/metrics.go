package raftstore

import (
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// metrics holds a node's Prometheus metrics. A nil *metrics records nothing.
type metrics struct {
	fsync, commit     prometheus.Histogram
	committed, failed prometheus.Counter
	server            *http.Server // nil until the metrics are served
}

func newMetrics() *metrics {
	seconds := func(name, help string) prometheus.Histogram {
		return prometheus.NewHistogram(prometheus.HistogramOpts{Name: name, Help: help, Buckets: prometheus.ExponentialBuckets(50e-6, 2, 18)})
	}
	return &metrics{
		fsync:  seconds("raftembed_fsync_seconds", "Duration of the log's fsyncs."),
		commit: seconds("raftembed_commit_seconds", "Time from proposing a log entry until it is applied."),
		committed: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "raftembed_proposals_committed_total",
			Help: "Commands that this node proposed and applied.",
		}),
		failed: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "raftembed_proposals_failed_total",
			Help: "Commands whose log entry could not be committed.",
		}),
	}
}

func (m *metrics) synced(took time.Duration) {
	if m != nil {
		m.fsync.Observe(took.Seconds())
	}
}

func (m *metrics) finished(b batch, err error) {
	switch {
	case m == nil:
	case err != nil:
		m.failed.Add(float64(len(b.proposals)))
	default:
		m.commit.Observe(time.Since(b.proposed).Seconds())
		m.committed.Add(float64(len(b.proposals)))
	}
}

// serveMetrics serves /metrics on Config.Metrics until the node's files are closed.
func (n *node) serveMetrics() error {
	listener, err := net.Listen("tcp", n.Metrics)
	if err != nil {
		return err
	}
	gauge := func(name, help string, size func() int) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 {
			n.machine.mu.RLock()
			defer n.machine.mu.RUnlock()
			return float64(size())
		})
	}
	m, registry := n.metrics, prometheus.NewRegistry()
	registry.MustRegister(
		m.fsync, m.commit, m.committed, m.failed,
		gauge("raftembed_proposals_queued", "Commands that wait for a log entry.", func() int { return len(n.proposals) }),
		gauge("raftembed_keys", "Keys in the store.", func() int { return len(n.machine.byKey) }),
		gauge("raftembed_sessions", "Open sessions.", func() int { return len(n.machine.sessions) }),
		gauge("raftembed_awaited_keys", "Keys for which clients wait.", func() int { return len(n.machine.waits) }),
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
	)
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	m.server = &http.Server{Handler: mux, ReadHeaderTimeout: internalTimeout}
	go func() { _ = m.server.Serve(listener) }() // returns when the server is closed
	return nil
}

func (m *metrics) close() error {
	if m == nil || m.server == nil {
		return nil
	}
	return m.server.Close()
}
