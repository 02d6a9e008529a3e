package experiment

import "github.com/benchctl/benchctl/core/sample"

// opCount counts the samples that have arrived in the current phase. It omits watch events.
type opCount struct {
	samples   int64
	ends      int64 // the samples of operations that end another, such as unlocks
	succeeded int64 // the successful operations that a total counts
}

func (c *opCount) add(samples []sample.Sample) {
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

// withoutEnds estimates the operations among a number of samples, some of which have not arrived.
func (c *opCount) withoutEnds(samples int64) int64 {
	return samples - int64(float64(samples)*float64(c.ends)/float64(max(c.samples, 1)))
}
