package scrape

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
)

// series is the state of one series, or its change over an interval.
type series struct {
	family  string // the name without labels
	kind    record.MetricKind
	value   float64             // for a histogram, the sum of its observations
	count   float64             // a histogram's observations
	buckets map[float64]float64 // observations by upper bound, not cumulative
}

// since returns the change since an earlier state. As in Prometheus, a counter that fell
// has restarted from zero. A gauge keeps its value.
func (s series) since(before series) (change series, reset bool) {
	switch {
	case s.kind == record.Gauge:
		return s, false
	case s.kind == record.Counter && s.value < before.value, s.count < before.count:
		return s, true
	}
	change = series{family: s.family, kind: s.kind, value: s.value - before.value, count: s.count - before.count}
	for le, n := range s.buckets {
		change.observe(le, n-before.buckets[le])
	}
	return change, false
}

// advance returns how far an index has moved beyond its highest earlier value, and its new
// highest value. A node that has just restarted may report a lower index, or zero, until it
// has replayed its log.
func (s series) advance(highest series) (change, total series) {
	change, total = s, s
	total.value = max(s.value, highest.value)
	change.value = total.value - highest.value
	return change, total
}

func (s *series) observe(le, n float64) {
	if n <= 0 {
		return
	}
	if s.buckets == nil {
		s.buckets = map[float64]float64{}
	}
	s.buckets[le] += n
}

// add multiplies the values of `other` by `scale` and sums them into s.
func (s *series) add(other series, scale float64) {
	s.value += other.value * scale
	s.count += other.count
	for le, n := range other.buckets {
		s.observe(le*scale, n)
	}
}

// extend merges the changes of the next interval into p.
func (p page) extend(changes page) {
	for name, change := range changes {
		sum := p[name]
		if change.kind == record.Gauge {
			sum = series{}
		}
		sum.family, sum.kind = change.family, change.kind
		sum.add(change, 1)
		p[name] = sum
	}
}

func (s series) reading() record.Reading { return record.Reading{Value: s.value, Count: s.count} }

func (s series) sortedBuckets() (buckets []record.Bucket) {
	for _, le := range slices.Sorted(maps.Keys(s.buckets)) {
		buckets = append(buckets, record.Bucket{Le: le, Count: s.buckets[le]})
	}
	return buckets
}

// records returns the series that are not zero, sorted by name.
func (p page) records() []record.ServerSeries {
	all := []record.ServerSeries{}
	for _, name := range slices.Sorted(maps.Keys(p)) {
		if s := p[name]; s.value != 0 || s.count != 0 {
			all = append(all, record.ServerSeries{Name: name, Kind: s.kind, Reading: s.reading(), Buckets: s.sortedBuckets()})
		}
	}
	return all
}
