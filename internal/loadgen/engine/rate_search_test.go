package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// TestSearchFindsQueueCapacity simulates a single server with a service time of 2 ms.
func TestSearchFindsQueueCapacity(t *testing.T) {
	const serves, lasts = int64(2 * time.Millisecond), int64(400 * time.Millisecond)
	for want, phase := range map[float64]load.Phase{
		500: {Rate: 50, RateTo: 10_000, Until: &load.Bound{Of: "p90", Below: 30 * time.Millisecond}},
		300: {Rate: 50, RateTo: 300, Until: &load.Bound{Of: "p90", Below: 30 * time.Millisecond}},
		0:   {Rate: 1000, RateTo: 2000, Until: &load.Bound{Of: "p90", Below: 30 * time.Millisecond}},
	} {
		s, tries := newSearch(phase), 0
		for rate, ok := s.next(); ok; rate, ok = s.next() {
			if tries++; tries > 12 {
				t.Fatalf("it does not end between %g and %g a second", s.kept, s.broken)
			}
			s.begin()
			var end, unstarted int64
			for i := range int64(rate * float64(lasts) / 1e9) {
				intended := int64(float64(i) / rate * 1e9)
				start := max(intended, end)
				if start >= lasts {
					unstarted++
					continue
				}
				end = start + serves
				s.observe([]sample.Sample{{Op: sample.OpGet, Intended: intended, Start: start, Latency: serves}})
			}
			s.end(rate, unstarted)
		}
		if s.kept < want/searchClose || s.kept > want*searchClose {
			t.Errorf("%g arrivals a second are kept, want %g", s.kept, want)
		}
	}
}

// With too few samples for a percentile, the search uses the maximum latency, so that a
// latency above the target is not ignored.
func TestFewOperationsDoNotHideMissedLatencyTarget(t *testing.T) {
	for operations, want := range map[int]bool{50: false, 99: false, 200: true} {
		s := newSearch(load.Phase{Rate: 100, RateTo: 200, Until: &load.Bound{Of: "p99", Below: 5 * time.Millisecond}})
		for i := range operations {
			latency := int64(time.Millisecond)
			if i == 0 {
				latency = int64(8 * time.Millisecond)
			}
			s.observe([]sample.Sample{{Op: sample.OpGet, Intended: int64(i) * 1e6, Start: int64(i) * 1e6, Latency: latency}})
		}
		if kept, why := s.end(100, 0); kept != want || s.few == want {
			t.Errorf("%d operations: kept %v, few %v, %s", operations, kept, s.few, why)
		}
	}
}

func TestSearchJudgesLocksAndUnlocksApart(t *testing.T) {
	for _, c := range []struct {
		slowOp sample.Op
		slow   int // of 1,000
		want   bool
	}{{sample.OpLock, 5, true}, {sample.OpLock, 15, false}, {sample.OpUnlock, 5, true}, {sample.OpUnlock, 15, false}} {
		s := newSearch(load.Phase{Rate: 100, RateTo: 200, Until: &load.Bound{Of: "p99", Below: 5 * time.Millisecond}})
		for i := range 1000 {
			for _, op := range []sample.Op{sample.OpLock, sample.OpUnlock} {
				latency := time.Millisecond
				if op == c.slowOp && i < c.slow {
					latency = 8 * time.Millisecond
				}
				s.observe([]sample.Sample{{Op: op, Latency: int64(latency)}})
			}
		}
		if kept, why := s.end(100, 0); kept != c.want {
			t.Errorf("%+v: %s", c, why)
		}
	}
}

// A write has 200 watchers here, so pooled samples would hide 200 of 1,000 bad writes.
func TestSearchJudgesRequestsAndWatchEventsApart(t *testing.T) {
	const writes, watchers = 1000, 200
	good := sample.Sample{Latency: int64(time.Millisecond)}
	slow := sample.Sample{Latency: int64(8 * time.Millisecond)}
	failed := sample.Sample{Latency: int64(time.Millisecond), Status: sample.Unavailable}
	for _, badOp := range []sample.Op{sample.OpSet, sample.OpWatch} {
		for _, bad := range []sample.Sample{slow, failed} {
			for badWrites, want := range map[int]bool{0: true, 5: true, 15: false, 200: false} {
				s := newSearch(load.Phase{Rate: 100, RateTo: 200, Until: &load.Bound{Of: "p99", Below: 5 * time.Millisecond}})
				for i := range writes {
					for op, count := range map[sample.Op]int{sample.OpSet: 1, sample.OpWatch: watchers} {
						one := good
						if op == badOp && i < badWrites {
							one = bad
						}
						one.Op = op
						s.observe(slices.Repeat([]sample.Sample{one}, count))
					}
				}
				if kept, why := s.end(100, 0); kept != want {
					t.Errorf("%s is %+v for %d writes: %s", badOp, bad, badWrites, why)
				}
			}
		}
	}
}
