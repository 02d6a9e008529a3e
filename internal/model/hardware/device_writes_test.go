package hardware

import (
	"math"
	"testing"
	"time"
)

func TestEveryProbeOfADiskGivesItsLatency(t *testing.T) {
	const disk = 3 * time.Millisecond
	write := float64(DeviceWrite(disk))
	for name, got := range map[string]float64{
		"fio":           DiskFromLog(float64(disk), 2300),
		"small records": DiskFromLog(1.125*write, 256), // one sync in 16 commits
		"large records": DiskFromLog(3*write, 1<<20),
		"appends":       DiskFromAppend(3 * write),
	} {
		if math.Abs(got/float64(disk)-1) > 0.001 {
			t.Errorf("%s: got %v", name, time.Duration(got))
		}
	}
}

func TestDeviceWriteWaits(t *testing.T) {
	const ms = time.Millisecond
	// An operation waits for two syncs of three writes each.
	sample := func(disk, realWrite time.Duration) Sample {
		sync := 3 * float64(max(DeviceWrite(disk), realWrite))
		return Sample{Disk: disk, Sync: sync, Latency: 2*sync + float64(ms)}
	}
	for _, low := range []time.Duration{0, ms} {
		if waits, _, _ := DeviceWriteWaits([]Sample{sample(low, ms/10), sample(3*ms, ms/10)}); len(waits) != 1 || math.Abs(waits[0]-6) > 0.01 {
			t.Errorf("from %v: got %v, want 6", low, waits)
		}
		if waits, _, _ := DeviceWriteWaits([]Sample{sample(low, 5*ms), sample(3*ms, 5*ms)}); len(waits) != 0 {
			t.Errorf("from %v on a slow real disk: got %v", low, waits)
		}
	}
}
