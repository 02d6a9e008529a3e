package plotting_test

import (
	"encoding/csv"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/plot"
)

func TestCSVOverTimeSaysWhenAndInWhichExperiment(t *testing.T) {
	first := time.Date(2026, 11, 1, 2, 3, 4, 0, time.UTC)
	for name, c := range map[string]struct {
		experiments int
		apart       time.Duration
	}{"a few in a day": {3, time.Hour}, "many weeks": {20, 7 * 24 * time.Hour}} {
		var records []comparisontest.Record
		starts := map[string]string{}
		for i := range c.experiments {
			start := first.Add(time.Duration(i) * c.apart)
			starts[strconv.Itoa(i+1)] = start.Format(time.RFC3339)
			for run := range 6 {
				records = append(records, comparisontest.Record{
					Run: int64(len(records) + 1), Experiment: int64(i + 1), Repeat: run / 2, Started: start.Add(time.Duration(run/2) * time.Second),
					Store: []string{"etcd", "zookeeper"}[run%2], Nodes: 3, Threads: 1, Workload: "w", Op: "set", Ops: 5000, Throughput: float64(1000 + run),
				})
			}
		}
		compared := comparisontest.Compare(t, records)
		f, err := plot.History(compared, historygate.Of(compared.Comparison, 0), plot.Options{})
		if err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		if err := plotting.WriteCSV(&text, f); err != nil {
			t.Fatal(err)
		}
		lines, err := csv.NewReader(strings.NewReader(text.String())).ReadAll()
		const values = 3 // two stores and their ratio
		if err != nil || len(lines) != 1+values*c.experiments || !slices.Equal(lines[0][14:], []string{"warning", "time", "experiments"}) {
			t.Fatalf("%s: %v in\n%s", name, err, &text)
		}
		for i, line := range lines[1:] {
			experiment := strconv.Itoa(1 + i%c.experiments)
			if !slices.Equal(line[15:], []string{starts[experiment], experiment}) {
				t.Errorf("%s: %q is not of experiment %s at %s", name, line, experiment, starts[experiment])
			}
		}
	}
}
