package scrape

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// page holds series by name and labels, such as a{b="c"}.
type page map[string]series

// maxSeries bounds the memory and archive space that one node's metrics can take.
var maxSeries = limits.MetricsSeries.Int()

// maxPrefix is the longest name, in bytes, that is repeated in the names of nested series.
const maxPrefix = 1024

// Reasons why a response is not usable.
var (
	errEmpty         = errors.New("the response is empty")
	errHTML          = errors.New("the response is an HTML page")
	errNoMetrics     = errors.New("no metrics in the response")
	errTooManySeries = errors.New("too many series")
	errNoneCurated   = errors.New("the response has none of the metrics that the driver expects from this store")
)

// parse reads a node's response. Unless `all` is set, it may omit the families that the
// catalog does not need.
func (c *catalog) parse(format driver.MetricsFormat, text []byte, all bool) (page, error) {
	switch start := bytes.TrimSpace(text); {
	case len(start) == 0:
		return nil, errEmpty
	case start[0] == '<':
		return nil, fmt.Errorf("%w: %.60q", errHTML, start)
	}
	if format == driver.MetricsPrometheus && !all {
		text = c.filter(text)
	}
	// A parsed line takes a hundred times the memory of a short one, so count before parsing.
	if lines := bytes.Count(text, []byte("\n")); lines > limits.MetricsLines.Int() {
		return nil, usererr.Errorf(errTooManySeries, "%w", limits.MetricsLines.Check(int64(lines)))
	}
	p := page{}
	var err error
	switch format {
	case driver.MetricsPrometheus:
		err = p.readPrometheus(text)
	case driver.MetricsMntr:
		p.readMntr(string(text))
	case driver.MetricsInfo:
		p.readInfo(string(text))
	case driver.MetricsJSON:
		err = p.readJSON("", text, 0)
	default:
		err = fmt.Errorf("unknown format %.40q", format)
	}
	switch {
	case err != nil:
		return nil, err
	case len(p) == 0 && all:
		return nil, fmt.Errorf("%w %.100q", errNoMetrics, bytes.TrimSpace(text))
	case len(p) > maxSeries:
		return nil, usererr.Errorf(errTooManySeries, "%w", limits.MetricsSeries.Exceeded())
	}
	for name, s := range p {
		if s.kind == record.Gauge && c.families[s.family] == record.Counter { // etcd declares some counters as gauges
			s.kind = record.Counter
			p[name] = s
		}
	}
	return p, nil
}

// filter keeps the lines of the catalog's families, which is far cheaper than parsing all
// lines. It overwrites text.
func (c *catalog) filter(text []byte) []byte {
	kept := text[:0]
	for line := range bytes.Lines(text) {
		name := bytes.TrimPrefix(line, []byte("# TYPE "))
		if end := bytes.IndexAny(name, " {"); end > 0 && c.lines[string(name[:end])] {
			kept = append(kept, line...)
		}
	}
	return kept
}

// add adds a series unless its value cannot be stored.
func (p page) add(labels string, s series) {
	if finite(s.value) && finite(s.count) {
		p[s.family+labels] = s
	}
}

// finite also rejects values whose sums could overflow.
func finite(v float64) bool { return math.Abs(v) < 1e100 }

func (p page) readPrometheus(text []byte) error {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	if err != nil {
		return err
	}
	for name, family := range families {
		for _, m := range family.Metric {
			s := series{family: name, kind: record.Gauge}
			switch {
			case m.Counter != nil:
				s.kind, s.value = record.Counter, m.Counter.GetValue()
			case m.Gauge != nil:
				s.value = m.Gauge.GetValue()
			case m.Summary != nil:
				s.kind, s.value, s.count = record.Histogram, m.Summary.GetSampleSum(), float64(m.Summary.GetSampleCount())
			case m.Histogram != nil:
				s.kind, s.value, s.count = record.Histogram, m.Histogram.GetSampleSum(), float64(m.Histogram.GetSampleCount())
				s.buckets = bucketsOf(m.Histogram)
			default:
				s.value = m.Untyped.GetValue()
			}
			p.add(labelsOf(m), s)
		}
	}
	return nil
}

func bucketsOf(h *dto.Histogram) map[float64]float64 {
	buckets := map[float64]float64{}
	below := uint64(0)
	for _, b := range h.Bucket {
		if n := b.GetCumulativeCount(); n > below && finite(b.GetUpperBound()) {
			buckets[b.GetUpperBound()], below = float64(n-below), n
		}
	}
	return buckets
}

func labelsOf(m *dto.Metric) string {
	if len(m.Label) == 0 {
		return ""
	}
	pairs := make([]string, len(m.Label))
	for i, l := range m.Label {
		pairs[i] = l.GetName() + "=" + strconv.Quote(l.GetValue())
	}
	return "{" + strings.Join(pairs, ",") + "}"
}

// addText adds an untyped series if its value is a number.
func (p page) addText(name, value string) {
	if v, err := strconv.ParseFloat(strings.TrimSpace(value), 64); err == nil {
		p.add("", series{family: name, kind: record.Gauge, value: v})
	}
}

func (p page) readMntr(text string) {
	lines := page{}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(line, "\t")
		lines.addText(name, value)
	}
	for name, s := range lines {
		statistic, family, _ := strings.Cut(strings.TrimPrefix(name, "zk_"), "_") // as in zk_sum_fsynctime
		count, isSummary := lines["zk_cnt_"+family]
		switch {
		case !isSummary:
			p.add("", s)
		case statistic == "sum": // the other statistics cover the server's whole life
			p.add("", series{family: "zk_" + family, kind: record.Histogram, value: s.value, count: count.value})
		}
	}
}

func (p page) readInfo(text string) {
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(line, ":")
		p.addText(name, value)
		for field := range strings.SplitSeq(value, ",") {
			if key, value, found := strings.Cut(field, "="); found && len(name) <= maxPrefix && len(p) <= maxSeries {
				p.addText(name+"."+key, value)
			}
		}
	}
}

func (p page) readJSON(prefix string, text []byte, depth int) error {
	const maxDepth = 8
	var object map[string]json.RawMessage
	if err := json.Unmarshal(text, &object); err != nil {
		return errors.New("the response is not a JSON object")
	}
	for name, value := range object {
		if len(p) > maxSeries {
			break
		}
		if value[0] != '{' {
			p.addText(prefix+name, string(value))
		} else if depth < maxDepth && len(prefix)+len(name) <= maxPrefix {
			if err := p.readJSON(prefix+name+".", value, depth+1); err != nil {
				return err
			}
		}
	}
	return nil
}
