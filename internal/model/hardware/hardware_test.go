package hardware

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestLimit(t *testing.T) {
	const ms = float64(time.Millisecond)
	unknown := math.NaN()
	for name, c := range map[string]struct {
		Evidence
		want Limit
	}{
		"nothing measured":              {Evidence{unknown, unknown, unknown, unknown, unknown, unknown, 2, unknown}, Unknown},
		"one thread on a fast disk":     {Evidence{0.45, 0.1, 0.3, 0.1 * ms, unknown, 0.4 * ms, 2, unknown}, Unknown},
		"saturated cores":               {Evidence{0.95, 0.2, 0.7, 0.2 * ms, unknown, 5 * ms, 2, unknown}, CPU},
		"group commit on shared cores":  {Evidence{0.78, 0.16, 0.66, 1.3 * ms, unknown, 16 * ms, 2, unknown}, CPU},
		"busy cores and a busier disk":  {Evidence{0.78, 0.16, 1, 3 * ms, unknown, 16 * ms, 2, unknown}, Disk},
		"neither is busy enough":        {Evidence{0.7, 0.16, 0.66, 0.3 * ms, unknown, 2 * ms, 2, unknown}, Unknown},
		"much syncing on unknown cores": {Evidence{unknown, 0.1, 0.7, ms, unknown, 2 * ms, 2, unknown}, Disk},
		"starved generator":             {Evidence{0.95, 0.95, unknown, unknown, unknown, ms, 2, unknown}, Generator},
		"slow disk":                     {Evidence{0.2, 0.05, 0.45, 3 * ms, 0, 7 * ms, 2, unknown}, Disk},
		"some syncing on unknown cores": {Evidence{unknown, 0.1, 0.45, ms, unknown, 2 * ms, 2, unknown}, Unknown},
		"long distance":                 {Evidence{0.1, 0.05, 0.02, 0.1 * ms, 10 * ms, 11 * ms, 2, unknown}, Network},
		"busy log at a long distance":   {Evidence{0.1, 0.05, 0.9, 3 * ms, 20 * ms, 28 * ms, 2, unknown}, Network},
		"slow disk at a short distance": {Evidence{0.1, 0.05, 0.7, 3 * ms, 2 * ms, 6 * ms, 2, unknown}, Disk},
		"a quota that is used up":       {Evidence{0.4, 0.1, 0.9, 3 * ms, unknown, 16 * ms, 2, 0.9}, Quota},
		"a quota with time to spare":    {Evidence{0.2, 0.05, 0.45, 3 * ms, 0, 7 * ms, 2, 0.1}, Disk},
		"local reads":                   {Evidence{0.5, 0.2, 0, unknown, 10 * ms, 0.2 * ms, 2, unknown}, Unknown},
	} {
		if got := c.Limit(); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
	if Prevailing([]Limit{Disk, CPU}) != Unknown || Prevailing([]Limit{Disk, CPU, Disk}) != Disk || Prevailing(nil) != Unknown {
		t.Error("a limit must have a majority")
	}
}

func TestIdleCoresDoNotChangeTheLimit(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	seen := map[Limit]bool{}
	for range 2000 {
		busy := 12 * math.Pow(random.Float64(), 3)
		e := Evidence{Disk: random.Float64(), Sync: random.Float64(), RoundTrip: random.Float64(), Latency: 1}
		limits := map[Limit]bool{}
		for _, cores := range []float64{2, 16, 128} {
			e.Cores = cores
			e.CPU = busy / cores
			if !Contended(e.CPU) {
				limits[e.Limit()] = true
				seen[e.Limit()] = true
			}
		}
		if len(limits) != 1 {
			t.Fatalf("%.2f busy cores and %+v have the limits %v", busy, e, limits)
		}
	}
	if !seen[Disk] || !seen[Network] || !seen[Unknown] {
		t.Errorf("only the limits %v occurred", seen)
	}
}

func TestLimitOnMachinesOfEverySize(t *testing.T) {
	for _, cores := range []float64{2, 16, 128} {
		for name, c := range map[string]struct {
			Evidence
			want Limit
		}{
			"one thread on a fast disk": {Evidence{CPU: 1.1 / cores, Disk: 0.33}, Unknown},
			"one thread on a slow disk": {Evidence{CPU: 0.5 / cores, Disk: 0.44}, Disk},
			"a log that never rests":    {Evidence{CPU: 0.5, Disk: 0.95}, Disk},
			"contended cores":           {Evidence{CPU: 0.8, Disk: 0.5}, CPU},
			"saturated cores":           {Evidence{CPU: 0.95, Disk: 1}, CPU},
			"a saturated generator":     {Evidence{CPU: 0.95, Generator: 0.92}, Generator},
		} {
			c.Cores = cores
			if got := c.Limit(); got != c.want {
				t.Errorf("%s, of %v cores: got %s, want %s", name, cores, got, c.want)
			}
		}
	}
}

func TestDivideCores(t *testing.T) {
	alone := func(cpu string) string { return cpu }
	adjacent := func(cpu string) string { return string(cpu[0] &^ 1) } // 0 and 1 are siblings
	apart := func(cpu string) string { return string(cpu[0] &^ 4) }    // 0 and 4 are siblings
	for name, c := range map[string]struct {
		list     string
		siblings func(string) string
		each     int
		quota    float64
		want     string // the CPUs of three nodes and the load generator; empty if refused
	}{
		"no siblings":            {"0-3,8,10-12", alone, 2, 0, "0,1 2,3 8,10 11,12"},
		"none to spare":          {"0-5", alone, 2, 0, ""},
		"siblings stay together": {"0-7", apart, 2, 0, "0,4 1,5 2,6 3,7"},
		"siblings stay idle":     {"0-7", adjacent, 1, 0, "0 2 4 6,7"},
		"too few physical cores": {"0-3", adjacent, 1, 0, ""},
		"within the quota":       {"0-63", alone, 1, 5.5, "0 1 2 3,4"},
		"beyond the quota":       {"0-63", alone, 1, 3.5, ""},
	} {
		physical, err := physicalCores(c.list, c.siblings)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		cores, err := divide(physical, 3, c.each, c.quota)
		if err == nil {
			got = strings.Join([]string{cores.OnNode(0, nil)[2], cores.OnNode(1, nil)[2], cores.OnNode(2, nil)[2], cores.MoveToSpare(1)[4]}, " ")
		}
		if got != c.want {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, c.want)
		}
	}
	for _, list := range []string{"", "0-x"} {
		if _, err := physicalCores(list, alone); err == nil {
			t.Errorf("accepted %q", list)
		}
	}
}

