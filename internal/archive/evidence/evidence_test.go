package evidence

import (
	"context"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

const (
	phaseLength = 30 * time.Second
	failure     = 2 * time.Second
)

// requests are those of a step, and also those of the failover that follows it.
type requests []sample.Sample

func (r requests) Scan(_ context.Context, _ int64, takers []func(sample.Header, []sample.Sample)) error {
	for phase := range 2 {
		takers[0](sample.Header{Phase: phase}, r)
	}
	return nil
}

// drawRequests returns writes of which some fail, and many take a round time or a nanosecond more or less.
func drawRequests(random *rand.Rand) (all requests) {
	median := math.Pow(10, 2+7*random.Float64())
	for range 1 + random.IntN(1000) {
		s := sample.Sample{Op: sample.OpSet, Intended: random.Int64N(int64(phaseLength))}
		s.Start = s.Intended + random.Int64N(2)*random.Int64N(int64(median))
		s.Latency = int64(median * math.Exp(random.NormFloat64()))
		if random.IntN(3) == 0 {
			s.Latency = max(roundDown(s.Latency)+random.Int64N(3)-1, 0)
		}
		if random.IntN(10) == 0 {
			s.Status = sample.Timeout
		}
		all = append(all, s)
	}
	return all
}

// stored returns the evidence as it is read from an archive.
func (r requests) stored(t testing.TB, limits Limits) *Record {
	t.Helper()
	collected, err := Collect(t.Context(), r, Facts{
		Run:    &record.Run{Params: map[string]string{ramp.MethodParam: "pooled"}},
		Phases: []record.Phase{{Name: "load", Ended: phaseLength}, {Name: "load_failover", Ended: phaseLength}},
		Faults: []record.Fault{{Phase: "load_failover", Injected: failure}},
		Values: []record.PhaseValue{{Phase: "load_failover", Name: metric.StoreOutage, Value: 1e9}},
	}, limits)
	if err != nil {
		t.Fatal(err)
	}
	decoded, err := Decode(collected.Encode())
	if err != nil || !reflect.DeepEqual(decoded, collected) {
		t.Fatalf("the evidence changed when it was stored: %v", err)
	}
	return decoded
}

func TestQuickUnlocksDoNotDiluteAFailover(t *testing.T) {
	const slow = int64(time.Second)
	at := int64(failure)
	run := requests{
		{Op: sample.OpLock, Intended: at, Start: at, Latency: slow},
		{Op: sample.OpUnlock, Intended: at, Start: at, Latency: 1},
		{Op: sample.OpUnlock, Intended: at, Start: at, Latency: slow},
		{Op: sample.OpUnlock, Intended: at, Start: at, Latency: 1, Status: sample.Unavailable},
	}.stored(t, nil)
	due, inTime := run.Failovers[0].Writes[failure/Interval].CountInTime(slow / 2)
	if due != 3 || inTime != 0 {
		t.Errorf("%d of %d requests were served in time, want 0 of 3", inTime, due)
	}
}

// counts is everything that the judge of a percentile reads.
type counts struct {
	Blocks      [6]ramp.Block
	Percentiles []int64
}

func percentiles(h *stats.Histogram) []int64 {
	return []int64{h.Percentile(50), h.Percentile(90), h.Percentile(99), h.Percentile(99.9), h.Max()}
}

func latencyOf(s sample.Sample) int64 { return s.End() - s.Intended }

func (r requests) count(duration func(sample.Sample) int64, threshold int64) (c counts) {
	var durations stats.Histogram
	for _, s := range r {
		block := &c.Blocks[s.Intended/int64(5*time.Second)]
		if duration(s) >= threshold {
			block.Slow++
		}
		if duration(s) >= threshold || s.Status == sample.OK {
			block.Requests++
			durations.Add(duration(s))
		}
	}
	c.Percentiles = percentiles(&durations)
	return c
}

func (r *Record) count(of func(Block) Outcomes, threshold int64) (c counts, exact bool) {
	var durations stats.Histogram
	exact = true
	for i, block := range r.Rows[0].Blocks {
		of(block).CountSlow(threshold, &c.Blocks[i], &durations)
		exact = exact && r.Limits.Separates(of(block).Succeeded, threshold) && r.Limits.Separates(of(block).Failed, threshold)
	}
	c.Percentiles = percentiles(&durations)
	return c, exact
}

func TestEvidenceCountsAsTheSamplesDo(t *testing.T) {
	for name, kind := range map[string]struct {
		duration func(sample.Sample) int64
		of       func(Block) Outcomes
	}{
		"latency":      {latencyOf, func(b Block) Outcomes { return b.Latency }},
		"service time": {func(s sample.Sample) int64 { return s.Latency }, func(b Block) Outcomes { return b.Service }},
	} {
		inexact := 0
		for seed := range uint64(40) {
			random := rand.New(rand.NewPCG(seed, 1))
			all := drawRequests(random)
			draw := func() int64 { return kind.duration(all[random.IntN(len(all))]) }
			own := draw()
			run := all.stored(t, Limits{own})
			for range 10 {
				round := roundDown(draw())
				served := []int64{own, own + 1, round, round + 1}
				for _, threshold := range append(served, draw(), draw()+1) {
					got, exact := run.count(kind.of, threshold)
					want := all.count(kind.duration, threshold)
					switch {
					case !exact && slices.Contains(served, threshold):
						t.Fatalf("%s, seed %d: the threshold %d is not served", name, seed, threshold)
					case !exact:
						inexact++
					case !reflect.DeepEqual(got, want):
						t.Fatalf("%s, seed %d, threshold %d: got %v, want %v", name, seed, threshold, got, want)
					}
				}
			}
		}
		if inexact == 0 {
			t.Errorf("%s: no threshold was too fine", name)
		}
	}
}

func TestTimelineCountsAsTheSamplesDo(t *testing.T) {
	type count struct{ due, inTime int64 }
	for seed := range uint64(20) {
		all := drawRequests(rand.New(rand.NewPCG(seed, 2)))
		limit := roundDown(latencyOf(all[0]))
		want := make([]count, phaseLength/Interval)
		for _, s := range all {
			own := &want[s.Intended/int64(Interval)]
			own.due++
			if s.Status == sample.OK && latencyOf(s) <= limit {
				own.inTime++
			}
		}
		f := all.stored(t, nil).Failovers[0]
		var got []count
		for _, requests := range f.Writes {
			due, inTime := requests.CountInTime(limit)
			got = append(got, count{due, inTime})
		}
		if !slices.Equal(got, want) || f.First != -failure || f.Observed != phaseLength-failure || f.HasReads {
			t.Fatalf("seed %d: got %v from %v on, want %v", seed, got, f.First, want)
		}
	}
}

func TestDeviationsOmitFailedRequests(t *testing.T) {
	all := requests{{Op: sample.OpSet, Latency: 1000, Status: sample.Timeout}}
	for _, ns := range []int64{2, 4, 4, 4, 5, 5, 7, 9} {
		all = append(all, sample.Sample{Op: sample.OpSet, Start: 2 * ns, Latency: ns})
	}
	got := all.stored(t, nil).Rows[0].Deviation
	if math.Abs(got.Service-2) > 1e-9 || math.Abs(got.Latency-6) > 1e-9 {
		t.Errorf("got %+v, want 6 and 2", got)
	}
}

func FuzzDecode(f *testing.F) {
	data := requests{{Op: sample.OpSet, Latency: 1234}}.stored(f, Limits{1234}).Encode()
	f.Add(data)
	f.Add(data[:len(data)/2])
	f.Fuzz(func(t *testing.T, data []byte) {
		run, err := Decode(data)
		if err != nil {
			return
		}
		_, err = Decode(run.Encode())
		if err != nil {
			t.Error(err)
		}
		for _, row := range run.Rows {
			for _, b := range row.Blocks {
				var block ramp.Block
				b.Latency.CountSlow(1000, &block, &stats.Histogram{})
				if block.Slow < 0 || block.Slow > block.Requests {
					t.Errorf("invalid counts %+v", block)
				}
			}
		}
	})
}
