package jsondoc

import (
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// DecidedPair is the result of the interim analyses of a pair.
type DecidedPair struct {
	A       string `json:"a"`
	B       string `json:"b"` // compared with the baseline `a`
	Both    string `json:"both,omitempty"`
	Decided bool   `json:"decided"` // all parts are decided
	Parts   []Look `json:"parts,omitempty"`
	// Incomparable says why neither side can be called better, whatever the decision.
	Incomparable string `json:"incomparable,omitempty"`
	Unsettled    bool   `json:"unsettled,omitempty"` // a run of either side was not at steady state
}

// NewDecidedPair copies the documented fields of a [difference.Decided].
func NewDecidedPair(d difference.Decided) DecidedPair {
	return DecidedPair{
		A:            d.A,
		B:            d.B,
		Both:         d.Both,
		Decided:      d.Decided,
		Parts:        moreslices.Map(d.Parts, newLook),
		Incomparable: d.Incomparable,
		Unsettled:    d.Unsettled,
	}
}

// Look is the result of the interim analyses of one operation or phase of a pair.
type Look struct {
	Metric   string              `json:"metric"`
	Phase    string              `json:"phase"`
	Group    string              `json:"group,omitempty"`
	Op       string              `json:"op,omitempty"`
	Blocks   int                 `json:"blocks"` // number of blocks that both sides completed
	Decision difference.Decision `json:"decision"`
	// from the analysis that reached a decision, or else the latest analysis; absent before the first
	Difference *stats.Difference `json:"difference,omitempty"`
	NoData     string            `json:"no_data,omitempty"` // the reason why a side has runs but no value
	// NoLead is like `Cell.no_lead`. The decision then only ends the repeats.
	NoLead string `json:"no_lead,omitempty"`
}

func newLook(l difference.Look) Look {
	return Look{
		Metric:     l.Metric,
		Phase:      l.Phase,
		Group:      l.Group,
		Op:         l.Op,
		Blocks:     l.Blocks,
		Decision:   l.Decision,
		Difference: l.Difference,
		NoData:     l.NoData,
		NoLead:     l.NoLead,
	}
}

// Foresight is a power analysis for planned repeats, based on the spread of similar earlier runs.
type Foresight struct {
	Runs   int     `json:"like_runs"`
	Share  float64 `json:"shows"`  // the minimum detectable throughput difference at 80 % power, for the median spread
	Worst  float64 `json:"worst"`  // like `shows`, but for the noisiest operation
	Of     string  `json:"of"`     // the name of that operation
	Double float64 `json:"double"` // `shows` with twice as many repeats
}

// NewForesight copies the documented fields of a [difference.Foresight].
func NewForesight(f difference.Foresight) Foresight { return Foresight(f) }

// Decisions holds the results of an experiment that runs until it is decided (a sequential test).
type Decisions struct {
	Margin float64       `json:"margin"` // the equivalence margin, as a fraction
	Looks  []int         `json:"looks"`  // the block counts at which interim analyses take place
	Level  float64       `json:"level"`  // the significance level of each analysis
	Pairs  []DecidedPair `json:"pairs"`
}
