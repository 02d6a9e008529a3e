package record

import "time"

// MetricKind is the type of a server metric.
type MetricKind string

// The kinds of server metrics.
const (
	Counter   MetricKind = "counter"
	Gauge     MetricKind = "gauge"
	Histogram MetricKind = "histogram"
)

// ServerMetric describes one of the curated metrics of a run's servers.
type ServerMetric struct {
	RunID int64      `json:"-"`
	Name  string     `json:"metric"` // the same in all versions of the store, such as wal_fsync
	Kind  MetricKind `json:"kind"`
	Unit  string     `json:"unit,omitempty"` // seconds, bytes, or empty for a count
	Topic string     `json:"topic"`          // such as disk or compaction
	Label string     `json:"label"`          // in plain words, such as "WAL fsync time"
}

// Reading is a metric's value during an interval.
type Reading struct {
	// Value is the increase of a counter, the sum of a histogram's new observations, or
	// the value of a gauge.
	Value float64 `json:"value"`
	Count float64 `json:"count,omitempty"` // the number of a histogram's new observations
}

// Bucket counts the observations that are greater than the previous bucket's upper bound
// and at most Le.
type Bucket struct {
	Le    float64 `json:"le"`
	Count float64 `json:"count"`
}

// ServerPhase is the reading of a curated metric on one node during one measured phase.
// For a gauge, Value is the mean during the phase.
type ServerPhase struct {
	RunID  int64
	Phase  string
	Node   string
	Metric string
	Reading
	Peak float64 // the highest value of a gauge
	// Buckets holds a histogram's non-empty buckets, in ascending order. Their counts sum
	// to less than Count if some observations exceeded the highest bound.
	Buckets []Bucket
}

// ServerReadings holds some of the curated metrics of several runs.
type ServerReadings struct {
	Metrics []ServerMetric
	Phases  []ServerPhase
	Losses  []ServerLoss
}

// ServerLoss marks a phase whose server metrics lack some of a node's work.
type ServerLoss struct {
	RunID     int64
	Phase     string
	Restarted bool // the node restarted; otherwise a scrape at a boundary of the phase failed
}

// ServerSecond is the reading of a curated metric on one node between two scrapes, which
// are about a second apart. Counters and histograms that did not change are omitted.
type ServerSecond struct {
	RunID   int64
	Node    string
	Metric  string
	At      time.Duration // the end of the interval, relative to the run start
	Seconds float64       // the length of the interval
	Reading
}

// ServerScrape holds every metric series that one node exposed during one measured phase.
type ServerScrape struct {
	RunID  int64
	Phase  string
	Node   string
	Resets int            // number of times that the node's counters were seen to restart from zero
	Series []ServerSeries // omits series whose reading is zero
}

// ServerSeries is a metric series under the name that the server gives it. For a gauge,
// Value is the value at the end of the phase.
type ServerSeries struct {
	Name string     `json:"name"` // with its labels, such as requests_total{type="put"}
	Kind MetricKind `json:"kind"`
	Reading
	Buckets []Bucket `json:"buckets,omitempty"`
}

// Profile is a profile of one node, captured during one measured phase.
type Profile struct {
	RunID  int64
	Phase  string
	Node   string
	Kind   string // such as cpu or heap
	Format string // pprof or jfr
	Data   []byte // compressed with gzip
}
