package exchange_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"
	"golang.org/x/perf/benchfmt"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// The fixture's runs overlap in time, as paired runs do.
func TestHistogramLogsNeverGoBackInTime(t *testing.T) {
	a := measured(t, 2)
	for _, of := range []exchange.Of{exchange.Summaries, exchange.Seconds} {
		log := hdrhistogram.NewHistogramLogReader(strings.NewReader(written(t, a, of, exchange.HDRLog)))
		var starts []int64
		for {
			h, err := log.NextIntervalHistogram()
			if err != nil {
				t.Fatal(err)
			}
			if h == nil {
				break
			}
			starts = append(starts, h.StartTimeMs())
		}
		if len(starts) < 16 || !slices.IsSorted(starts) || starts[0] == starts[len(starts)-1] {
			t.Errorf("%s: the intervals start at %v", of, starts)
		}
	}
}

func benchfmtResults(t *testing.T, c *comparison.Comparison) (all []*benchfmt.Result) {
	t.Helper()
	var out bytes.Buffer
	if _, err := exchange.WriteBenchfmt(&out, c); err != nil {
		t.Fatal(err)
	}
	for in := benchfmt.NewReader(&out, ""); in.Scan(); {
		switch r := in.Result().(type) {
		case *benchfmt.Result:
			all = append(all, r.Clone())
		case *benchfmt.SyntaxError:
			t.Fatal(r)
		}
	}
	return all
}

func TestBenchfmtHasOneLinePerReusedCluster(t *testing.T) {
	runs := strings.Repeat(`{"store":"etcd"},{"store":"zoo=keeper/2"},`, 3)
	c := compared(t, measuredBy(t, 3, `{"version":1,"reuse_clusters":true,"runs":[`+strings.TrimSuffix(runs, ",")+`]}`), "")
	var got, want []float64
	for _, r := range benchfmtResults(t, c) {
		throughput, _ := r.Value("ops/s")
		got = append(got, throughput)
	}
	for _, s := range c.Workloads[0].Series {
		for _, o := range s.Operations {
			want = append(want, o.Throughput.Value)
		}
	}
	if len(want) != 4 || !slices.Equal(got, want) {
		t.Errorf("the lines have the throughputs %v, want the medians %v", got, want)
	}
}

// Each workload has other keys that distinguish its series, and two operations differ only in case.
const unevenWorkloads = `store,workload,threads,label.disk,phase,op,ops,throughput,p50_ns
a,one,1,,mix,get,9000,5,100
a,one,8,,mix,get,9000,6,100
a,two,4,ssd,mix,get,9000,7,100
a,two,4,hdd,mix,get,9000,8,100
a,two,4,hdd,mix,GET,9000,9,100
`

func TestAllSeriesHaveTheSameKeys(t *testing.T) {
	a := opened(t)
	imported(t, a, given(t, unevenWorkloads, exchange.CSV))
	c := compared(t, a, "")

	var threads []string
	for _, r := range benchfmtResults(t, c) {
		threads = append(threads, r.GetConfig("threads"))
	}
	if slices.Sort(threads); !slices.Equal(threads, []string{"1", "4", "4", "4", "8"}) {
		t.Errorf("benchfmt has the thread counts %q", threads)
	}

	var out bytes.Buffer
	var document struct {
		DataItems []struct{ Labels map[string]string }
	}
	if err := errors.Join(exchange.WritePerfdash(&out, c), json.Unmarshal(out.Bytes(), &document)); err != nil {
		t.Fatal(err)
	}
	distinct := map[string]bool{}
	for _, item := range document.DataItems {
		distinct[fmt.Sprint(item.Labels)] = true
		if item.Labels["label.disk"] == "" || item.Labels["threads"] == "" ||
			!slices.Equal(slices.Sorted(maps.Keys(item.Labels)), slices.Sorted(maps.Keys(document.DataItems[0].Labels))) {
			t.Errorf("the dashboard cannot select %v", item.Labels)
		}
	}
	if len(distinct) != 5 {
		t.Errorf("5 results have %d sets of labels:\n%s", len(distinct), &out)
	}
}

func TestImportLimitsLabels(t *testing.T) {
	for _, n := range []int{limits.Labels.Int(), limits.Labels.Int() + 1} {
		var columns, config strings.Builder
		for i := range n {
			fmt.Fprintf(&columns, ",label.k%d", i)
			fmt.Fprintf(&config, "k%d: x\n", i)
		}
		for format, text := range map[exchange.Format]string{
			exchange.CSV:      "store,op,throughput" + columns.String() + "\ns,get,5" + strings.Repeat(",x", n) + "\n",
			exchange.Benchfmt: "store: s\n" + config.String() + "BenchmarkGet 1 5 ns/op\n",
		} {
			_, _, err := importFile("a", strings.NewReader(text), format, fromFile, shipped)
			if (err != nil) != (n > limits.Labels.Int()) || err != nil && !errors.Is(err, exchange.ErrGiven) {
				t.Errorf("%s with %d labels: %v", format, n, err)
			}
		}
	}
}
