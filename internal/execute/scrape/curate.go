package scrape

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
)

const (
	maxCurated = 200
	maxLabel   = 100 // bytes

	// startTime changes when a process that uses a Prometheus client library restarts.
	startTime = "process_start_time_seconds"
)

var namePattern = regexp.MustCompile(`^[a-z][a-z0-9_]{0,59}$`)

// catalog is a validated set of curated metrics.
type catalog struct {
	metrics  []driver.ServerMetric
	families map[string]record.MetricKind // the kind of each metric family that the curated metrics read
	lines    map[string]bool              // the names that start those families' lines in a response
	indexes  map[string]bool              // the families that survive a restart: see driver.ServerMetric.Index
}

func newCatalog(metrics []driver.ServerMetric) (*catalog, error) {
	if len(metrics) > maxCurated {
		return nil, fmt.Errorf("%d curated metrics exceed the limit of %d", len(metrics), maxCurated)
	}
	c := &catalog{metrics: metrics, families: map[string]record.MetricKind{}, lines: map[string]bool{startTime: true}, indexes: map[string]bool{}}
	for i, m := range metrics {
		if problem := check(m, metrics[:i]); problem != "" {
			return nil, fmt.Errorf("curated metric %.60q %s", m.Name, problem)
		}
		for _, from := range m.From {
			name, _, _ := strings.Cut(from, "{")
			whole, _ := cutPart(name)
			c.families[name], c.lines[name] = record.MetricKind(m.Kind), true
			c.indexes[name] = c.indexes[name] || m.Index
			for _, suffix := range []string{"", "_count", "_sum", "_bucket"} {
				c.lines[whole+suffix] = true
			}
		}
	}
	return c, nil
}

// check returns what is wrong with a metric, or "".
func check(m driver.ServerMetric, earlier []driver.ServerMetric) string {
	listed := func(name string) bool {
		return slices.ContainsFunc(earlier, func(other driver.ServerMetric) bool { return other.Name == name })
	}
	switch {
	case !namePattern.MatchString(m.Name) || !namePattern.MatchString(m.Topic):
		return "needs a name and a topic of lower-case letters, digits and underscores"
	case listed(m.Name):
		return "is listed twice"
	case !slices.Contains([]record.MetricKind{record.Counter, record.Gauge, record.Histogram}, record.MetricKind(m.Kind)):
		return "has an invalid kind: want counter, gauge or histogram"
	case !slices.Contains([]string{"", "seconds", "bytes"}, m.Unit):
		return "has an invalid unit: want seconds, bytes or none"
	case m.Label == "" || len(m.Label) > maxLabel || strings.ContainsFunc(m.Label, func(r rune) bool { return !unicode.IsPrint(r) }):
		return "needs a label of one short line"
	case len(m.From) == 0:
		return "names no series"
	case m.Scale < 0 || !finite(m.Scale):
		return "has an invalid scale"
	case m.Index && record.MetricKind(m.Kind) != record.Counter:
		return "is an index, so it must be a counter"
	case m.Begun != "" && !listed(m.Begun):
		return "has a field `begun` that names a metric that is not listed before it"
	}
	return ""
}

// cutPart splits a name such as X_count into the histogram and its part.
func cutPart(name string) (whole, part string) {
	for _, part := range []string{"_count", "_sum"} {
		if whole, found := strings.CutSuffix(name, part); found {
			return whole, part
		}
	}
	return name, ""
}

// curate computes the curated metrics from a page, keyed by name. It omits metrics whose
// series are not on the page.
func (c *catalog) curate(p page) page {
	byFamily := map[string][]string{}
	for name, s := range p {
		byFamily[s.family] = append(byFamily[s.family], name)
	}
	curated := page{}
	for _, m := range c.metrics {
		for _, from := range m.From {
			family, label, _ := strings.Cut(strings.TrimSuffix(from, "}"), "{")
			part := ""
			if byFamily[family] == nil {
				family, part = cutPart(family)
			}
			if byFamily[family] == nil {
				continue
			}
			sum := series{family: m.Name, kind: record.MetricKind(m.Kind)}
			for _, name := range byFamily[family] {
				if label == "" || strings.Contains(name, "{"+label) || strings.Contains(name, ","+label) {
					sum.add(p[name].part(part), cmp.Or(m.Scale, 1))
				}
			}
			curated[m.Name] = sum
			break
		}
	}
	return curated
}

// part returns the _count or _sum of a histogram, or the whole series.
func (s series) part(part string) series {
	switch part {
	case "_count":
		return series{value: s.count}
	case "_sum":
		return series{value: s.value}
	}
	return s
}

// unfinished reports whether a node's totals show background work in progress.
func (c *catalog) unfinished(totals page) bool {
	curated := c.curate(totals)
	return slices.ContainsFunc(c.metrics, func(m driver.ServerMetric) bool {
		ended, known := curated[m.Name]
		return m.Begun != "" && known && curated[m.Begun].count > ended.count
	})
}

func (c *catalog) records() []record.ServerMetric {
	var all []record.ServerMetric
	for _, m := range c.metrics {
		all = append(all, record.ServerMetric{Name: m.Name, Kind: record.MetricKind(m.Kind), Unit: m.Unit, Topic: m.Topic, Label: m.Label})
	}
	return all
}

// Found validates curated metrics, and returns the names of those that a node's response has.
func Found(curated []driver.ServerMetric, format driver.MetricsFormat, response []byte) ([]string, error) {
	c, err := newCatalog(curated)
	if err != nil {
		return nil, err
	}
	p, err := c.parse(format, response, true)
	if err != nil {
		return nil, err
	}
	return slices.Sorted(maps.Keys(c.curate(p))), nil
}
