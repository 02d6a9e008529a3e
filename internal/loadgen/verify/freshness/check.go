package freshness

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"
)

// Result describes the reads of a phase.
type Result struct {
	Reads                    int64 // all that were offered to the recorders
	Checked, Stale, Backward int64 // in the sample
	// The fractions weigh each thread's sample by the number of reads that it stands for.
	StaleFraction, BackwardFraction float64
	P99, Max                        time.Duration // of the age of the stale reads

	KeysSampled bool
	Contended   bool    // a key was both read and overwritten; otherwise no read could be stale
	Worst       Anomaly // the oldest stale read, or else a read that went backwards
}

// Anomaly is a read that returned an overwritten value.
type Anomaly struct {
	Thread int
	Start  time.Duration
	Value  Stamp
}

// beforePhase is the time of the writes of earlier phases.
const beforePhase = time.Duration(math.MinInt64)

type weightedAge struct {
	age    time.Duration
	weight float64
}

// Check judges the reads of all threads of a run. The recorders are indexed by thread.
func Check(recorders []*Recorder) (result Result) {
	keys := recorders[0].keys()
	for _, r := range recorders {
		keys = keys.Common(r.keys())
		result.Reads += r.AllReads
	}
	result.KeysSampled = keys.Share() < 1
	byKey := overwritesOf(recorders)
	var ages []weightedAge
	var all, stale, backward float64
	for thread, r := range recorders {
		weight := math.Ldexp(1, r.Halvings)  // each kept read stands for 2^Halvings reads
		newest := map[uint64]time.Duration{} // by key, the latest start of a write that the thread has read
		for _, got := range r.Reads {
			if !keys.Has(got.Key) || got.Value.Thread >= len(recorders) {
				continue
			}
			w, later := recorders[got.Value.Thread].find(got), byKey[got.Key]
			result.Checked++
			result.Contended = result.Contended || later != nil
			all += weight
			if since := later.after(w.Ack); since < got.Start {
				age := got.Start - since
				result.Stale++
				stale += weight
				ages = append(ages, weightedAge{age, weight})
				if age > result.Max {
					result.Max, result.Worst = age, Anomaly{thread, got.Start, got.Value}
				}
			}
			switch seen, known := newest[got.Key]; {
			case !known || w.Start > seen:
				newest[got.Key] = w.Start
			case w.Ack < seen:
				result.Backward++
				backward += weight
				if result.Stale == 0 {
					result.Worst = Anomaly{thread, got.Start, got.Value}
				}
			}
		}
	}
	if all > 0 {
		result.StaleFraction = stale / all
		result.BackwardFraction = backward / all
		result.P99 = ageAt(ages, 0.99*stale)
	}
	return result
}

// find returns the write whose value a read returned. If nothing is known about that write, its
// times prove nothing.
func (r *Recorder) find(got read) write {
	number := got.Value.Number
	if r.Settled <= number && number < r.First {
		return write{Start: beforePhase, Ack: beforePhase}
	}
	i, found := slices.BinarySearchFunc(r.Writes, number, func(w write, number int64) int { return cmp.Compare(w.Number, number) })
	if !found || r.Writes[i].Key != got.Key {
		return write{Start: beforePhase, Ack: Unacknowledged}
	}
	return r.Writes[i]
}

// overwrites holds the acknowledged writes of one key, in order of their starts. Each Ack is the
// earliest acknowledgement of that write and all later ones.
type overwrites []write

func overwritesOf(recorders []*Recorder) map[uint64]overwrites {
	byKey := map[uint64]overwrites{}
	for _, r := range recorders {
		for _, w := range r.Writes {
			if w.Ack != Unacknowledged {
				byKey[w.Key] = append(byKey[w.Key], w)
			}
		}
	}
	for _, writes := range byKey {
		slices.SortFunc(writes, func(a, b write) int { return cmp.Compare(a.Start, b.Start) })
		for i := len(writes) - 2; i >= 0; i-- {
			writes[i].Ack = min(writes[i].Ack, writes[i+1].Ack)
		}
	}
	return byKey
}

// after returns the earliest acknowledgement of a write that began after the given time.
func (o overwrites) after(ack time.Duration) time.Duration {
	if i := sort.Search(len(o), func(i int) bool { return o[i].Start > ack }); i < len(o) {
		return o[i].Ack
	}
	return Unacknowledged
}

// ageAt returns the smallest age up to which the weights add up to `rank`, or 0 without ages.
func ageAt(ages []weightedAge, rank float64) time.Duration {
	slices.SortFunc(ages, func(a, b weightedAge) int { return cmp.Compare(a.age, b.age) })
	for _, a := range ages {
		rank -= a.weight
		if rank <= 0 {
			return a.age
		}
	}
	return 0
}
