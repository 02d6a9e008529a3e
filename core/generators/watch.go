package generators

import (
	"context"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/warning"
)

const (
	// Watchers hear so often when the threads of other members have written.
	relayEvery = 200 * time.Millisecond
	// A median delay of watchers is warned of that may be off by more than this share of it.
	worthClocks = 0.1
)

// relay passes on, in a phase with watchers, which writes were acknowledged at each member
// since the last time. When the phase is over for all threads it does so twice: all members are
// asked for the last of it before any can be told.
func (c *conductor) relay(ctx context.Context, phase int, over bool) error {
	replies := make([][]byte, len(c.Members))
	err := c.each(func(i int, m Member) (err error) {
		replies[i], err = m.Acknowledged(ctx, protocol.Acknowledgements{Phase: phase, Memories: c.news[i], Over: over})
		return err
	})
	for i := range c.news {
		c.news[i] = nil
		for other, reply := range replies {
			if other != i && len(reply) > 0 {
				c.news[i] = append(c.news[i], protocol.Memory{Data: reply, Unsure: c.unsure[i] + c.unsure[other]})
			}
		}
	}
	return err
}

// doubtDelays warns of the delays of watchers if they are not much longer than times of two
// members may be off.
func (c *conductor) doubtDelays(phase int) {
	median := c.streams.medianDelay()
	off := slices.Sorted(slices.Values(c.unsure))
	n := len(off)
	if c.stages[phase].Warmup || median < 0 || n < 2 {
		return
	}
	if apart := off[n-1] + off[n-2]; float64(apart) > worthClocks*float64(median) {
		c.streams.warn(warning.WatchClockOffset.New(warning.Phase(c.stages[phase].Name), warning.Ops(sample.OpWatch.String()),
			warning.Duration("offset_ns", apart), warning.Duration("median_ns", median), warning.Fraction(float64(apart)/float64(max(median, 1)))))
	}
}

// delays are those of watchers in a phase.
type delays struct {
	decoder   *sample.Decoder
	samples   []sample.Sample
	latencies *hdrhistogram.Histogram
}

func newDelays() *delays {
	return &delays{decoder: sample.NewDecoder(), latencies: hdrhistogram.New(1, int64(time.Hour), 2)}
}

// add adds a chunk, which was looked at when it came.
func (d *delays) add(data []byte) (err error) {
	if d.samples, err = d.decoder.Decode(d.samples[:0], data); err != nil {
		return err
	}
	for i := range d.samples {
		_ = d.latencies.RecordValue(min(d.samples[i].Latency, int64(time.Hour))) // within its range
	}
	return nil
}

// medianDelay is that of the watchers in the phase that has ended; below 0: they were told
// nothing.
func (s *streams) medianDelay() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if d := s.phase.delays; d != nil && d.latencies.TotalCount() > 0 {
		return time.Duration(d.latencies.ValueAtPercentile(50))
	}
	return -1
}
