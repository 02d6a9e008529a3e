package hardware

import (
	"cmp"
	"slices"
	"time"
)

// Sample is the latency of one run of a setup.
type Sample struct {
	Latencies
	Round   int     // runs of one round are compared with each other
	Latency float64 // of an operation, in nanoseconds
	Sync    float64 // the achieved mean duration of a sync in nanoseconds, or 0 if that is unknown
}

// SyncWaits returns, for each round, by how many syncs an operation's latency grew between the two
// slowest disks. `from` and `to` are those disks.
func SyncWaits(samples []Sample) (waits []float64, from, to time.Duration) {
	return slopes(samples, func(s Sample) (x, other time.Duration) { return s.Fsync, s.Distance },
		func(low, high Sample) float64 { return syncGrowth(low, high, low.Fsync, high.Fsync) })
}

// syncGrowth returns how much longer the syncs of one sample took than those of another. It returns 0
// if the real disk is slower than both requests, because the samples then differ only by noise.
func syncGrowth(low, high Sample, from, to time.Duration) float64 {
	growth := cmp.Or(high.Sync, float64(to)) - cmp.Or(low.Sync, float64(from))
	if growth < float64(to-from)/2 {
		return 0
	}
	return growth
}

// DeviceWriteWaits is like [SyncWaits] for emulated disks, whose syncs differ in cost. It counts
// device writes instead.
func DeviceWriteWaits(samples []Sample) (waits []float64, from, to time.Duration) {
	return slopes(samples, func(s Sample) (x, other time.Duration) { return s.Disk, s.Distance }, deviceWriteGrowth)
}

func deviceWriteGrowth(low, high Sample) float64 {
	from, to := DeviceWrite(low.Disk), DeviceWrite(high.Disk)
	switch {
	case syncGrowth(low, high, from, to) == 0:
		return 0
	case from == 0 && high.Sync > 0: // the real disk's writes are shorter by the same factor as its syncs
		return float64(to) * (1 - low.Sync/high.Sync)
	}
	return float64(to - from)
}

// RoundTripWaits is like [SyncWaits], for the two longest distances.
func RoundTripWaits(samples []Sample) (waits []float64, from, to time.Duration) {
	return slopes(samples, func(s Sample) (x, other time.Duration) { return s.Distance, s.Storage() },
		func(low, high Sample) float64 { return float64(high.Distance - low.Distance) })
}

// slopes returns, for each round, the growth of an operation's latency divided by `growth`, between the two highest
// values of the emulated latency x. At low values, the cores hide some of the waits. The other emulated
// latency is held at its lowest value that allows a slope.
func slopes(
	samples []Sample,
	requested func(Sample) (x, other time.Duration),
	growth func(low, high Sample) float64,
) (waits []float64, from, to time.Duration) {
	values := map[time.Duration][]time.Duration{}
	for _, s := range samples {
		if x, other := requested(s); !slices.Contains(values[other], x) {
			values[other] = append(values[other], x)
		}
	}
	held := time.Duration(-1)
	for other, xs := range values {
		if len(xs) > 1 && (held < 0 || other < held) {
			held = other
		}
	}
	if held < 0 {
		return nil, 0, 0
	}
	xs := slices.Sorted(slices.Values(values[held]))
	from, to = xs[len(xs)-2], xs[len(xs)-1]
	at := func(s Sample, want time.Duration) bool { x, other := requested(s); return x == want && other == held }
	for _, high := range samples {
		i := slices.IndexFunc(samples, func(low Sample) bool { return low.Round == high.Round && at(low, from) })
		if i >= 0 && at(high, to) && growth(samples[i], high) > 0 {
			waits = append(waits, (high.Latency-samples[i].Latency)/growth(samples[i], high))
		}
	}
	return waits, from, to
}
