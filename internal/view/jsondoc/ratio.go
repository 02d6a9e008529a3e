package jsondoc

import "github.com/benchctl/benchctl/internal/analysis/wording/finding"

// Ratio says how many times worse a side is than another. It omits the numbers that are not finite.
type Ratio struct {
	Value      float64         `json:"value,omitempty"`
	Low        float64         `json:"low,omitempty"`
	High       float64         `json:"high,omitempty"`
	Confidence float64         `json:"confidence,omitempty"`
	Outcome    finding.Outcome `json:"outcome"`
	NoLead     finding.Flaw    `json:"no_lead,omitempty"`
}

func newRatio(r finding.Ratio) Ratio {
	ratio := Ratio{Outcome: r.Outcome, NoLead: r.Flaw}
	if r.Known() {
		ratio.Value = r.Value
	}
	if r.Bounded() {
		ratio.Low, ratio.High = r.Low, r.High
		ratio.Confidence = r.Confidence
	}
	return ratio
}
