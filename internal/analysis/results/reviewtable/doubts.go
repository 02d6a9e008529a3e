package reviewtable

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file carries the violations, doubts and conditions of each source to the review.

// addDoubts collects whatever the experiment's own answer warns of, once the rows are known.
func (r questionRows) addDoubts() {
	p := r.part
	add := func(text string) { p.unscoped = append(p.unscoped, strings.TrimSuffix(text, ".")+".") }
	for _, c := range r.summary.Invalid {
		isInvalid := func(result cellResult) bool {
			return len(c.Affects) == 0 || c.SeverityFor("", result.series, result.part) == record.SeverityInvalid
		}
		switch {
		case c.Code == warning.RunsIncomplete.Code && len(p.of.violated) > 0: // it only repeats the violation, which names its store
		case slices.ContainsFunc(p.inCells, isInvalid):
			p.invalid = append(p.invalid, "In "+p.name+", the results are invalid: "+c.Text+".")
			r.Cause = cmp.Or(r.Cause, c.Code)
		default:
			add("some results that the table does not show are invalid: " + c.Text)
		}
	}
	var stated []string // a code can have several caveats
	for _, c := range p.Workload.Caveats {
		if len(condition.Voided(p.runs, c)) == 0 || slices.Contains(stated, c.Code) {
			continue
		}
		stated = append(stated, c.Code)
		r.Cause = cmp.Or(r.Cause, c.Code)
		add(condition.StateVoided(p.runs, c, c.Message))
	}
	if p.Workload.Unfinished != nil {
		p.doubts = append(p.doubts, fmt.Sprintf("The results of %s are provisional, because experiment %d is unfinished.", p.Name, p.Experiment))
	}
	attempts := verdict.CountAttempts(p.of.own.Comparison.Comparison, 0)
	attempts.Violated = 0
	for _, obstacle := range attempts.Obstacles() {
		p.doubts = append(p.doubts, fmt.Sprintf("Experiment %d is incomplete: %s.", p.Experiment, obstacle))
	}
	failures := r.summary.Findings.Concerns.Failures
	if failures != nil {
		add(failures.String())
	}
	if !r.summary.LikeForLike() {
		sides := "stores"
		if len(p.columns) == 1 {
			sides = "setups"
		}
		add("the " + sides + " are not like for like" + r.explainUnlike())
	}
	v := p.of.own.Verdict
	switch {
	case v == nil:
		return
	case v.Experiment == 0 || p != r.firstPartOf(p.of): // the verdict on a query's targets precedes the review
	case v.Status == verdict.Pass:
		r.note(r.within(p, v.Lines()[0]))
	default:
		add(v.Lines()[0])
	}
	p.Status = v.Status
}

// explainUnlike names a difference that the conditions do not state, after a colon.
func (r questionRows) explainUnlike() string {
	for _, c := range r.part.Workload.Caveats {
		if c.Code == warning.DifferentTransports.Code || c.Code == warning.MixedTLS.Code || warning.UnequalPremise(c.Code) {
			return ": " + c.Text
		}
	}
	return ", because their guarantees differ or are unknown"
}

// cellResult identifies a result that a cell shows.
type cellResult struct {
	series string
	part   comparison.Part
}

// qualified adds to a cell the marks and the flaw of its own series and part, and the warning that it did other work than the rest.
func (r questionRows) qualified(cell scorecard.Cell, series string, m comparison.RunMetric, part comparison.Part) scorecard.Cell {
	w := r.part.Workload.Basis()
	r.part.inCells = append(r.part.inCells, cellResult{series, part})
	cell.Caution = cmp.Or(cell.Caution, unlikeWork(w, series, part))
	for _, own := range w.Series {
		if own.Name != series {
			continue
		}
		cell = cell.Marked(own.Marks(m, part))
		cell.Run = own.Rows[0].ComparedRun
		flaw := string(difference.StandingOf(m, own.RowsOf(m, part)).Flaw)
		if cell.Estimate.N > 0 && cell.Text != flaw { // a cell may have its flaw in place of a value
			cell.Remark = cmp.Or(cell.Remark, flaw)
		}
	}
	if r.ranksStores() && r.summary.Differences.HasTooFewRuns(series, m, part) {
		cell = cell.With(comparison.TooFewRuns)
	}
	return cell
}

// addViolations adds a row to the first group of a source, whose rows begin at `first`.
func (b *reviewBuilder) addViolations(p *reviewPart, first int) {
	stores, counts := p.violators()
	cells := map[int]scorecard.Cell{}
	for _, store := range stores {
		failed := "in " + format.Count(counts[store], "run")
		name := condition.ReviewNames(b.Review).Name(store)
		p.violations = append(p.violations, fmt.Sprintf("In %s, %s violated a guarantee: verification failed %s.", p.name, name, failed))
		for _, column := range b.columnsOf(p, store) {
			cells[column] = scorecard.Cell{State: scorecard.Failed, Text: failed}
			p.distrusted = append(p.distrusted, column)
		}
	}
	others := slices.Clone(b.Rows[first:])
	b.Rows = b.Rows[:first]
	if len(others) > 0 {
		b.group = others[0].Group
	}
	b.addRow(essential, "violated a guarantee", cells)
	b.Rows = append(b.Rows, others...)
}

