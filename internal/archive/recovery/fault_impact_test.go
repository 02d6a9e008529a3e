package recovery

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

const (
	ms = time.Millisecond
	s  = time.Second
)

// load is the samples of a phase, by thread.
type load [][]sample.Sample

// all delivers the samples in small chunks, alternating between threads.
func (l load) all(take func(int, []sample.Sample)) error {
	for chunk := range slices.Max(append([]int{0}, lengths(l)...))/7 + 1 {
		for thread, samples := range l {
			if from := min(chunk*7, len(samples)); from < len(samples) {
				take(thread, samples[from:min(from+7, len(samples))])
			}
		}
	}
	return nil
}

func lengths(l load) []int {
	var all []int
	for _, samples := range l {
		all = append(all, len(samples))
	}
	return all
}

// steady simulates one thread that executes op in a closed loop, with a response every 10
// ms. There are no responses during the outages listed in `out`.
func steady(op sample.Op, until time.Duration, out ...[2]time.Duration) []sample.Sample {
	var samples []sample.Sample
	for at := time.Duration(0); at < until; {
		end := at + 10*ms
		for _, o := range out {
			if end > o[0] && at < o[1] {
				end = o[1]
			}
		}
		samples = append(samples, sample.Sample{Intended: int64(at), Start: int64(at), Latency: int64(end - at), Op: op})
		at = end
	}
	return samples
}

func faultsAt(at ...time.Duration) []record.Fault {
	var faults []record.Fault
	for _, moment := range at {
		faults = append(faults, record.Fault{Injected: moment})
	}
	return faults
}

