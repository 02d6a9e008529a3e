package monitor

import "github.com/benchctl/benchctl/core/sample"

// OpCount counts the samples that have arrived in the current phase. It omits watch events.
type OpCount struct {
	samples   int64
	ends      int64
	succeeded int64
}

// Add counts the samples of a chunk.
func (c *OpCount) Add(samples []sample.Sample) {
	for i := range samples {
		switch s := &samples[i]; {
		case s.Op.Ends():
			c.samples++
			c.ends++
		case s.Op.InTotal():
			c.samples++
			if s.Status == sample.OK {
				c.succeeded++
			}
		}
	}
}

// Ends returns the number of samples of operations that end another, such as unlocks.
func (c *OpCount) Ends() int64 { return c.ends }

// Started returns the number of operations that a total counts, whether or not they succeeded.
func (c *OpCount) Started() int64 { return c.samples - c.ends }

// Succeeded returns the number of successful operations that a total counts.
func (c *OpCount) Succeeded() int64 { return c.succeeded }

// WithoutEnds estimates the operations among a number of samples, some of which have not arrived.
func (c *OpCount) WithoutEnds(samples int64) int64 {
	return samples - int64(float64(samples)*float64(c.ends)/float64(max(c.samples, 1)))
}
