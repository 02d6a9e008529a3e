package workloads

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
)

func TestAShippedFaultIsHeldUnlessItHasADuration(t *testing.T) {
	const second = time.Second
	lengths := map[string]string{
		"leader-kill":        "down",
		"leader-pause":       "pause",
		"partition-leader":   "lasts",
		"partition-minority": "lasts",
		"disk-full":          "lasts",
	}
	for name, length := range lengths {
		d, err := Find(name)
		if err != nil {
			t.Fatal(err)
		}
		if d.Nodes != 3 {
			t.Errorf("%s has %d nodes", name, d.Nodes)
		}
		for _, c := range []struct {
			params         map[string]string
			lasts, longest time.Duration // a fault that is not held does not prolong its phase
		}{
			{nil, 30 * second, 35 * second},
			{map[string]string{length: "failover:2m"}, 120 * second, 125 * second},
			{map[string]string{"duration": "80s"}, 60 * second, 80 * second},
			{map[string]string{length: "2s"}, 2 * second, 0},
			{map[string]string{length: "25%"}, 5 * second, 0},
		} {
			l, _, err := d.Bind(c.params)
			if err != nil {
				t.Fatal(err)
			}
			phase := l.Phases[len(l.Phases)-1]
			held := c.longest > 0
			if phase.Faults[0].For != c.lasts || phase.UntilRecovered != c.longest || phase.Failover != held || phase.HoldsFault() != held {
				t.Errorf("%s with %v: %+v", name, c.params, phase)
			}
			if phase.SizesFailover() || phase.EndsWithFaults() {
				t.Errorf("%s with %v has the failover of a sizing", name, c.params)
			}
		}
	}
}

func TestNoShippedFaultOfASingleLeaderEndsOnATimer(t *testing.T) {
	definitions, err := All()
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range definitions {
		l, _, err := d.Bind(nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, phase := range l.Phases {
			if len(phase.Faults) != 1 || phase.LiveClients > 0 { // a fault that provokes lost leases must outlast the failover
				continue
			}
			f := phase.Faults[0]
			mayHitLeader := f.To == load.ToLeader || f.To == load.ToMinority
			if mayHitLeader && f.Do != load.SlowDisk && !f.Held {
				t.Errorf("%s: %s", d.Ref(), f)
			}
		}
	}
}
