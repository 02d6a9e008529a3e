package monitor

import "github.com/benchctl/benchctl/core/sample"

// OpCount counts the samples that have arrived in the current phase. It omits watch events.
type OpCount struct {
	samples   int64
	Ends      int64 // the samples of operations that end another, such as unlocks
	Succeeded int64 // the successful operations that a total counts
}

func (c *OpCount) Add(samples []sample.Sample) {
	for i := range samples {
		switch s := &samples[i]; {
		case s.Op.Ends():
			c.samples++
			c.Ends++
		case s.Op.InTotal():
			c.samples++
			if s.Status == sample.OK {
				c.Succeeded++
			}
		}
	}
}

// WithoutEnds estimates the operations among a number of samples, some of which have not arrived.
func (c *OpCount) WithoutEnds(samples int64) int64 {
	return samples - int64(float64(samples)*float64(c.Ends)/float64(max(c.samples, 1)))
}