func costs(t testing.TB, l load, faults []record.Fault, events ...record.Event) []*record.Recovery {
	t.Helper()
	found, err := Of(record.Phase{}, faults, events, l.all)
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestFaultImpact(t *testing.T) {
	failing := func(samples []sample.Sample, from, to time.Duration, status sample.Status) []sample.Sample {
		for i := range samples {
			if end := samples[i].End(); end > int64(from) && end <= int64(to) {
				samples[i].Status = status
			}
		}
		return samples
	}
	arriving := func() []sample.Sample { // open loop with an arrival every 10 ms; the store catches up at five times that rate
		var samples []sample.Sample
		free := time.Duration(0)
		for at := time.Duration(0); at < 20*s; at += 10 * ms {
			begin := max(at, free)
			if begin >= 8*s && begin < 10*s {
				begin = 10 * s
			}
			free = begin + 2*ms
			samples = append(samples, sample.Sample{Intended: int64(at), Start: int64(begin), Latency: int64(2 * ms), Op: sample.OpSet})
		}
		return samples
	}
	const early = 8*s + 2*ms // during an operation that started at 8 s
	for _, c := range []struct {
		name   string
		load   load
		faults []record.Fault
		want   []*record.Recovery
	}{
		{"an outage", load{steady(sample.OpSet, 20*s, [2]time.Duration{8*s + 3*ms, 9500 * ms})}, faultsAt(early), []*record.Recovery{{
			Outage: 1498 * ms, ThreadOutage: 1498 * ms, OutageBefore: 10 * ms, FirstAck: new(1508 * ms), Recovered: new(1490 * ms),
			RateBefore: 100, LostOps: 149, P99Before: 10 * ms, P99During: 1500 * ms, P99After: 10 * ms,
		}}},
		{"none", load{steady(sample.OpSet, 20*s)}, faultsAt(early), []*record.Recovery{{
			Outage: 10 * ms, ThreadOutage: 10 * ms, OutageBefore: 10 * ms, FirstAck: new(18 * ms), Recovered: new(time.Duration(0)),
			RateBefore: 100, P99Before: 10 * ms, P99During: 10 * ms, P99After: 10 * ms,
		}}},
		{"one that others go on in", load{
			steady(sample.OpSet, 20*s), steady(sample.OpSet, 20*s, [2]time.Duration{8*s + 3*ms, 9500 * ms}), steady(sample.OpGet, 20*s),
		}, faultsAt(early), []*record.Recovery{{
			Outage: 10 * ms, ThreadOutage: 1498 * ms, OutageBefore: 10 * ms, FirstAck: new(18 * ms), Recovered: new(1490 * ms),
			RateBefore: 300, LostOps: 149, P99Before: 10 * ms, P99During: 10 * ms, P99After: 10 * ms,
		}}},
		{"reads go on", load{
			steady(sample.OpSet, 20*s, [2]time.Duration{8*s + 3*ms, 9500 * ms}), steady(sample.OpGet, 20*s),
		}, faultsAt(early), []*record.Recovery{{
			Outage: 1498 * ms, ThreadOutage: 1498 * ms, OutageBefore: 10 * ms, FirstAck: new(1508 * ms), Recovered: new(1490 * ms),
			RateBefore: 200, LostOps: 149, Reads: 149, P99Before: 10 * ms, P99During: 10 * ms, P99After: 10 * ms,
		}}},
		{"it is never over", load{failing(steady(sample.OpSet, 20*s), 8*s, 30*s, sample.Unavailable)}, faultsAt(early), []*record.Recovery{{
			Outage: 11998 * ms, ThreadOutage: 11998 * ms, OutageBefore: 10 * ms, RateBefore: 100, LostOps: 1199.8, Unknown: 1200, P99Before: 10 * ms,
		}}},
		{"nothing was ever acknowledged", load{failing(steady(sample.OpSet, 20*s), 0, 30*s, sample.Conflict)}, faultsAt(early), []*record.Recovery{{
			Outage: 11998 * ms, ThreadOutage: 11998 * ms, OutageBefore: 8002 * ms, Failed: 1200,
		}}},
		{"nothing was written", load{steady(sample.OpGet, 20*s)}, faultsAt(early), []*record.Recovery{nil}},
		{"at the very end", load{steady(sample.OpSet, 20*s)}, faultsAt(20*s - 15*ms), []*record.Recovery{{
			Outage: 10 * ms, ThreadOutage: 10 * ms, OutageBefore: 10 * ms, FirstAck: new(15 * ms), RateBefore: 100, P99Before: 10 * ms, P99During: 10 * ms,
		}}},
		{"after the end", load{steady(sample.OpSet, 20*s)}, faultsAt(21 * s), []*record.Recovery{nil}},
		{"before there was a rate", load{steady(sample.OpSet, 20*s, [2]time.Duration{503 * ms, 2 * s})}, faultsAt(502 * ms), []*record.Recovery{{
			Outage: 1498 * ms, ThreadOutage: 1498 * ms, OutageBefore: 10 * ms, FirstAck: new(1508 * ms), P99Before: 10 * ms, P99During: 10 * ms,
		}}},
		{"two, and the rate is not back between them", load{steady(sample.OpSet, 30*s, [2]time.Duration{8*s + 3*ms, 9500 * ms}, [2]time.Duration{12*s + 3*ms, 13 * s})},
			faultsAt(12*s+2*ms, early), []*record.Recovery{ // in any order
				{
					Outage: 998 * ms, ThreadOutage: 998 * ms, OutageBefore: 10 * ms, FirstAck: new(1008 * ms), Recovered: new(990 * ms),
					RateBefore: 100, LostOps: 99, P99Before: 10 * ms, P99During: s, P99After: 10 * ms,
				},
				{
					Outage: 1498 * ms, ThreadOutage: 1498 * ms, OutageBefore: 10 * ms, FirstAck: new(1508 * ms),
					RateBefore: 100, LostOps: 149, P99Before: 10 * ms, P99During: 10 * ms,
				},
			}},
		{"two simultaneous faults", load{steady(sample.OpSet, 20*s, [2]time.Duration{8*s + 3*ms, 9500 * ms})}, faultsAt(19900*ms, 19900*ms), slices.Repeat([]*record.Recovery{{
			Outage: 10 * ms, ThreadOutage: 10 * ms, OutageBefore: 1500 * ms, FirstAck: new(10 * ms), RateBefore: 100, P99Before: 10 * ms, P99During: 10 * ms,
		}}, 2)},
	} {
		t.Run(c.name, func(t *testing.T) {
			if diff := cmp.Diff(c.want, costs(t, c.load, c.faults), nearly); diff != "" {
				t.Error(diff)
			}
		})
	}
	t.Run("an open loop", func(t *testing.T) {
		got := costs(t, load{arriving()}, faultsAt(8*s))[0]
		if got.Outage != 2*s+2*ms || *got.Recovered != 2*s || got.LostOps != 200 {
			t.Errorf("%+v", got)
		}
		// Operations due during the outage waited up to 2 s. The wait shrank while the
		// store caught up.
		if got.P99Before > 3*ms || got.P99During < 1900*ms || got.P99After < 100*ms {
			t.Errorf("p99 %v, %v, %v", got.P99Before, got.P99During, got.P99After)
		}
	})
	t.Run("watchers", func(t *testing.T) {
		told := func(acknowledged, delay time.Duration, status sample.Status) sample.Sample {
			return sample.Sample{Intended: int64(acknowledged), Start: int64(acknowledged), Latency: int64(delay), Op: sample.OpWatch, Status: status}
		}
		watcher := []sample.Sample{
			told(s, 3*ms, sample.OK), told(2*s, 2*ms, sample.OK), told(7990*ms, 5*ms, sample.OK), // baseline
			told(8*s, 2*s, sample.OK), told(9*s, s, sample.OK), told(11*s, 2*ms, sample.OK), told(9500*ms, 4*s, sample.Timeout),
			told(14*s, 4*ms, sample.OK), told(19*s, s, sample.Timeout),
		}
		got := costs(t, load{steady(sample.OpSet, 20*s, [2]time.Duration{8*s + 3*ms, 9500 * ms}), watcher}, faultsAt(8*s, 14*s))
		want := []record.Recovery{
			{WatchesMissed: new(int64(1)), WatchesLate: new(int64(2)), WatchDelay: new(2 * s), WatchDelayBefore: new(5 * ms)},
			{WatchesMissed: new(int64(1)), WatchesLate: new(int64(1)), WatchDelay: new(4 * ms), WatchDelayBefore: new(2 * ms)},
		}
		for i, r := range got {
			of := record.Recovery{WatchesMissed: r.WatchesMissed, WatchesLate: r.WatchesLate, WatchDelay: r.WatchDelay, WatchDelayBefore: r.WatchDelayBefore}
			if diff := cmp.Diff(want[i], of); diff != "" {
				t.Errorf("fault %d: %s", i, diff)
			}
		}
	})
	t.Run("sessions", func(t *testing.T) {
		got := costs(t, load{steady(sample.OpSet, 20*s)}, faultsAt(8*s, 12*s),
			record.Event{At: 7 * s, Kind: "session-lost"}, record.Event{At: 8 * s, Kind: "session-lost"}, record.Event{At: 9 * s, Kind: "session-expired"},
			record.Event{At: 9 * s, Kind: "session-resumed"}, record.Event{At: 12 * s, Kind: "session-lost"})
		if got[0].SessionsLost != 1 || got[0].SessionsExpired != 1 || got[1].SessionsLost != 1 || got[1].SessionsExpired != 0 {
			t.Errorf("%+v and %+v", got[0], got[1])
		}
	})
}

// TestImpossibleTimes uses timestamps that a corrupt archive might contain.
func TestImpossibleTimes(t *testing.T) {
	far := []sample.Sample{{Start: 1 << 60, Latency: 1, Op: sample.OpSet}}
	for _, c := range []struct {
		load   load
		faults []record.Fault
	}{
		{load{far}, faultsAt(8 * s)},
		{load{far}, faultsAt(1 << 59)},
		{load{steady(sample.OpSet, 20*s)}, faultsAt(1<<62, -1<<62)},
		{load{nil, steady(sample.OpWatch, 20*s)}, faultsAt(8 * s)},
		{load{}, faultsAt(8 * s)},
	} {
		costs(t, c.load, c.faults)
	}
}

// nearly compares durations within a histogram's precision.
var nearly = cmp.Comparer(func(a, b time.Duration) bool { return math.Abs(float64(a-b)) <= float64(max(a, b))/128 })

// TestMatchesNaiveImplementation compares OfEarlier with a direct implementation of its
// definitions. Of may differ only by omitting time without load.
func TestMatchesNaiveImplementation(t *testing.T) {
	back := 0
	for seed := range uint64(40) {
		rng := rand.New(rand.NewPCG(seed, 1))
		l, faults := random(rng)
		earlier, err := OfEarlier(record.Phase{}, faults, nil, l.all)
		if err != nil {
			t.Fatal(err)
		}
		current := costs(t, l, faults)
		for i, got := range earlier {
			want := plainly(l, faults, i)
			if (got == nil) != (want == nil) {
				t.Fatalf("seed %d, fault %d: %+v, want %+v", seed, i, got, want)
			}
			if got == nil {
				continue
			}
			checkOmitsOnlyIdleTime(t, *got, *current[i], !slices.ContainsFunc(slices.Concat(l...), func(s sample.Sample) bool { return s.Op == sample.OpWatch }))
			for _, outage := range []struct{ got, want *time.Duration }{{&got.Outage, &want.Outage}, {&got.OutageBefore, &want.OutageBefore}} {
				if *outage.want < 10*ms && *outage.got <= *outage.want { // below the 10 ms resolution
					*outage.got = *outage.want
				}
			}
			near := cmp.Comparer(func(a, b float64) bool { return math.Abs(a-b) < 1e-6 })
			if diff := cmp.Diff(want, got, nearly, near); diff != "" {
				t.Fatalf("seed %d, fault %d at %v: %s", seed, i, faults[i].Injected, diff)
			}
			if got.Recovered != nil && *got.Recovered > 0 {
				back++
			}
		}
	}
	if back < 10 {
		t.Errorf("only %d faults of all were recovered from: this tells little", back)
	}
}

// checkOmitsOnlyIdleTime compares the impact of a fault with that of OfEarlier. If `busy` is set, no thread pauses.
func checkOmitsOnlyIdleTime(t *testing.T, earlier, now record.Recovery, busy bool) {
	t.Helper()
	if now.Outage > earlier.Outage || now.ThreadOutage > earlier.ThreadOutage || now.OutageBefore > earlier.OutageBefore || now.LostOps > earlier.LostOps {
		t.Errorf("%+v exceeds %+v", now, earlier)
	}
	if busy && (now.Outage < earlier.Outage-time.Duration(established) || now.ThreadOutage != earlier.ThreadOutage) {
		t.Errorf("%+v hides a part of %+v", now, earlier)
	}
	earlier.Outage, earlier.OutageBefore = now.Outage, now.OutageBefore
	earlier.ThreadOutage = now.ThreadOutage
	earlier.LostOps = now.LostOps
	earlier.Reads = now.Reads
	if now.FirstAck == nil {
		earlier.FirstAck = nil
	}
	if diff := cmp.Diff(earlier, now); diff != "" {
		t.Error(diff)
	}
}

func upTo(rng *rand.Rand, maximum time.Duration) time.Duration {
	return time.Duration(rng.Int64N(int64(maximum)))
}

// random generates a multi-threaded load and faults, some of which cause outages.
func random(rng *rand.Rand) (load, []record.Fault) {
	const end = 18 * s
	var faults []record.Fault
	var out [][2]time.Duration
	for at := upTo(rng, 8*s); at < end+s; at += 50*ms + upTo(rng, 15*s) {
		faults = append(faults, record.Fault{Injected: at})
		begin := at + upTo(rng, 200*ms)
		out = append(out, [2]time.Duration{begin, begin + upTo(rng, 3*s)})
	}
	mix := []sample.Op{sample.OpSet, sample.OpGet, sample.OpLock, sample.OpWatch, sample.OpCreate}[:1+rng.IntN(5)]
	l := make(load, 1+rng.IntN(6))
	for thread := range l {
		usual := ms + upTo(rng, 30*ms)
		for at := upTo(rng, 20*ms); at < end; {
			took := usual/2 + upTo(rng, usual)
			status := sample.OK
			for _, o := range out {
				if at+took > o[0] && at < o[1] {
					took = o[1] - at + upTo(rng, 100*ms)
					if rng.IntN(2) == 0 {
						took, status = min(took, 300*ms), sample.Status(1+rng.IntN(int(sample.Other)))
					}
				}
			}
			intended := max(at-upTo(rng, 100*ms), 0)
			l[thread] = append(l[thread], sample.Sample{Intended: int64(intended), Start: int64(at), Latency: int64(took), Op: mix[rng.IntN(len(mix))], Status: status})
			at += took
		}
	}
	return l, faults
}

// plainly computes a fault's impact directly from the definitions, ignoring efficiency.
func plainly(l load, faults []record.Fault, of int) *record.Recovery {
	var all []sample.Sample
	wrote := false
	for _, samples := range l {
		for _, s := range samples {
			if s.Op != sample.OpWatch {
				all, wrote = append(all, s), wrote || s.Op.Writes()
			}
		}
	}
	if !wrote {
		return nil
	}
	var ends []int64 // end times of successful operations
	for _, s := range all {
		if s.Status == sample.OK {
			ends = append(ends, s.End())
		}
	}
	slices.Sort(ends)
	last := slices.MaxFunc(all, func(a, b sample.Sample) int { return int(a.End() - b.End()) }).End()
	next := func(i int) int64 {
		if i+1 < len(faults) {
			return int64(faults[i+1].Injected)
		}
		return max(last, int64(faults[i].Injected))
	}
	begin, calm := int64(0), [2]int64{0, int64(faults[0].Injected)}
	var r *record.Recovery
	for i := range of + 1 {
		begin = int64(faults[i].Injected)
		end := next(i)
		final := i+1 == len(faults)
		r = &record.Recovery{RateBefore: usual(ends, calm), OutageBefore: silence(all, calm[0], calm[1], false)}
		var before, during, after []int64
		for _, s := range all {
			if s.Status == sample.OK && s.End() < calm[1] && (s.End() >= calm[0]) && (calm[0] == 0 || s.Intended >= calm[0]) {
				before = append(before, s.End()-s.Intended)
			}
		}
		r.P99Before = nearest(before)
		back := int64(math.MaxInt64)
		for at := begin; r.RateBefore > 0 && at+int64(3*s) <= end; at += int64(10 * ms) {
			if isBack(ends, at, r.RateBefore) {
				back = at
				break
			}
		}
		until := end
		if back < math.MaxInt64 {
			r.Recovered, until = new(time.Duration(back-begin)), back
		}
		r.LostOps = r.RateBefore * time.Duration(until-begin).Seconds()
		r.Outage = silence(all, begin, end, final)
		from := longestFrom(all, begin, end, final)
		for _, samples := range l {
			samples = moreslices.Filter(samples, func(s sample.Sample) bool { return s.Op != sample.OpWatch })
			if !slices.ContainsFunc(samples, func(s sample.Sample) bool { return s.Op.Writes() }) {
				continue
			}
			if tried := samples[len(samples)-1].End(); tried >= begin {
				r.ThreadOutage = max(r.ThreadOutage, silence(samples, begin, min(end, tried), true))
			}
		}
		for _, s := range all {
			in := s.End() >= begin && (s.End() < end || final)
			uncertain := s.Status == sample.Timeout || s.Status == sample.Unavailable || s.Status == sample.Other
			switch {
			case !in:
			case s.Status != sample.OK && uncertain && s.Op.Writes():
				r.Unknown++
			case s.Status != sample.OK:
				r.Failed++
			default:
				if s.End() < until || until == end && final {
					r.LostOps--
				}
				if s.Op.Writes() && s.Start >= begin && (r.FirstAck == nil || time.Duration(s.End()-begin) < *r.FirstAck) {
					r.FirstAck = new(time.Duration(s.End() - begin))
				}
				if !s.Op.Writes() && s.End() > from && s.End() < from+int64(r.Outage) {
					r.Reads++
				}
				if s.Intended >= back {
					after = append(after, s.End()-s.Intended)
				} else {
					during = append(during, s.End()-s.Intended)
				}
			}
		}
		r.LostOps = max(r.LostOps, 0)
		r.P99During, r.P99After = nearest(during), nearest(after)
		plainlyTold(r, slices.Concat(l...), calm, begin, end, final)
		if back < math.MaxInt64 {
			calm = [2]int64{back, end}
		}
	}
	if last < begin {
		return nil
	}
	return r
}

// plainlyTold adds the watch metrics.
func plainlyTold(r *record.Recovery, all []sample.Sample, calm [2]int64, begin, end int64, final bool) {
	all = slices.DeleteFunc(all, func(s sample.Sample) bool { return s.Op != sample.OpWatch })
	if len(all) == 0 {
		return
	}
	var missed, late, longest, usual int64
	for _, s := range all {
		if s.Status == sample.OK && s.Start >= calm[0] && s.Start < calm[1] {
			usual = max(usual, s.Latency)
		}
	}
	for _, s := range all {
		switch {
		case s.Start < begin || s.Start >= end && !final:
		case s.Status != sample.OK:
			missed++
		default:
			longest = max(longest, s.Latency)
			if stats.Counted(s.Latency) > stats.Counted(usual) {
				late++
			}
		}
	}
	r.WatchesMissed, r.WatchesLate = &missed, &late
	r.WatchDelay, r.WatchDelayBefore = new(time.Duration(longest)), new(time.Duration(usual))
}

// between counts the end times in [from, to).
func between(ends []int64, from, to int64) float64 {
	first, _ := slices.BinarySearch(ends, from)
	behind, _ := slices.BinarySearch(ends, to)
	return float64(behind - first)
}

func usual(ends []int64, calm [2]int64) float64 {
	width := min(int64(3*s), (calm[1]-calm[0])/int64(10*ms)*int64(10*ms))
	if width < int64(s) {
		return 0
	}
	var rates []float64
	for at := calm[0]; at+width <= calm[1]; at += int64(10 * ms) {
		rates = append(rates, between(ends, at, at+width)/time.Duration(width).Seconds())
	}
	slices.Sort(rates)
	return (rates[(len(rates)-1)/2] + rates[len(rates)/2]) / 2
}

func isBack(ends []int64, at int64, before float64) bool {
	if between(ends, at, at+int64(3*s)) < 0.95*before*3-1e-9 {
		return false
	}
	for n := range 300 {
		if between(ends, at, at+int64(n+1)*int64(10*ms)) < 0.75*before*float64(n+1)/100-1e-9 {
			return false
		}
	}
	return true
}

// acknowledged returns the times of acknowledged writes in a window, plus the window's
// bounds.
func acknowledged(all []sample.Sample, from, to int64, final bool) []int64 {
	moments := []int64{from, to}
	for _, s := range all {
		if s.Status == sample.OK && s.Op.Writes() && s.End() >= from && (s.End() < to || final && s.End() == to) {
			moments = append(moments, s.End())
		}
	}
	slices.Sort(moments)
	return moments
}

func silence(all []sample.Sample, from, to int64, final bool) time.Duration {
	longest := int64(0)
	moments := acknowledged(all, from, to, final)
	for i := range len(moments) - 1 {
		longest = max(longest, moments[i+1]-moments[i])
	}
	return time.Duration(longest)
}

func longestFrom(all []sample.Sample, from, to int64, final bool) int64 {
	moments, longest := acknowledged(all, from, to, final), silence(all, from, to, final)
	for i := range len(moments) - 1 {
		if moments[i+1]-moments[i] == int64(longest) {
			return moments[i]
		}
	}
	return from
}

func nearest(latencies []int64) time.Duration {
	if len(latencies) == 0 {
		return 0
	}
	slices.Sort(latencies)
	return time.Duration(latencies[max(int(0.99*float64(len(latencies))+0.5), 1)-1])
}

// BenchmarkOf processes the samples of ten busy threads.
func BenchmarkOf(b *testing.B) {
	var l load
	for range 10 {
		l = append(l, steady(sample.OpSet, 100*s, [2]time.Duration{40 * s, 42 * s}))
	}
	for b.Loop() {
		if _, err := Of(record.Phase{}, faultsAt(40*s), nil, l.all); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/1e5, "ns/sample")
}
