package workloads

import (
	"maps"
	"testing"
	"time"
)

func TestLongerFaultNamesTheParameters(t *testing.T) {
	for _, c := range []struct {
		workload, phase, fault string
		params, want           map[string]string
	}{
		{"leader-kill", "load", "kill:leader", nil, map[string]string{"down": "20s", "duration": "40s"}},
		{"leader-kill", "load", "kill:leader", map[string]string{"duration": "2m"}, map[string]string{"down": "20s"}},
		{"leader-pause", "load", "pause:leader", nil, map[string]string{"pause": "20s", "duration": "40s"}},
		{"partition-leader", "load", "partition:leader", nil, map[string]string{"lasts": "20s", "duration": "40s"}},
		{"leader-kill@2", "load", "pause:any", map[string]string{"faults": "pause:any@1s+2s"}, map[string]string{"faults": "pause:any@1s+20s", "duration": "35s"}},
		{"hunt-figure-8", "load", "kill:leader", nil, nil},
	} {
		d, err := Find(c.workload)
		if err != nil {
			t.Fatal(err)
		}
		if got := d.LongerFault(c.params, c.phase, c.fault, 20*time.Second); !maps.Equal(got, c.want) {
			t.Errorf("%s with %v: %v, want %v", c.workload, c.params, got, c.want)
		}
	}
}
