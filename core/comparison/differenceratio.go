package comparison

import (
	"encoding/json"
	"math"

	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// Ratio says how many times worse a side is than another. A value of 2 means half the
// throughput, or twice the latency. A value below 1 means that the side is ahead.
type Ratio struct {
	Value float64 `json:"value"` // 0, infinite or NaN if a side measured zero
	// Low and High are the confidence interval. They are 0 and infinite with too few repeats.
	Low        float64 `json:"low"`
	High       float64 `json:"high"`
	Confidence float64 `json:"confidence"`
	Outcome    Outcome `json:"outcome"`

	repeats   int          // see Cell.RepeatsNeeded
	atCeiling bool         // see Cell.AtCeiling
	flaw      finding.Flaw // see Cell.NoLead
}

// ratioOf converts a judged cell to the ratio of its side to its baseline.
func ratioOf(c *Cell, m Metric) Ratio {
	d := c.Difference
	r := Ratio{max(0, 1+d.Effect), max(0, 1+d.Low), max(0, 1+d.High), c.Confidence, c.Outcome, c.RepeatsNeeded, c.AtCeiling, finding.Flaw(c.NoLead)}
	if r.flaw != "" {
		r.Low, r.High = 0, math.Inf(1)
	}
	if m.Better == metric.Higher {
		return r.Inverse()
	}
	return r
}

func (r Ratio) plain() finding.Ratio {
	return finding.Ratio{
		Value:      r.Value,
		Low:        r.Low,
		High:       r.High,
		Confidence: r.Confidence,
		Outcome:    finding.Outcome(r.Outcome),
		Repeats:    r.repeats,
		AtCeiling:  r.atCeiling,
		Flaw:       r.flaw,
	}
}

func publicRatio(r finding.Ratio) Ratio {
	return Ratio{r.Value, r.Low, r.High, r.Confidence, Outcome(r.Outcome), r.Repeats, r.AtCeiling, r.Flaw}
}

// Inverse returns the ratio with its two sides exchanged.
func (r Ratio) Inverse() Ratio { return publicRatio(r.plain().Inverse()) }

// Behind reports whether the side is significantly worse than the other.
func (r Ratio) Behind() bool { return r.plain().Behind() }

// Known reports whether the ratio is a positive, finite number.
func (r Ratio) Known() bool { return r.plain().Known() }

// Bounded reports whether the ratio has a finite confidence interval.
func (r Ratio) Bounded() bool { return r.plain().Bounded() }

// NoLead is like [Cell.NoLead]. If it is not empty, the ratio must not be shown.
func (r Ratio) NoLead() string { return string(r.flaw) }

// Factor formats the ratio, such as "1.38×".
func (r Ratio) Factor() string { return r.plain().Factor() }

// Interval formats the confidence interval, such as "1.13 to 1.68". It returns "" if the
// interval is unbounded, and "not enough data" if it is too wide. Of a wide interval that excludes
// a loss, it gives only the lower bound.
func (r Ratio) Interval() string { return r.plain().Interval() }

// MarshalJSON omits the numbers that are not finite.
func (r Ratio) MarshalJSON() ([]byte, error) {
	document := struct {
		Value      float64 `json:"value,omitempty"`
		Low        float64 `json:"low,omitempty"`
		High       float64 `json:"high,omitempty"`
		Confidence float64 `json:"confidence,omitempty"`
		Outcome    Outcome `json:"outcome"`
	}{Outcome: r.Outcome}
	if r.Known() {
		document.Value = r.Value
	}
	if r.Bounded() {
		document.Low, document.High, document.Confidence = r.Low, r.High, r.Confidence
	}
	return json.Marshal(document)
}
