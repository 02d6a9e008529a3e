package reviewtable

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file writes the first sentence of a review, which is also the title of its first slide. It only repeats cells.

// questionOfLoad heads the first rows of a sizing.
const questionOfLoad = "Which clusters carry your load?"

// questionOfFailure heads the rows on a failure of the leader, such as "the leader crashes".
func questionOfFailure(failure string) string { return "What if " + failure + "?" }

// addFinding sets the review's finding. It takes that of a sizing, or else that of a comparison with targets.
// Otherwise it counts the leads in all comparisons.
func (b *reviewBuilder) addFinding() {
	speakers := moreslices.Filter(b.parts, func(p *reviewPart) bool { return p.finding != "" })
	i := slices.IndexFunc(speakers, func(p *reviewPart) bool { return p.Sizing })
	if i < 0 {
		i = slices.IndexFunc(speakers, func(p *reviewPart) bool { return p.judged })
	}
	if len(speakers) == 1 && speakers[0].SharesRows == nil {
		i = 0
	}
	joint := slices.IndexFunc(b.parts, func(p *reviewPart) bool { return p.jointFinding != "" })
	b.Finding = b.stateDistrust()
	switch {
	case b.Finding != "":
	case i < 0 && joint >= 0 && b.countQuestions() == 1:
		b.Finding = b.parts[joint].jointFinding
	case i < 0:
		b.Finding = b.countLeads()
	case speakers[i].SharesRows != nil:
		b.Finding = b.stateSharedTargets(speakers[i])
	case b.hasAlike(speakers[i]):
		b.Finding = b.within(speakers[i], speakers[i].finding)
	default:
		b.Finding = speakers[i].finding
		b.Topic = speakers[i].decides
	}
	violated := slices.ContainsFunc(b.parts, func(p *reviewPart) bool { return len(p.violations) > 0 })
	if i < 0 || violated || speakers[i].recommending == nil {
		return
	}
	title, reason := speakers[i].recommending.Finding().Recommended()
	b.Recommended = title
	b.Reason = reason
	b.Recommendation = format.If(title != "", speakers[i].recommending.Recommendation)
}

// stateSharedTargets says who meets the targets in the rows that a comparison shares with others, or returns "".
func (b *reviewBuilder) stateSharedTargets(p *reviewPart) string {
	verdicts := map[int]scorecard.Cell{}
	for _, row := range b.Rows {
		if row.Experiment != p.SharesRows[0] || p.targetsRow == "" || row.Figure != p.targetsRow {
			continue
		}
		for column, cell := range row.Cells {
			worst, known := verdicts[column]
			if cell != absent && (!known || worseFirst(cell, worst, "") < 0) {
				verdicts[column] = cell
			}
		}
	}
	var met []string
	missed := 0
	for column, c := range b.Columns {
		switch verdicts[column].Text {
		case meetsTargets.Text:
			met = append(met, condition.ReviewNames(b.Review).Side(c.Name, c.Version))
		case missesTargets.Text:
			missed++
		}
	}
	text := finding.WhoMeets("store", "the target", met, missed, len(b.Columns)-len(met)-missed) + "."
	if b.countQuestions() > 1 {
		text = finding.Within("In "+p.Name, text, b.properNames())
	}
	if len(verdicts) > 0 {
		return text
	}
	return ""
}

// countLeads says in how many questions each store is the best of the like-for-like cells in every ranked row.
func (b *reviewBuilder) countLeads() string {
	leads := make([]int, len(b.Columns))
	scope := ""
	for _, p := range b.parts {
		rows := moreslices.Filter(b.Rows, func(row scorecard.Row) bool {
			return row.Experiment == p.Experiment && p.Workload != nil && row.Ref == p.Workload.Ref() && row.Metric != "" && row.Detail <= decisive
		})
		for column := range b.Columns {
			if len(rows) == 0 || slices.ContainsFunc(rows, func(row scorecard.Row) bool { return !row.Cells[column].BestOfAlike }) {
				continue
			}
			leads[column]++
			if slices.ContainsFunc(rows, func(row scorecard.Row) bool { return !row.Cells[column].Best }) {
				scope = "Among like-for-like stores, "
			}
		}
	}
	var clauses []string
	for slices.Max(leads) > 0 {
		column := slices.Index(leads, slices.Max(leads))
		name := condition.ReviewNames(b.Review).Side(b.Columns[column].Name, b.Columns[column].Version)
		clause := fmt.Sprintf("%s in %d", name, leads[column])
		if clauses == nil {
			clause = fmt.Sprintf("%s leads in %d of %d questions", name, leads[column], b.countQuestions())
		}
		clauses = append(clauses, clause)
		leads[column] = 0
	}
	if clauses == nil {
		if len(b.Columns) > 1 && !b.hasRanges() {
			return "No store has a clear lead over all others."
		}
		return ""
	}
	return scope + strings.Join(clauses, ", ") + "."
}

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
	text := finding.WhoMeets("store", "the target", met, missed, len(b.Columns)-len(met)-missed)
	p.decides = questionOfLoad
	if len(met) < len(b.Columns) {
		return text + "."
	}
	for _, failure := range slices.Backward(p.failures) {
		differs := func(row scorecard.Row) bool {
			return row.Group == questionOfFailure(failure) && slices.ContainsFunc(row.Cells, func(c scorecard.Cell) bool { return c.Best })
		}
		if slices.ContainsFunc(rows, differs) {
			p.decides = questionOfFailure(failure)
			return text + "; they differ when " + failure + "."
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
		stores, _ := p.violators()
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
