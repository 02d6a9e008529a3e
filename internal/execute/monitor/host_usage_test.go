package monitor

import (
	"maps"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestUsageOfEachHost(t *testing.T) {
	whole := record.Environment{Cores: 4}
	processes := []record.Host{
		{Process: "client", Host: "pod", Environment: record.Environment{Cores: 64, CPULimit: 2}},
		{Process: "node-1", Host: "a", Environment: whole},
		{Process: "node-2", Host: "b", Environment: whole},
		{Process: "node-3", Host: "a", Environment: whole},
	}
	var u HostUsage
	for _, h := range processes {
		u.AddProcess(h)
	}
	report := u.Observe(func(record.NodeSecond) {})
	for second, cpu := range []float64{0, 1, 2, 1} {
		for _, h := range processes {
			if h.Host != "b" || second < 3 {
				report(record.NodeSecond{Node: h.Process, Second: second, Seconds: 1, CPUSeconds: cpu})
			}
		}
	}
	for from, want := range map[time.Duration]map[string]float64{
		1500 * time.Millisecond: {"cpu-busy@a": 0.75, "cpu-busy@b": 0.375, "cpu-busy@pod": 0.75, "cpu-busy": 0.75, "generator-busy": 0.75},
		3 * time.Second:         {"cpu-busy@a": 0.5, "cpu-busy@pod": 0.5, "generator-busy": 0.5},
		9 * time.Second:         {},
	} {
		if got := u.Values(from, from+time.Second); !maps.Equal(got, want) {
			t.Errorf("from %v: got %v, want %v", from, got, want)
		}
	}
}
