package scrape

import (
	"reflect"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
)

func gauge(family string, value float64) series {
	return series{family: family, kind: record.Gauge, value: value}
}

func counter(family string, value float64) series {
	return series{family: family, kind: record.Counter, value: value}
}

func histogram(family string, sum, count float64, buckets map[float64]float64) series {
	return series{family: family, kind: record.Histogram, value: sum, count: count, buckets: buckets}
}

func testCatalog(t testing.TB) *catalog {
	t.Helper()
	metric := func(name, kind string, scale float64, from ...string) driver.ServerMetric {
		return driver.ServerMetric{Name: name, Kind: kind, Topic: "disk", Label: name, Scale: scale, From: from}
	}
	c, err := newCatalog([]driver.ServerMetric{
		metric("requests", "counter", 0, "renamed", "calls"),
		metric("gets", "counter", 0, `calls{op="get"}`),
		metric("fsync", "histogram", 0.5, "sync"),
		metric("fsyncs", "counter", 0, "sync_count"),
		metric("absent", "gauge", 0, "absent"),
	})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

const prometheusPage = `# TYPE calls counter
calls{op="get"} 3
calls{op="put"} 4
# TYPE sync histogram
sync_bucket{le="1"} 2
sync_bucket{le="2"} 2
sync_bucket{le="4"} 5
sync_bucket{le="+Inf"} 6
sync_sum 20
sync_count 6
# TYPE gc summary
gc{quantile="0.5"} NaN
gc_sum 1.5
gc_count 2
untyped 7
undefined NaN
`

var parseCases = []struct {
	name    string
	format  driver.MetricsFormat
	text    string
	want    page
	wantErr string
}{
	{name: "prometheus", format: driver.MetricsPrometheus, text: prometheusPage, want: page{
		`calls{op="get"}`: counter("calls", 3), `calls{op="put"}`: counter("calls", 4),
		"sync": histogram("sync", 20, 6, map[float64]float64{1: 2, 4: 3}),
		"gc":   histogram("gc", 1.5, 2, nil), "untyped": gauge("untyped", 7),
	}},
	{name: "HTML", format: driver.MetricsPrometheus, text: "<html>\n", wantErr: "HTML"},
	{name: "empty", format: driver.MetricsPrometheus, wantErr: "empty"},
	{
		name: "mntr", format: driver.MetricsMntr,
		text: "zk_version\t3.9.3, built on\nzk_max_latency\t9\nzk_avg_fsynctime\t2.0\nzk_p99_fsynctime\t3\nzk_cnt_fsynctime\t4\nzk_sum_fsynctime\t8\n",
		want: page{"zk_max_latency": gauge("zk_max_latency", 9), "zk_fsynctime": histogram("zk_fsynctime", 8, 4, nil)},
	},
	{name: "mntr not whitelisted", format: driver.MetricsMntr, text: "mntr is not executed because it is not in the whitelist.\n", wantErr: "mntr is not executed"},
	{
		name: "info", format: driver.MetricsInfo,
		text: "+OK\r\n$80\r\n# Server\r\nredis_version:7.0.15\r\ncalls:5\r\nbig:inf\r\ndb0:keys=2,state=online\r\n\r\n+OK\r\n",
		want: page{"calls": counter("calls", 5), "db0.keys": gauge("db0.keys", 2)},
	},
	{name: "info without a password", format: driver.MetricsInfo, text: "-NOAUTH Authentication required.\r\n", wantErr: "NOAUTH"},
	{
		name: "json", format: driver.MetricsJSON,
		text: `{"mem": 1e3, "port": "4222", "list": [1], "on": true, "none": null, "a": {"b": {"c": -2}}}`,
		want: page{"mem": gauge("mem", 1000), "a.b.c": gauge("a.b.c", -2)},
	},
	{name: "json array", format: driver.MetricsJSON, text: "[1]", wantErr: "not a JSON object"},
	{name: "json too deep", format: driver.MetricsJSON, text: strings.Repeat(`{"a":`, 20) + "1" + strings.Repeat("}", 20), wantErr: "no metrics"},
	{name: "unknown format", format: "xml", text: "a 1\n", wantErr: `unknown format "xml"`},
}

func TestParse(t *testing.T) {
	for _, test := range parseCases {
		t.Run(test.name, func(t *testing.T) {
			got, err := testCatalog(t).parse(test.format, []byte(test.text), true)
			if (err != nil) != (test.wantErr != "") || err != nil && !strings.Contains(err.Error(), test.wantErr) {
				t.Fatalf("error = %v, want %q", err, test.wantErr)
			}
			if !reflect.DeepEqual(got, test.want) {
				t.Errorf("got  %v\nwant %v", got, test.want)
			}
		})
	}
}

// The filtered parse of periodic scrapes must give the same curated metrics as a full one.
func TestCurate(t *testing.T) {
	want := page{
		"requests": counter("requests", 7), "gets": counter("gets", 3), "fsyncs": counter("fsyncs", 6),
		"fsync": histogram("fsync", 10, 6, map[float64]float64{0.5: 2, 2: 3}),
	}
	for _, all := range []bool{true, false} {
		c := testCatalog(t)
		p, err := c.parse(driver.MetricsPrometheus, []byte(prometheusPage), all)
		if got := c.curate(p); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("all=%t: got %v, %v\nwant %v", all, got, err, want)
		}
	}
}

func TestChangeSinceEarlierState(t *testing.T) {
	type buckets = map[float64]float64
	for name, test := range map[string]struct {
		before, now, want series
		reset             bool
	}{
		"counter grows":      {counter("a", 3), counter("a", 10), counter("a", 7), false},
		"counter stays":      {counter("a", 3), counter("a", 3), counter("a", 0), false},
		"counter appears":    {series{}, counter("a", 3), counter("a", 3), false},
		"counter restarts":   {counter("a", 10), counter("a", 3), counter("a", 3), true},
		"gauge falls":        {gauge("a", 10), gauge("a", 3), gauge("a", 3), false},
		"histogram grows":    {histogram("a", 2, 2, buckets{1: 2}), histogram("a", 9, 4, buckets{1: 2, 4: 2}), histogram("a", 7, 2, buckets{4: 2}), false},
		"histogram restarts": {histogram("a", 2, 2, buckets{1: 2}), histogram("a", 3, 1, buckets{4: 1}), histogram("a", 3, 1, buckets{4: 1}), true},
	} {
		if got, reset := test.now.since(test.before); reset != test.reset || !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: got %v, reset %t; want %v, reset %t", name, got, reset, test.want, test.reset)
		}
	}
}

// For any response from a node, every series must be storable, and comparing a series with
// itself must show no change.
func FuzzParse(f *testing.F) {
	for _, test := range parseCases {
		f.Add(test.text)
	}
	c := testCatalog(f)
	f.Fuzz(func(t *testing.T, text string) {
		for _, format := range []driver.MetricsFormat{driver.MetricsPrometheus, driver.MetricsMntr, driver.MetricsInfo, driver.MetricsJSON} {
			for _, all := range []bool{true, false} {
				p, err := c.parse(format, []byte(text), all)
				if err != nil {
					continue
				}
				c.curate(p)
				for name, s := range p {
					change, reset := s.since(s)
					if !finite(s.value) || !finite(s.count) || reset || s.kind != record.Gauge && (change.value != 0 || len(change.buckets) > 0) {
						t.Errorf("%s: series %q is %v, and changed by %v since itself", format, name, s, change)
					}
				}
			}
		}
	})
}
