package metric

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
)

// ServerPrefix names any curated server metric, such as that of a third-party plugin. It is
// optional for the metrics of the bundled drivers, unless the registry has the same name.
const ServerPrefix = "server."

// Statistic says how a metric is derived from a curated server metric. It follows the curated
// metric's name after a dot.
type Statistic string

// The statistics.
const (
	Usual Statistic = ""     // a counter without the cost of scrapes, or the mean of a gauge or a histogram
	Raw   Statistic = "raw"  // a counter with the cost of scrapes
	Peak  Statistic = "peak" // of a gauge
	P99   Statistic = "p99"  // of a histogram
	Gap   Statistic = "gap"  // the mean time between a background job's pauses
)

// Derivation says where the values of a server metric come from.
type Derivation struct {
	Curated   record.ServerMetric // has only a name until a plugin's own metric is resolved
	Statistic Statistic
}

var serverName = regexp.MustCompile(`^(server\.)?([a-z][a-z0-9_]{0,59})(?:\.(raw|peak|p99|gap))?$`)

// findServer looks up a server metric by its name alone.
func findServer(name string) (Metric, bool) {
	parts := serverName.FindStringSubmatch(name)
	if parts == nil {
		return Metric{}, false
	}
	prefixed, statistic := parts[1] != "", Statistic(parts[3])
	m, _, bundled := bundledMetric(parts[2])
	if !bundled {
		m = record.ServerMetric{Name: parts[2], Label: parts[2]}
	}
	if !prefixed && (!bundled || !slices.Contains(statisticsOf(m), statistic)) {
		return Metric{}, false
	}
	return OfServer(m, statistic), true
}

func bundledMetric(name string) (_ record.ServerMetric, better string, found bool) {
	for _, c := range curated {
		if c.name == name {
			return record.ServerMetric{Name: name, Kind: c.kind, Unit: c.unit, Topic: c.topic, Label: c.label}, c.better, true
		}
	}
	return record.ServerMetric{}, "", false
}

func statisticsOf(m record.ServerMetric) []Statistic {
	switch {
	case m.Kind == record.Counter:
		return []Statistic{Usual, Raw}
	case m.Kind == record.Gauge:
		return []Statistic{Usual, Peak}
	case JobOf(m) != "":
		return []Statistic{Usual, P99, Gap}
	}
	return []Statistic{Usual, P99}
}

// JobOf returns the histogram of the background job whose pauses a histogram observes, or "".
func JobOf(m record.ServerMetric) string {
	if m.Name != m.Topic+"_pause" {
		return ""
	}
	return m.Topic + "_duration"
}

func nameOf(m record.ServerMetric, statistic Statistic) string {
	name := m.Name
	bundled, _, known := bundledMetric(name)
	if _, taken := Find(name); taken || !known || !slices.Contains(statisticsOf(bundled), statistic) {
		name = ServerPrefix + name
	}
	return strings.TrimSuffix(name+"."+string(statistic), ".")
}

// ServerNames returns the names of the metrics that derive from a catalog.
func ServerNames(catalog []record.ServerMetric) (names []string) {
	for _, m := range catalog {
		for _, statistic := range statisticsOf(m) {
			names = append(names, nameOf(m, statistic))
		}
	}
	return names
}

// Bundled returns the curated metrics of the bundled drivers.
func Bundled() []record.ServerMetric {
	catalog := make([]record.ServerMetric, len(curated))
	for i, c := range curated {
		catalog[i], _, _ = bundledMetric(c.name)
	}
	return catalog
}

// ServerHint tells where to find the names of server metrics, for an error message.
const ServerHint = "and server metrics such as allocations, or " + ServerPrefix + "NAME for a plugin's own"

