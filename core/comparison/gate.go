package comparison

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// Gate is the result of checking thresholds on several workloads as one decision.
type Gate struct {
	Results    []GateResult
	Unjudged   []string // the thresholds that could not be applied to all their results, and why
	Confidence float64  // of every result's interval
}

// GateResult is one difference that a threshold applies to.
type GateResult struct {
	Compared
	Threshold Threshold
	Status    GateStatus
}

// GateStatus says where a confidence interval lies, relative to a threshold.
type GateStatus string

// The statuses of a result.
const (
	GateRegressed    GateStatus = "regression"   // entirely beyond the threshold
	GateInconclusive GateStatus = "inconclusive" // on both sides of the threshold
	GatePassed       GateStatus = "pass"         // entirely within the threshold
)

// Name names the workload, the metric and the operation or phase of a result.
func (r GateResult) Name() string {
	name := r.Of.Workload.Name + ": " + r.Table.noun()
	if r.Table.phase && len(r.Table.Rows) == 1 {
		return name
	}
	return name + " of " + r.Of.rowName(r.Row)
}

// Suspect reports whether an inconclusive result has changed significantly towards its
// threshold, so that only the size of the change is in doubt.
func (r GateResult) Suspect() bool {
	return r.Status == GateInconclusive && r.Outcome == Differs && math.Signbit(r.Difference.Effect) == math.Signbit(r.Threshold.share)
}

// String names a result and gives its change.
func (r GateResult) String() string {
	effect, interval := r.Change()
	return fmt.Sprintf("%s changed by %s %s", r.Name(), effect, interval)
}

// With returns the results that have the given status.
func (g *Gate) With(status GateStatus) []GateResult {
	return slices.DeleteFunc(slices.Clone(g.Results), func(r GateResult) bool { return r.Status != status })
}

// CheckGate checks thresholds, which are keyed by workload (name@version). Whereas [Check]
// controls the false discovery rate of each workload, CheckGate controls the familywise
// error rate, because a single result can fail a gate. Each of the m one-sided tests has
// the level Significance/m (Bonferroni). CheckGate leaves the tables unchanged.
func CheckGate(all []*Differences, thresholds map[string][]Threshold) *Gate {
	type test struct {
		ref       string
		threshold Threshold
		of        []*Differences
		cells     []Compared
	}
	var tests []test
	count := 0
	for _, ref := range slices.Sorted(maps.Keys(thresholds)) {
		for _, threshold := range thresholds[ref] {
			t := test{ref: ref, threshold: threshold}
			for _, d := range all {
				if d.Ref != ref {
					continue
				}
				alone := *d
				alone.absent = nil // an absent workload has its own tests
				t.of = append(t.of, &alone)
				for _, c := range d.Compared() {
					if threshold.names(c) {
						cell, difference := *c.Cell, *c.Difference
						cell.Difference, c.Cell = &difference, &cell
						t.cells = append(t.cells, c)
					}
				}
			}
			tests, count = append(tests, t), count+len(t.cells)
		}
	}
	level := min(Significance, 2*Significance/float64(max(count, 1))) // of a two-sided interval
	gate := &Gate{Confidence: 1 - level}
	for _, t := range tests {
		for _, c := range t.cells {
			c.conclude(level)
			if c.unjudged() == "" {
				gate.Results = append(gate.Results, GateResult{c, t.threshold, t.threshold.status(c)})
			}
		}
		if checked, err := t.threshold.check(t.cells, t.of); err != nil {
			gate.Unjudged = append(gate.Unjudged, fmt.Sprintf("%s, %s: %s", t.ref, t.threshold, checked.Unjudged))
		}
	}
	return gate
}

func (t Threshold) status(c Compared) GateStatus {
	d := c.Difference
	if t.points && c.Absolute != nil {
		d = c.Absolute
	}
	low, high := t.beyond(d.Low), t.beyond(d.High)
	switch {
	case low && high && c.Outcome == Differs:
		return GateRegressed
	case low || high || math.IsNaN(d.Low) || math.IsNaN(d.High):
		return GateInconclusive
	}
	return GatePassed
}

// StoreVersion returns the product and version of a side's servers.
func (s *Side) StoreVersion() string {
	var versions []string
	for _, r := range s.runs {
		versions = append(versions, cmp.Or(r.StoreVersion, r.Store))
	}
	slices.Sort(versions)
	return strings.Join(slices.Compact(versions), " or ")
}