// markInvalid marks the cells of the stores that cannot be trusted. No cell of that row is then called better.
func markInvalid(cells []scorecard.Cell, distrusted []int) {
	for _, column := range distrusted {
		removeRanks(cells)
		if cells[column].State == scorecard.Measured {
			cells[column] = cells[column].With(comparison.Invalid)
		}
	}
}

func removeRanks(cells []scorecard.Cell) {
	for i := range cells {
		cells[i].Best = false
		cells[i].BestOfAlike = false
		cells[i].Lead = ""
		cells[i].Undecided = ""
	}
}

// addDoubts sets the doubts and the caveat.
func (b *reviewBuilder) addDoubts() {
	var violations, invalid, doubts []string
	for _, p := range b.parts {
		violations = append(violations, p.violations...)
		invalid = append(invalid, p.invalid...)
		for _, text := range p.unscoped {
			doubts = append(doubts, b.withinAll(text))
		}
		doubts = append(doubts, p.doubts...)
		p.Distrust = slices.Concat(p.violations, p.invalid)
		p.OnCharts = p.Distrust
		if !p.Sizing {
			p.OnCharts = p.Distrust[:len(p.violations)]
		}
		if p.Workload != nil {
			b.Unfinished = cmp.Or(b.Unfinished, p.Workload.Unfinished)
		}
		caveat := p.caveat
		if caveat != "" && len(b.parts) > 1 {
			caveat = b.within(p, caveat)
		}
		if b.Caveat == "" {
			b.Caveat = caveat
		} else {
			b.note(caveat)
		}
	}
	for _, doubt := range slices.Concat(violations, invalid, doubts) {
		if !slices.Contains(b.Doubts, doubt) {
			b.Doubts = append(b.Doubts, doubt)
		}
	}
	if len(b.Doubts) > 0 {
		b.note(b.Caveat)
		b.Caveat = ""
	}
}

// withinAll limits a doubt to all sources that have it, so that it is said once.
func (b *reviewBuilder) withinAll(doubt string) string {
	var names []string
	for _, p := range b.parts {
		if slices.Contains(p.unscoped, doubt) {
			names = append(names, p.name)
		}
	}
	return finding.Within("In "+finding.List(names), doubt, b.properNames())
}

// addConditions sets the conditions of each source, and begins the notes with them.
func (b *reviewBuilder) addConditions(ctx context.Context, from *archive.Archive) error {
	for _, p := range b.parts {
		if len(p.runs) == 0 {
			continue
		}
		err := condition.Read(ctx, from, p.Workload)
		if err != nil {
			return err
		}
		shown := p.Workload.Copy()
		shown.Runs = p.runs
		shown.Series = p.series
		p.Shown = shown
	}
	for _, source := range b.Sources {
		if source.Shown != nil {
			source.Conditions = condition.OfSource(b.Review, source).InReview()
		}
	}
	b.noteConditions()
	b.stateLoads()
	return nil
}

// stateLoads gives the table the load and the limits that all sources share, and each question the rest of its own.
func (b *reviewBuilder) stateLoads() {
	loads := map[*reviewPart][]string{}
	for _, p := range b.parts {
		loads[p] = condition.LoadOfSource(p.ReviewSource)
	}
	isOwn := func(text string) bool {
		return slices.ContainsFunc(b.parts, func(p *reviewPart) bool { return !slices.Contains(loads[p], text) })
	}
	b.Conditions = format.JoinNames(moreslices.Filter(loads[b.parts[0]], func(text string) bool { return !isOwn(text) })...)
	for _, p := range b.parts {
		own := moreslices.Filter(loads[p], isOwn)
		p.facts = own
		for i := p.firstRow; i < p.endRow && b.Rows[i].Group == b.Rows[p.firstRow].Group; i++ {
			b.Rows[i].SetConditions(own)
		}
	}
}

// noteConditions states a condition once for the page only if every source has it.
func (b *reviewBuilder) noteConditions() {
	common := condition.SharedInReview(b.Review)
	texts := func(p *reviewPart, shared bool) string {
		var texts []string
		for _, c := range p.Conditions {
			if slices.Contains(common, c) == shared {
				texts = append(texts, c.Text)
			}
		}
		return strings.Join(texts, "; ")
	}
	var notes []string
	for _, p := range b.parts {
		day := format.LocalTime(p.Started).Format(time.DateOnly)
		own := texts(p, false)
		source := fmt.Sprintf("%s (%s, %s)", condition.ReviewSubject(p.ReviewSource), finding.NameExperiments(p.Experiments), day)
		notes = append(notes, source+format.If(own != "", ": "+own))
	}
	shared := texts(b.parts[0], true)
	if shared != "" {
		notes = append(notes, "All rows: "+shared)
	}
	b.Notes = append(notes, b.Notes...)
}