func TestNames(t *testing.T) {
	if l, err := Find("three-zones"); err != nil || l.Disk == 0 || l.Fsync != 0 || l.Distance == 0 {
		t.Error(l, err)
	}
	if _, err := Find("clod"); err == nil || !strings.Contains(err.Error(), "slow-cloud") {
		t.Error(err)
	}
}

func TestWaitsUseTheAchievedLatency(t *testing.T) {
	const ms = time.Millisecond
	samples := func(low, high time.Duration) []Sample {
		return []Sample{
			{Fsync: ms, Sync: float64(low), Latency: float64(2*low + ms)},
			{Fsync: 3 * ms, Sync: float64(high), Latency: float64(2*high + ms)},
			{Fsync: 3 * ms, Round: 1, Latency: 1},
		}
	}
	if waits, _, _ := SyncWaits(samples(3*ms/2, 3*ms)); !slices.Equal(waits, []float64{2}) {
		t.Error(waits)
	}
	if waits, _, _ := SyncWaits(samples(5*ms, 5*ms+1)); len(waits) > 0 {
		t.Errorf("a disk that is slower than both requests gave %v", waits)
	}
	if waits, _, _ := RoundTripWaits(samples(ms, 3*ms)); len(waits) > 0 {
		t.Errorf("a single distance gave %v", waits)
	}
}
