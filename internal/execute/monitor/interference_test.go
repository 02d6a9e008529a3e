package monitor

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// The snapshots are 4 s apart, and the phase lasts 1.5 s. Without prorating, 4 CPU seconds
// would be 2.67 of 2 cores.
func TestBackgroundLoadIsAveragedOverTheTimeBetweenSnapshots(t *testing.T) {
	i := NewInterference(record.Environment{Cores: 2}, func() func() *record.Surroundings {
		return func() *record.Surroundings { return &record.Surroundings{ForeignCPUSeconds: 4} }
	}, false)
	i.Start(0)
	i.wall = i.wall.Add(-4 * time.Second)
	s, warnings := i.End(1500 * time.Millisecond)
	if len(warnings) != 1 || warnings[0].Code != "background-load" || warnings[0].Numbers["used"] > 1 || s.ForeignCPUSeconds > 1.5 {
		t.Errorf("%+v, %+v", s, warnings)
	}
}

func TestMoreCPUTimeThanCoresIsUnknownLoad(t *testing.T) {
	for _, c := range []struct {
		measured record.Surroundings
		want     string
	}{
		{record.Surroundings{ForeignCPUSeconds: 2}, "background-load"},
		{record.Surroundings{ForeignCPUSeconds: 2.67}, "cpu-accounting"},
		{record.Surroundings{StolenCPUSeconds: 2.67}, "cpu-accounting"},
	} {
		warnings := place{environment: record.Environment{Cores: 2}}.interferenceWarnings(c.measured, time.Second, false)
		if len(warnings) != 1 || warnings[0].Code != c.want {
			t.Errorf("%+v: %+v, want %s", c.measured, warnings, c.want)
		}
	}
}

func TestAPhaseOfOneSecondIsCheckedEvenIfItEndsEarly(t *testing.T) {
	busy := record.Surroundings{ForeignCPUSeconds: 0.5}
	for took, want := range map[time.Duration]int{999600 * time.Microsecond: 1, 900 * time.Millisecond: 0} {
		warnings := place{environment: record.Environment{Cores: 2}}.interferenceWarnings(busy, took, false)
		if len(warnings) != want {
			t.Errorf("%s: %+v, want %d warnings", took, warnings, want)
		}
	}
}
