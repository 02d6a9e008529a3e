package archive

import (
	"encoding/base64"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// distribution is an SQL aggregate that counts values in buckets with upper bounds 1, 2,
// 5, 10, 20, 50 and so on.
type distribution struct {
	below  int64 // count of values <= 0
	counts map[bucket]int64
}

// bucket has the upper bound steps[step]·10^decade.
type bucket struct{ decade, step int }

var steps = [...]float64{1, 2, 5}

func newDistribution() *distribution { return &distribution{counts: map[bucket]int64{}} }

// Step adds a value.
func (d *distribution) Step(x any) error {
	if null(x) {
		return nil
	}
	v, ok := number(x)
	if !ok {
		return fmt.Errorf("histogram: %.40q is not a number", fmt.Sprint(x))
	}
	if v <= 0 {
		d.below++
		return nil
	}
	d.counts[bucketOf(v)]++
	return nil
}

// bucketOf returns the first bucket whose upper bound is at least v.
func bucketOf(v float64) bucket {
	b := bucket{decade: int(math.Floor(math.Log10(v)))}
	for b.end() < v { // also corrects rounding errors in the logarithm
		b.step++
		if b.step == len(steps) {
			b = bucket{decade: b.decade + 1}
		}
	}
	return b
}

func (b bucket) end() float64 {
	if b.decade < 0 {
		return steps[b.step] / math.Pow10(-b.decade) // division gives the closest float to the decimal value
	}
	return steps[b.step] * math.Pow10(b.decade)
}

// Done returns a JSON object that maps upper bounds to counts, in ascending order from the
// first non-empty bucket to the last.
func (d *distribution) Done() any {
	var members []string
	add := func(end float64, count int64) {
		members = append(members, fmt.Sprintf("%q:%d", strconv.FormatFloat(end, 'f', -1, 64), count))
	}
	if d.below > 0 {
		add(0, d.below)
	}
	for b, left := d.first(), len(d.counts); left > 0; {
		count, there := d.counts[b]
		if there {
			left--
		}
		add(b.end(), count)
		b.step++
		if b.step == len(steps) {
			b = bucket{decade: b.decade + 1}
		}
	}
	if members == nil {
		return nil
	}
	return "{" + strings.Join(members, ",") + "}"
}

func (d *distribution) first() bucket {
	least := bucket{decade: math.MaxInt}
	for b := range d.counts {
		if b.decade < least.decade || b.decade == least.decade && b.step < least.step {
			least = b
		}
	}
	return least
}

// merged is an SQL aggregate that merges the histograms of several summaries and returns a
// percentile. It computes the percentile in the same way as a single summary does.
type merged struct {
	sum     *hdrhistogram.Histogram
	percent float64
}

// Step adds a histogram from the hdr column.
func (m *merged) Step(hdr, percent any) error {
	q, ok := number(percent)
	if !ok || q < 0 || q > 100 {
		return fmt.Errorf("hdr_percentile: %v is not between 0 and 100", percent)
	}
	if m.sum != nil && q != m.percent {
		return fmt.Errorf("hdr_percentile: the second argument must be the same in all rows")
	}
	if null(hdr) {
		return nil
	}
	data, ok := hdr.([]byte)
	if !ok {
		return fmt.Errorf("hdr_percentile: the first argument must be the column hdr of summaries")
	}
	h, err := hdrhistogram.Decode([]byte(base64.StdEncoding.EncodeToString(data)))
	if err != nil {
		return fmt.Errorf("hdr_percentile: %w", err)
	}
	m.percent = q
	if m.sum == nil {
		m.sum = h
		return nil
	}
	m.sum.Merge(h)
	return nil
}

// Done returns the percentile, and null if no operation succeeded.
func (m *merged) Done() any {
	if m.sum == nil || m.sum.TotalCount() == 0 {
		return nil
	}
	return m.sum.ValueAtPercentile(m.percent)
}
