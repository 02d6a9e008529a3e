package results

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/analysis/sizing"
)

// This file writes the first sentence of a review, which is also the title of its first slide. It only repeats cells.

// The topics of the rows.
const (
	topicTarget  = "Target load"
	topicCrash   = "Leader crashes"
	topicSilence = "Leader silent"
	topicFreeze  = "Leader frozen"
	topicSpeed   = "Speed"
)

// stateFinding returns the sentence on the rows of one source.
func (b *reviewBuilder) stateFinding(p *reviewPart, rows []scorecard.Row) string {
	if p.meets == nil {
		return p.finding
	}
	var met []string
	missed := 0
	for _, column := range slices.Sorted(maps.Keys(p.meets)) {
		switch p.meets[column] {
		case sizing.StepPass:
			c := b.Columns[column]
			met = append(met, condition.ReviewNames(b.Review).Side(c.Name, c.Version))
		case sizing.StepFail:
			missed++
		}
	}
	text := finding.WhoMeets("store", met, missed, len(b.Columns)-len(met)-missed)
	if b.hasAlike(p) {
		return b.within(p, text+".")
	}
	p.decides = topicTarget
	if len(met) < len(b.Columns) {
		return text + "."
	}
	for _, failure := range [][2]string{{topicSilence, "goes silent"}, {topicFreeze, "freezes"}, {topicCrash, "crashes"}} {
		differs := func(row scorecard.Row) bool {
			return row.Topic == failure[0] && slices.ContainsFunc(row.Cells, func(c scorecard.Cell) bool { return c.Best })
		}
		if slices.ContainsFunc(rows, differs) {
			p.decides = failure[0]
			return text + "; they differ when the leader " + failure[1] + "."
		}
	}
	return text + "."
}

// resultOfStore is a pass if some cluster of a store passed, and a miss only if all missed.
func resultOfStore(candidates []*sizing.Candidate) sizing.StepResult {
	result := sizing.StepFail
	for _, c := range candidates {
		switch c.Result {
		case sizing.StepPass:
			return c.Result
		case sizing.StepFail, sizing.StepMixed:
		default:
			result = sizing.StepNotJudged
		}
	}
	return result
}

// stateDistrust names the stores that violated a guarantee, or else says that results are invalid. Otherwise it returns "".
func (b *reviewBuilder) stateDistrust() string {
	var violators []string
	invalid := false
	for _, p := range b.parts {
		stores, _ := p.of.violators()
		for _, store := range stores {
			violators = append(violators, condition.ReviewNames(b.Review).Name(store))
		}
		invalid = invalid || len(p.invalid) > 0
	}
	slices.Sort(violators)
	switch {
	case len(violators) > 0:
		return finding.List(slices.Compact(violators)) + " violated a guarantee."
	case invalid:
		return "Some results are invalid, and must not be used."
	}
	return ""
}
