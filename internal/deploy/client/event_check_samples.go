package client

import (
	"time"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/core/sample"
)

// fastest is a lower bound for the duration of an operation, which includes two clock
// reads.
const fastest = 10 * time.Nanosecond

// chunk validates every sample. It rejects samples that would produce impossible results
// or an unreadable archive.
func (i *inspector) chunk(e *driverpb.Chunk) error {
	if err := i.is("Chunk", e.Phase); err != nil {
		return err
	}
	inspected, name := &i.phase, i.stages[i.next].Name
	own := i.place(int(e.Thread))
	if own < 0 {
		return violationf("a Chunk of phase %s is from thread %d, but the load generator has %d threads starting at thread %d",
			name, e.Thread, len(inspected.threads), i.own.First)
	}
	thread := &inspected.threads[own]
	if e.First != thread.samples {
		return violationf("a Chunk of phase %s, thread %d begins with sample %d, want sample %d", name, e.Thread, e.First, thread.samples)
	}
	var err error
	if inspected.decoded, err = inspected.decoder.Decode(inspected.decoded[:0], e.Data); err != nil {
		return violationf("a Chunk of phase %s, thread %d cannot be read: %v", name, e.Thread, err)
	}
	if len(inspected.decoded) != int(e.Count) {
		return violationf("a Chunk of phase %s, thread %d has %d samples but declares %d", name, e.Thread, len(inspected.decoded), e.Count)
	}
	watches := own >= i.own.Threads
	if at, why := inspected.disorder(inspected.decoded, thread.end, int64(i.now()), watches); why != "" {
		return violationf("sample %d of phase %s, thread %d %s", e.First+int64(at), name, e.Thread, why)
	}
	n := int64(len(inspected.decoded))
	thread.samples += n
	thread.end = inspected.decoded[n-1].End()
	inspected.samples += n
	if !watches {
		inspected.last = max(inspected.last, thread.end)
	}
	maxSamples := (thread.end-inspected.began)/int64(fastest) + sample.MaxCount
	if ops := i.stages[i.next].Ops; ops > 0 && !watches {
		maxSamples = min(maxSamples, max(ops, 2*ops)) // a recipe has two samples; max guards against overflow
	}
	if thread.samples > maxSamples {
		return violationf("%d samples of phase %s arrived from thread %d, but that thread can have executed at most %d",
			thread.samples, name, e.Thread, maxSamples)
	}
	return nil
}

// place returns a thread's index within this load generator, counting the generator's
// threads first and then its watchers. The index is negative if the thread belongs to
// another load generator.
func (i *inspector) place(thread int) int {
	if thread < i.threads {
		if own := thread - i.own.First; own < i.own.Threads {
			return own
		}
		return -1
	}
	if watcher := thread - i.threads - i.watcher; watcher >= 0 && i.own.Threads+watcher < len(i.phase.threads) {
		return i.own.Threads + watcher
	}
	return -1
}

// disorder returns the index of the first impossible sample, and the reason why it is
// impossible. The argument `end` is the end time of the thread's previous sample.
func (i *inspected) disorder(samples []sample.Sample, end, now int64, watches bool) (at int, why string) {
	for at := range samples {
		s := &samples[at]
		switch {
		case s.Intended < i.began-skew:
			return at, "has an intended start before the phase began"
		case s.Intended > s.Start:
			return at, "starts before its intended start"
		case s.Latency < 0:
			return at, "ends before it starts"
		case s.Start > now || s.Latency > now-s.Start:
			return at, "is in the future by benchctl's clock"
		case watches && s.End() < end, !watches && s.Start < end:
			return at, "overlaps the previous sample"
		case watches && s.Op != sample.OpWatch, !watches && !i.ops[s.Op]:
			return at, "has the operation " + s.Op.String() + ", which the phase does not have"
		case !s.Status.Known():
			return at, "ended as " + s.Status.String() + ", which is not a known status"
		}
		if s.Status != sample.OK {
			i.failed[failureKind{s.Op, s.Status}]++
		}
		end = s.End()
	}
	return 0, ""
}
