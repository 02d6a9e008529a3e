package archive

import (
	"encoding/base64"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

const second = int64(time.Second)

// aggregate computes summaries and thread-seconds from chunks, both during a run and when
// the chunks are read back. It keeps each thread's latencies for the current second. It
// also keeps one histogram for each phase and operation and, if the phase has client
// groups, one for each group and operation.
type aggregate struct {
	runID   int64
	threads int
	numbers int // count of threads plus watchers
	phases  []*phaseTotals
	rows    []record.ThreadSecond // finished seconds, until takeRows collects them
	faults  []record.Fault        // the impact of these faults is computed once all samples are committed
	sealed  tally
	decoder *sample.Decoder
	samples []sample.Sample
}

type phaseTotals struct {
	record.Phase
	threads map[int]*threadTotals // by thread number, which may be arbitrarily large
	ops     byOp
	groups  []groupTotals // indexed like Phase.Groups
	first   int64         // start of the earliest operation
	last    int64         // end of the latest operation
	over    bool          // the phase has ended and accepts no more chunks
	present presence

	failures map[failureKind]*failureTotals
}

// byOp is indexed by operation, and has nil for an operation that did not occur.
type byOp []*opTotals

type groupTotals struct {
	ops  byOp
	last int64 // end of the group's latest operation
}

type threadTotals struct {
	group   *groupTotals // the totals of the thread's client group, or nil
	samples int64
	end     int64 // end of the thread's latest operation
	until   int64 // end of the current second
	cells   []*cell
}

// cell holds one thread's results for one operation in the current second.
type cell struct {
	latencies []int64 // latencies of successful operations, measured from the intended start
	services  []int64 // service times, measured from the actual start; empty while they equal the latencies
	errors    int64
	errorSum  int64
	errorMax  int64
}

type opTotals struct {
	ops                        int64
	errors, errorSum, errorMax int64
	latency                    spread
	service                    *spread // nil until an operation starts late
}

func newAggregate(run record.Run, phases []record.Phase) *aggregate {
	a := &aggregate{runID: run.ID, threads: run.Threads, numbers: run.Threads + run.Watchers, sealed: tally{}, decoder: sample.NewDecoder()}
	for i, p := range phases {
		p.Index = i
		a.phases = append(a.phases, &phaseTotals{
			Phase:   p,
			threads: map[int]*threadTotals{},
			groups:  make([]groupTotals, len(p.Groups)),
			first:   math.MaxInt64,
			last:    math.MinInt64,
		})
	}
	return a
}

// add aggregates one chunk. The chunks of a thread and phase must arrive in order.
func (a *aggregate) add(h sample.Header, data []byte) error {
	if err := a.sealed.addChunk(h, data); err != nil { // the seal covers invalid chunks too
		return err
	}
	if h.Phase < 0 || h.Phase >= len(a.phases) || h.Thread < 0 || h.Thread >= a.numbers {
		return archiveErrorf(ErrDamaged, "found a chunk for phase %d, thread %d, but the run has %d phases and %d threads",
			h.Phase, h.Thread, len(a.phases), a.numbers)
	}
	phase := a.phases[h.Phase]
	thread := phase.thread(h.Thread)
	fail := func(format string, args ...any) error {
		return archiveErrorf(ErrDamaged, "phase %s, thread %d, chunk from sample %d: %s",
			phase.Name, h.Thread, h.First, fmt.Sprintf(format, args...))
	}
	if phase.over {
		return fail("arrived after its phase had ended")
	}
	if h.First != thread.samples {
		return fail("the previous chunk ends at sample %d", thread.samples)
	}
	var err error
	if a.samples, err = a.decoder.Decode(a.samples[:0], data); err != nil {
		return fail("%v", err)
	}
	if len(a.samples) != h.Count {
		return fail("contains %d samples, want %d", len(a.samples), h.Count)
	}
	if at := disorder(a.samples, thread.end); at >= 0 {
		return fail("sample %d ends before it starts or before the previous sample", h.First+int64(at))
	}
	thread.samples += int64(h.Count)
	phase.Samples += int64(h.Count)
	a.count(phase, thread, h.Thread)
	return nil
}

// disorder returns the index of the first sample that has a negative latency or ends
// before the previous sample. It returns -1 if there is no such sample. `end` is the end
// time of the sample before samples[0].
func disorder(samples []sample.Sample, end int64) int {
	for i := range samples {
		s := &samples[i]
		if s.Latency < 0 || s.End() < end {
			return i
		}
		end = s.End()
	}
	return -1
}

func (a *aggregate) count(phase *phaseTotals, thread *threadTotals, number int) {
	for i := range a.samples {
		s := &a.samples[i]
		end := s.End()
		if end >= thread.until {
			a.endSecond(phase, thread, number)
			thread.until = end - end%second + second
		}
		phase.first = min(phase.first, s.Start)
		phase.present.mark(s.Start, end)
		c := thread.cell(s.Op)
		latency := end - s.Intended
		if s.Status == sample.OK {
			if latency != s.Latency && len(c.services) == 0 {
				c.services = append(c.services, c.latencies...)
			}
			if latency != s.Latency || len(c.services) > 0 {
				c.services = append(c.services, s.Latency)
			}
			c.latencies = append(c.latencies, latency)
			continue
		}
		phase.countFailure(s)
		c.errors++
		c.errorSum += latency
		c.errorMax = max(c.errorMax, latency)
	}
	thread.end = a.samples[len(a.samples)-1].End()
	phase.last = max(phase.last, thread.end)
	if thread.group != nil {
		thread.group.last = max(thread.group.last, thread.end)
	}
}

func (p *phaseTotals) thread(number int) *threadTotals {
	t, known := p.threads[number]
	if !known {
		t = &threadTotals{end: math.MinInt64, until: math.MinInt64}
		if i := slices.IndexFunc(p.Groups, func(g record.Group) bool { return g.Has(number) }); i >= 0 {
			t.group = &p.groups[i]
		}
		p.threads[number] = t
	}
	return t
}

func (t *threadTotals) cell(op sample.Op) *cell {
	for int(op) >= len(t.cells) {
		t.cells = append(t.cells, nil)
	}
	c := t.cells[op]
	if c == nil {
		c = &cell{}
		t.cells[op] = c
	}
	return c
}

func (b *byOp) of(op sample.Op) *opTotals {
	for int(op) >= len(*b) {
		*b = append(*b, nil)
	}
	if (*b)[op] == nil {
		(*b)[op] = &opTotals{latency: newSpread()}
	}
	return (*b)[op]
}

// endSecond flushes the thread's cells to the phase totals and to thread-second rows.
func (a *aggregate) endSecond(phase *phaseTotals, thread *threadTotals, number int) {
	for op, c := range thread.cells {
		if c == nil || len(c.latencies) == 0 && c.errors == 0 {
			continue
		}
		row := record.ThreadSecond{
			RunID: a.runID, Phase: phase.Name, Warmup: phase.Warmup, Thread: number,
			Op: sample.Op(op).String(), Second: int(thread.until/second - 1),
			Ops: int64(len(c.latencies)), Errors: c.errors,
		}
		sum := phase.ops.of(sample.Op(op)).take(c)
		if thread.group != nil {
			thread.group.ops.of(sample.Op(op)).take(c)
		}
		if row.Ops > 0 {
			row.MeanNS = divide(sum, row.Ops)
			row.P50NS, row.P99NS, row.MaxNS = ranks(c.latencies)
		}
		a.rows = append(a.rows, row)
		*c = cell{latencies: c.latencies[:0], services: c.services[:0]}
	}
}

// take merges a cell into the totals, and returns the sum of the cell's latencies.
func (o *opTotals) take(c *cell) int64 {
	if len(c.services) > 0 && o.service == nil {
		o.service = o.latency.clone()
	}
	switch {
	case len(c.services) > 0:
		o.service.take(c.services)
	case o.service != nil:
		o.service.take(c.latencies)
	}
	o.ops += int64(len(c.latencies))
	o.errors += c.errors
	o.errorSum += c.errorSum
	o.errorMax = max(o.errorMax, c.errorMax)
	return o.latency.take(c.latencies)
}

// endPhase flushes the last second of each of the phase's threads.
func (a *aggregate) endPhase(index int) {
	phase := a.phases[index]
	phase.over = true
	for _, number := range slices.Sorted(maps.Keys(phase.threads)) {
		thread := phase.threads[number]
		a.endSecond(phase, thread, number)
		thread.cells = nil
	}
}

// takeRows returns the thread-seconds that were finished since the last call.
func (a *aggregate) takeRows() []record.ThreadSecond {
	rows := a.rows
	a.rows = nil
	return rows
}

// summaries ends every phase and returns the run's summaries, ordered by phase and
// operation code.
func (a *aggregate) summaries() ([]record.Summary, error) {
	var summaries []record.Summary
	for index, phase := range a.phases {
		a.endPhase(index)
		own, err := a.summarise(phase, phase.ops, "", a.threads, phase.secondsOfOp)
		if err != nil {
			return nil, err
		}
		summaries = append(summaries, own...)
	}
	return summaries, nil
}

func (o *opTotals) summary(seconds float64, threads int) (record.Summary, error) {
	s := record.Summary{
		Ops: o.ops, Errors: o.errors, Seconds: seconds,
		Throughput:          float64(o.ops) / seconds,
		ThroughputPerThread: float64(o.ops) / seconds / float64(threads),
		ErrorMaxNS:          o.errorMax,
	}
	if o.errors > 0 {
		s.ErrorMeanNS = divide(o.errorSum, o.errors)
	}
	if o.ops == 0 {
		return s, nil
	}
	s.MeanNS, s.MaxNS = divide(o.latency.sum, o.ops), o.latency.max
	s.P50NS, s.P90NS, s.P95NS, s.P99NS, s.P999NS = o.latency.percentiles()
	s.ServiceMeanNS = s.MeanNS
	s.ServiceP50NS = s.P50NS
	s.ServiceP90NS = s.P90NS
	s.ServiceP95NS = s.P95NS
	s.ServiceP99NS = s.P99NS
	s.ServiceP999NS = s.P999NS
	s.ServiceMaxNS = s.MaxNS
	if o.service != nil {
		s.ServiceMeanNS, s.ServiceMaxNS = divide(o.service.sum, o.ops), o.service.max
		s.ServiceP50NS, s.ServiceP90NS, s.ServiceP95NS, s.ServiceP99NS, s.ServiceP999NS = o.service.percentiles()
	}
	text, err := o.latency.histogram.Encode(hdrhistogram.V2CompressedEncodingCookieBase)
	if err != nil {
		return s, err
	}
	s.HDR, err = base64.StdEncoding.DecodeString(string(text))
	return s, err
}

// divide rounds to the nearest integer.
func divide(sum, count int64) int64 { return (sum + count/2) / count }
