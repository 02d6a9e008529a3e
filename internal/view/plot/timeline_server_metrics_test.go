package plot

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestServerMetricPanels(t *testing.T) {
	at := func(seconds int, node, metric string, value, count float64) record.ServerSecond {
		return record.ServerSecond{Node: node, Metric: metric, At: time.Duration(seconds) * time.Second, Seconds: 2, Value: value, Count: count}
	}
	s := &servers{
		metrics: []record.ServerMetric{
			{Name: "commits", Kind: record.Counter, Label: "commits"},
			{Name: "fsync", Kind: record.Histogram, Unit: "seconds", Label: "fsync time"},
			{Name: "heap", Kind: record.Gauge, Unit: "bytes", Label: "heap"},
			{Name: "idle", Kind: record.Counter, Label: "elections"},
			{Name: "lacking", Kind: record.Counter},
		},
		phases: []record.ServerPhase{{Node: "a", Metric: "idle"}},
		seconds: []record.ServerSecond{
			at(2, "a", "commits", 10, 0), at(2, "a", "fsync", 1, 4), at(2, "a", "heap", mebi, 0), at(2, "b", "heap", 3*mebi, 0),
			at(4, "a", "heap", 2*mebi, 0), at(6, "a", "commits", 8, 0),
		},
	}
	for name, want := range map[string]string{
		"commits": "Commits per second: |1s=5 3s=0 |",
		"fsync":   "Mean fsync time: |1s=2.5e+08 3s=NaN |",
		"heap":    "Heap, MiB: |2s=1 4s=2 |2s=3 ",
		"idle":    "Elections per second: |1s=0 3s=0 |",
	} {
		metrics, err := s.named(name+","+name, 1)
		if err != nil || len(metrics) != 1 {
			t.Fatalf("%s: %v, %v", name, metrics, err)
		}
		p, lines := s.panel(metrics[0], float64(4*time.Second))
		got := p.YLabel + ": "
		for _, line := range lines {
			got += "|"
			for _, point := range line {
				got += fmt.Sprintf("%v=%v ", time.Duration(point.X), point.Y)
			}
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if _, err := s.named("lacking", 1); err == nil || !strings.HasSuffix(err.Error(), "choose from commits, fsync, heap, idle") {
		t.Errorf("a metric that no node published: %v", err)
	}
}

func TestServerMetricHasAGapWhileItsNodeIsDown(t *testing.T) {
	s := &servers{}
	var at time.Duration
	for _, length := range []time.Duration{time.Second, 12 * time.Second, time.Second} {
		at += length
		s.seconds = append(s.seconds, record.ServerSecond{Node: "a", Metric: "m", At: at, Seconds: length.Seconds(), Value: 5})
	}
	line := s.line("a", record.ServerMetric{Name: "m", Kind: record.Counter}, 1, float64(at))
	if line[0].Y != 5 || !math.IsNaN(line[1].Y) || line[2].Y != 5 {
		t.Errorf("got %v", line)
	}
}
