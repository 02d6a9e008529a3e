package engine

import (
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/warning"
)

const (
	chunkSamples = 4096                   // samples in a full chunk
	chunkAge     = 500 * time.Millisecond // age at which a partial chunk is sent
	// A pool has many threads with few samples each. Their partial chunks are sent this far apart,
	// but no later than at the age sparseChunkAge.
	sparseChunkGap = 20 * time.Millisecond
	sparseChunkAge = 5 * time.Second
	// These bound the interval at which the rings are polled. The interval grows when
	// samples arrive slowly, because polling takes CPU time that the store may need.
	encodeSoonest = 2 * time.Millisecond
	encodeLatest  = 32 * time.Millisecond
)

// encoder turns the samples of all threads into chunks. It runs in its own goroutine,
// concurrently with the threads, and no other goroutine uses it.
type encoder struct {
	codec   *sample.Encoder
	taken   [chunkSamples]sample.Sample
	rings   []*ring // the threads' rings, followed by the watchers'
	numbers []int   // the thread number of each ring
	outbox  *Outbox
	sparse  bool // the load has pooled threads
	phase   int
	observe func([]sample.Sample) // receives all samples of a phase and must not retain them; may be nil
	looked  func(now time.Time)   // is called after each pass over the rings; may be nil
	still   *stallTracker         // detects stalls; nil if they do not matter in this phase
	sent    []int64               // by thread, samples of this phase
	flushed []time.Time           // by thread, when its last chunk was sent
}

func newEncoder(outbox *Outbox) *encoder { return &encoder{codec: sample.NewEncoder(), outbox: outbox} }

// add registers a thread's ring under the thread's number.
func (e *encoder) add(r *ring, number int) {
	e.rings, e.numbers = append(e.rings, r), append(e.numbers, number)
	e.sent, e.flushed = append(e.sent, 0), append(e.flushed, time.Time{})
}

// run encodes the samples of a phase until the channel `done` is closed, and then drains
// the threads' ring buffers. It returns the number of samples in the phase.
func (e *encoder) run(phase int, done <-chan struct{}) (int64, error) {
	e.phase = phase
	clear(e.sent)
	now := time.Now()
	age := e.flushAge()
	for i := range e.flushed {
		// The chunks of all threads together would be a burst of work that delays requests.
		e.flushed[i] = now.Add(-age * time.Duration(i) / time.Duration(len(e.flushed)))
	}
	pause := encodeSoonest
	timer := time.NewTimer(pause)
	defer timer.Stop()
	for finished := false; !finished; {
		select {
		case <-done:
			finished = true
		case <-timer.C:
		}
		now = time.Now()
		if e.still != nil {
			e.still.look(e.still.at(now), pause)
		}
		pause = e.pause(pause)
		timer.Reset(pause)
		for thread, ring := range e.rings {
			due := finished || now.Sub(e.flushed[thread]) >= age
			if err := e.encode(thread, ring, due, now); err != nil {
				return 0, err
			}
		}
		if e.looked != nil {
			e.looked(now)
		}
	}
	var total int64
	for _, n := range e.sent {
		total += n
	}
	return total, nil
}

// flushAge returns the age at which a partial chunk is sent in the current phase.
func (e *encoder) flushAge() time.Duration {
	if !e.sparse || e.looked != nil { // an automatic warm-up needs its samples promptly
		return chunkAge
	}
	return min(max(sparseChunkGap*time.Duration(len(e.rings)), chunkAge), sparseChunkAge)
}

// pause returns the time until the next poll. It aims to keep the fullest ring at most one
// sixteenth full, which leaves space for a burst.
func (e *encoder) pause(last time.Duration) time.Duration {
	fullest := 0.0
	for _, ring := range e.rings {
		fullest = max(fullest, float64(ring.waiting())/float64(ring.max))
	}
	switch {
	case fullest > 1.0/16:
		return encodeSoonest
	case fullest < 1.0/64:
		return min(2*last, encodeLatest)
	}
	return last
}

// encode sends a thread's full chunks. If `due` is true, it also sends a final partial
// chunk.
func (e *encoder) encode(thread int, ring *ring, due bool, now time.Time) error {
	for {
		waiting := ring.waiting()
		if waiting == 0 || (waiting < chunkSamples && !due) {
			return nil
		}
		samples := e.taken[:ring.take(e.taken[:])]
		if e.observe != nil {
			e.observe(samples)
		}
		if e.still != nil {
			e.still.observe(samples)
		}
		header := sample.Header{Phase: e.phase, Thread: e.numbers[thread], First: e.sent[thread], Count: len(samples)}
		e.sent[thread] += int64(len(samples))
		e.flushed[thread] = now
		if err := e.outbox.Put(protocol.Chunk(header, e.codec.Append(nil, samples))); err != nil {
			return err
		}
	}
}

// worthStallWarn is the fraction of their time that threads may wait for full rings without a warning.
const worthStallWarn = 0.001

func (e *engine) warnOfEncoderBacklog(stalled time.Duration) {
	total := time.Since(e.zero) * time.Duration(len(e.workers))
	if float64(stalled) > worthStallWarn*float64(total) {
		e.warn(warning.EncoderBacklog.New(warning.Duration("waited_ns", stalled), warning.Fraction(float64(stalled)/float64(total))))
	}
}
