package quota

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

func phaseOf(op sample.Op, change func(*load.Phase)) load.Phase {
	phase := load.Phase{Name: op.String(), Mix: []load.Share{{Op: op, Weight: 1}}}
	change(&phase)
	return phase
}

func writerOf(cost driver.WriteCost, phases ...load.Phase) Writer {
	l := &load.Load{Keys: load.Keys{Space: load.SpaceThread}, Values: load.Values{Size: 1000 - keyName}, Phases: phases}
	return Writer{Load: l, Threads: 2, Cost: cost}
}

func TestVolume(t *testing.T) {
	counted := func(p *load.Phase) { p.Ops = 50 }
	cycle := []load.Phase{phaseOf(sample.OpCreate, counted), phaseOf(sample.OpSet, counted), phaseOf(sample.OpDelete, counted), phaseOf(sample.OpCreate, counted)}
	for name, c := range map[string]struct {
		cost driver.WriteCost
		want Volume
	}{
		"history":       {driver.WriteCost{Copies: 1, History: true}, Volume{Fixed: 304_800, Transient: 2000}},
		"deletes free":  {driver.WriteCost{Copies: 1}, Volume{Fixed: 100_000, Transient: 2000}},
		"tombstones":    {driver.WriteCost{Copies: 1, Tombstones: true}, Volume{Fixed: 104_800, Transient: 2000}},
		"recent writes": {driver.WriteCost{Copies: 1, Recent: 10, RecentCopies: 2}, Volume{Fixed: 100_000, Transient: 22_000}},
	} {
		if got := writerOf(c.cost, cycle...).Volume(); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

func TestRenewalsNeedSpace(t *testing.T) {
	for op, leases := range map[sample.Op]float64{sample.OpGet: 100, sample.OpLock: 102} {
		phase := phaseOf(op, func(p *load.Phase) { p.LiveClients, p.Rate, p.For = 100, 1, 10*time.Second })
		free := writerOf(driver.WriteCost{Copies: 1, History: true}, phase).Volume()
		charged := writerOf(driver.WriteCost{Copies: 1, History: true, LeasePerSecond: 50}, phase).Volume()
		if got := charged.Fixed - free.Fixed; got != leases*10*50 {
			t.Errorf("%s: the renewals take %v bytes, want those of %v leases", op, got, leases)
		}
	}
}

func TestConnections(t *testing.T) {
	l := writerOf(driver.WriteCost{}, phaseOf(sample.OpSet, func(p *load.Phase) { p.LiveClients, p.Watchers = 100, 10 })).Load
	for name, c := range map[string]struct {
		limit                  driver.ConnectionLimit
		endpoints, hosts, want int
	}{
		"one for each session": {driver.ConnectionLimit{}, 1, 2, 120},
		"leases and watches":   {driver.ConnectionLimit{PerLease: 1, PerWatch: 1}, 1, 1, 230},
		"spread":               {driver.ConnectionLimit{PerAddress: true}, 3, 2, 20},
		"shared connections":   {driver.ConnectionLimit{Shared: 4, PerWatch: 1}, 1, 2, 18},
		"one primary":          {driver.ConnectionLimit{OneServer: true}, 3, 1, 120},
	} {
		if got := Connections(c.limit, l, 10, c.endpoints, c.hosts) - ownConnections; got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}
