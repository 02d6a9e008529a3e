package driver

import "context"

// A MetricsProvider is a driver whose servers publish metrics. benchctl scrapes them during
// a run and archives them. An error does not fail the run.
type MetricsProvider interface {
	// ServerMetrics says where the nodes publish their metrics, and which metrics matter
	// most. It is called for each run, once the nodes are ready, with the endpoints in
	// setup and the places that were passed to Provision. For an existing cluster, places
	// is empty, and the sources must be among the endpoints that the user gave.
	ServerMetrics(ctx context.Context, setup Setup, places []Place) (ServerMetrics, error)
}

// ServerMetrics describes the metrics of a cluster.
type ServerMetrics struct {
	Sources []MetricsSource `json:"sources"` // at most one for each node
	// Curated lists the metrics that are kept every second and that explain differences
	// between runs. All other series are kept only once for each measured phase.
	Curated []ServerMetric `json:"curated"`
}

// MetricsSource is where one node publishes its metrics.
type MetricsSource struct {
	Node   string        `json:"node"` // Node.Name, or the endpoint in an existing cluster
	Format MetricsFormat `json:"format"`
	// Request is sent from the node's own host, or from benchctl's host to an existing
	// cluster. Only Address, Send and TLS are used. Over TCP, the response ends when the
	// server closes the connection. The request is never archived.
	Request Probe `json:"request"`
}

// MetricsFormat is the format of a node's metrics. A series without a type is a gauge. A
// gauge counts as a counter if a curated metric reads it as one.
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

// ServerMetric is a curated metric.
type ServerMetric struct {
	Name  string `json:"name"`           // the same in all versions of the store, such as wal_fsync
	Kind  string `json:"kind"`           // counter, gauge or histogram
	Unit  string `json:"unit,omitempty"` // seconds, bytes, or empty for a count
	Topic string `json:"topic"`          // such as disk: docs/server-metrics.md lists the topics
	Label string `json:"label"`          // in plain words, such as "WAL fsync time"
	// From lists the server's names for the metric; the first that the server has is used.
	// Series that differ in their labels are added up, and a name such as a{b="c"} selects
	// those with one label value. For a counter, X_count and X_sum name the parts of the
	// histogram X.
	From []string `json:"from"`
	// Scale converts the server's values to Unit, such as 0.001 for milliseconds. 0 means 1.
	Scale float64 `json:"scale,omitempty"`
	// Begun applies to a histogram that times background work when the work ends. It names
	// a curated histogram that has an observation when the work begins. After a phase,
	// benchctl waits briefly for the two counts to be equal.
	Begun string `json:"begun,omitempty"`
}
