package generators

import (
	"context"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/warning"
)

const (
	// relayEvery is the interval at which other members' writes are relayed to watchers.
	relayEvery = 200 * time.Millisecond
	// worthClocks is the fraction of the median watch delay above which clock uncertainty
	// triggers a warning.
	worthClocks = 0.1
)

// relay sends each member's newly acknowledged writes to the other members, in a phase
// with watchers. It is called twice at the end of a phase: once to collect the last writes
// and once to deliver them.
func (c *coordinator) relay(ctx context.Context, phase int, over bool) error {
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

// warnClockUncertainty warns if the clock uncertainty between two members is significant compared
// with the watch delays.
func (c *coordinator) warnClockUncertainty(phase int) {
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

// delays collects the watch delays of a phase.
type delays struct {
	decoder   *sample.Decoder
	samples   []sample.Sample
	latencies *hdrhistogram.Histogram
}

func newDelays() *delays {
	return &delays{decoder: sample.NewDecoder(), latencies: hdrhistogram.New(1, int64(time.Hour), 2)}
}

// add records a chunk that was validated on arrival.
func (d *delays) add(data []byte) (err error) {
	if d.samples, err = d.decoder.Decode(d.samples[:0], data); err != nil {
		return err
	}
	for i := range d.samples {
		_ = d.latencies.RecordValue(min(d.samples[i].End()-d.samples[i].Intended, int64(time.Hour))) // the value is clamped to the histogram's range
	}
	return nil
}

// medianDelay returns the median watch delay of the last phase, or a negative value if the
// watchers received no events.
func (s *streams) medianDelay() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if d := s.phase.delays; d != nil && d.latencies.TotalCount() > 0 {
		return time.Duration(d.latencies.ValueAtPercentile(50))
	}
	return -1
}