// OfServer defines the metric that is a statistic of a curated metric.
func OfServer(metric record.ServerMetric, statistic Statistic) Metric {
	name := nameOf(metric, statistic)
	m := Metric{Name: name, Short: name, Heading: name, Group: Server, Scope: Phase, Aggregation: Median, Server: &Derivation{metric, statistic}}
	m.Unit = cmp.Or(map[string]Unit{seconds: Nanoseconds, bytes: Bytes}[metric.Unit], Count)
	if bundled, better, known := bundledMetric(metric.Name); known && bundled.Kind == metric.Kind && bundled.Unit == metric.Unit {
		m.Better = better
	} else if metric.Unit != "" && (metric.Kind != record.Histogram || metric.Unit == seconds) { // a larger batch may be better
		m.Better = Lower
	}
	m.Label, m.Benchfmt = metric.Label, name+"-"+string(m.Unit)
	switch per := PerOf(metric); {
	case metric.Kind == "":
		m.Label = name
	case statistic == Gap:
		m.Label, m.Better = "mean gap between "+metric.Topic+" pauses", Higher
	case statistic != Usual && statistic != Raw:
		m.Label = string(statistic) + " " + metric.Label
	case metric.Kind == record.Histogram:
		m.Label = "mean " + metric.Label
	case metric.Kind == record.Counter && per != PerPhase:
		m.Label += " per " + string(per)
		m.Benchfmt = strings.TrimSuffix(m.Benchfmt, "-"+string(Count)) + "/" + strings.Replace(string(per), "operation", "op", 1)
	}
	if statistic == Raw {
		m.Label += " including scrapes"
	}
	m.Help = m.Label + ", as the servers report it"
	return m
}

// IsServerLatency reports whether the metric is the duration of something that the servers do.
func (m Metric) IsServerLatency() bool {
	return m.Server != nil && m.Server.Curated.Kind == record.Histogram && m.Unit == Nanoseconds && m.Better == Lower
}

// IsSyncTime reports whether the metric shows how long the servers wait for their disks.
func (m Metric) IsSyncTime() bool {
	if m.Server == nil {
		return false
	}
	metric := m.Server.Curated
	return metric.Topic == "disk" && metric.Unit == seconds || metric.Name == "delayed_fsyncs"
}

// In defines a server metric as a catalog declares it, and reports whether the catalog has it.
func (m Metric) In(catalog []record.ServerMetric) (Metric, bool) {
	for _, metric := range catalog {
		if metric.Name == m.Server.Curated.Name && slices.Contains(statisticsOf(metric), m.Server.Statistic) {
			return OfServer(metric, m.Server.Statistic), true
		}
	}
	return m, false
}

// Inputs returns the names of the archived readings that the values are computed from.
func (d Derivation) Inputs() []string {
	name := d.Curated.Name
	inputs := []string{name, name + ScrapeSuffix}
	if slices.Contains(replicated, name) {
		inputs = append(inputs, applies)
	}
	if d.Statistic == Gap {
		inputs = append(inputs, strings.TrimSuffix(name, "_pause")+"_duration")
	}
	return inputs
}

// Per is the denominator of a counter.
type Per string

// The denominators.
const (
	PerOperation Per = "operation"
	PerWrite     Per = "write"
	PerRead      Per = "read"
	PerPhase     Per = "phase" // the counter is not divided
)

// events lists the counters of rare events that operations do not cause.
var events = []string{"leader_changes", "elections", "backups", "defragmentations", "aof_rewrites", "snapshots_sent"}

// PerOf returns the denominator of a counter. Reads and writes both cause requests and socket
// calls, whatever the counter's label says: etcd counts the comparisons of a transaction as range
// reads.
func PerOf(m record.ServerMetric) Per {
	switch {
	case slices.Contains(events, m.Name):
		return PerPhase
	case !slices.Contains([]string{"disk", "batching", "consensus"}, m.Topic) || strings.HasPrefix(m.Name, "socket_"):
		return PerOperation
	case slices.ContainsFunc(strings.Fields(m.Label), func(word string) bool { return word == "read" || word == "reads" }):
		return PerRead
	}
	return PerWrite
}

// ScrapeSuffix follows a counter's name in the reading that holds the part of its increase that
// benchctl's own scrapes caused.
const ScrapeSuffix = ".scrapes"

// CountsScrapes reports whether answering a scrape can increase a curated metric.
func CountsScrapes(m record.ServerMetric) bool {
	return m.Kind == record.Counter && PerOf(m) == PerOperation &&
		!slices.Contains([]string{"compaction", "watches", "leases", "snapshots", "storage"}, m.Topic)
}

// ScrapeCostEvent is the kind of event that sums up a run's scrapes during measured phases.
const ScrapeCostEvent = "scrape-cost"
