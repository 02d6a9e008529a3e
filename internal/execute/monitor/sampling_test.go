package monitor

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

func TestWarnsAboutCPUSaturation(t *testing.T) {
	cases := map[string]struct {
		client, nodes, inSlices float64
		want                    string
	}{
		"idle":                {0.2, 0.3, 0, ""},
		"client":              {1.9, 0, 0, "the load generator used 95 % of 2 cores"},
		"machine":             {0.9, 1.06, 0, "the load generator and the nodes together used 98 % of 2 cores"},
		"paired":              {0.9, 3.3, 1.96, "the load generator and the nodes together used 98 % of 2 cores"},
		"busy between slices": {0.5, 1.7, 1.2, ""},
	}
	for name, c := range cases {
		u := usage{measuring: time.Now().Add(-time.Minute)}
		if c.inSlices > 0 {
			u.sliced = &SlicedCPU{}
			u.sliced.Add(3*c.inSlices, 3*time.Second)
		}
		for second := range 3 {
			u.add(record.NodeSecond{Node: "node-1", Second: second, Seconds: 1, CPUSeconds: c.nodes / 2})
			u.add(record.NodeSecond{Node: "node-2", Second: second, Seconds: 1, CPUSeconds: c.nodes / 2})
			u.add(record.NodeSecond{Node: record.ClientNode, Second: second, Seconds: 1, CPUSeconds: c.client})
		}
		if got := strings.Join(warning.Texts(u.warnings(record.Environment{Cores: 2})), ""); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: %q", name, got)
		}
	}
	warming := usage{}
	warming.phase(true)
	warming.add(record.NodeSecond{Node: record.ClientNode, CPUSeconds: 9})
	if got := warming.warnings(record.Environment{Cores: 2}); got != nil {
		t.Errorf("a warm-up is warned of: %v", got)
	}
}

func TestNotesDiskReadsOfMeasuredNodes(t *testing.T) {
	for name, c := range map[string]struct {
		warmup bool
		node   string
		bytes  int64
		want   string
	}{
		"measured":       {false, "node-1", 12 << 20, "the nodes read 24.0 MiB from disk"},
		"few":            {false, "node-1", 1 << 20, ""},
		"warm-up":        {true, "node-1", 12 << 20, ""},
		"load generator": {false, record.ClientNode, 12 << 20, ""},
	} {
		var u usage
		u.phase(c.warmup)
		for second := range 2 {
			u.add(record.NodeSecond{Node: c.node, Second: second, Seconds: 1, ReadBytes: c.bytes})
		}
		if got := strings.Join(warning.Texts(u.warnings(record.Environment{Cores: 2})), ""); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: %q", name, got)
		}
	}
}
