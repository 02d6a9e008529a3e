package driver

import "context"

// A MetricsProvider is a driver whose servers publish metrics. benchctl scrapes them during
// a run and archives them. An error does not fail the run.
type MetricsProvider interface {
	// ServerMetrics returns where the nodes publish their metrics, and which metrics
	// matter most. It is called for each run, once the nodes are ready. `setup` holds the
	// endpoints, and `places` holds the places that were passed to Provision. For an
	// existing cluster, `places` is empty, and each source must be one of the endpoints
	// that the user gave. To check the names in thresholds and targets, it is also called
	// before any node is deployed, with no places. Only Curated is used then.
	ServerMetrics(ctx context.Context, setup Setup, places []Place) (ServerMetrics, error)
}

// ServerMetrics describes the metrics of a cluster.
type ServerMetrics struct {
	Sources []MetricsSource `json:"sources"` // at most one for each node
	// Curated lists the metrics that help to explain differences between runs. These
	// metrics are archived every second. All other series are archived only once per
	// measured phase.
	Curated []ServerMetric `json:"curated"`
}

// MetricsSource is where one node publishes its metrics.
type MetricsSource struct {
	Node   string        `json:"node"` // Node.Name, or the endpoint in an existing cluster
	Format MetricsFormat `json:"format"`
	// Request fetches the metrics. For a deployed node, it is sent from the node's own
	// host. For an existing cluster, it is sent from benchctl's host. Only the fields
	// Address, Send and TLS are used. Over TCP, the response ends when the server closes
	// the connection. The request is never archived.
	Request Probe `json:"request"`
}

// MetricsFormat is the format of a node's metrics. A series without a declared type is
// treated as a gauge. A gauge is treated as a counter if a curated metric of the kind
// "counter" reads it.
type MetricsFormat string

// The formats.
const (
	// MetricsPrometheus is Prometheus's text format. A summary is read as a histogram
	// without buckets.
	MetricsPrometheus MetricsFormat = "prometheus"
	// MetricsMntr is the output of ZooKeeper's mntr. The lines zk_sum_X and zk_cnt_X are
	// read as the histogram zk_X.
	MetricsMntr MetricsFormat = "mntr"
	// MetricsInfo is the output of Redis's INFO. The line a:b=1 is read as the series a.b.
	MetricsInfo MetricsFormat = "info"
	// MetricsJSON is a JSON object. Its numbers are named by their paths, such as a.b.
	// Arrays are ignored.
	MetricsJSON MetricsFormat = "json"
)

// ServerMetric is a curated metric. Its topic is disk, batching, consensus, requests, compaction,
// watches, leases, network, snapshots, storage, memory or runtime. In the first three, benchctl divides
// a counter of reads by the reads, and most others by the writes.
type ServerMetric struct {
	Name  string `json:"name"`           // the same in all versions of the store, such as wal_fsync
	Kind  string `json:"kind"`           // counter, gauge or histogram
	Unit  string `json:"unit,omitempty"` // seconds, bytes, or empty for a count
	Topic string `json:"topic"`          // such as disk
	Label string `json:"label"`          // in plain words, such as "WAL fsync time"
	// From lists the names that the server may use for the metric. benchctl uses the first
	// name that the server publishes, and sums all series with that name. A name such as
	// a{b="c"} selects only the series with that label value. A counter may read the count
	// or the sum of a histogram X, as X_count or X_sum.
	From []string `json:"from"`
	// Scale converts the server's values to Unit, such as 0.001 for milliseconds. 0 means 1.
	Scale float64 `json:"scale,omitempty"`
	// Begun is for a histogram that records each background task when the task ends. Begun
	// names another curated histogram, which records each task when the task begins. After
	// a phase, benchctl waits briefly until both histograms have the same count.
	Begun string `json:"begun,omitempty"`
	// Index marks a counter that is a position in the cluster's history, such as a Raft
	// index. Unlike other counters, it does not restart from zero when its node restarts.
	Index bool `json:"index,omitempty"`
}
