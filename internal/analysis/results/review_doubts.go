package results

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file carries the violations, doubts and conditions of each source to the review.

// addViolations adds a row to the first group of a source, whose rows begin at `first`.
func (b *reviewBuilder) addViolations(p *reviewPart, first int) {
	stores, counts := p.of.violators()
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
	b.group = "Guarantees"
	b.topic = b.group
	if len(others) > 0 {
		b.group = others[0].Group
		b.topic = others[0].Topic
	}
	b.addRow(decisive, "violated a guarantee", cells)
	b.Rows = append(b.Rows, others...)
}

// markInvalid marks the cells of the stores that cannot be trusted. No cell of that row is then called better.
func markInvalid(cells []scorecard.Cell, distrusted []int) {
	for i := range cells {
		cell := &cells[i]
		if len(distrusted) > 0 {
			cell.Best = false
			cell.Lead = ""
			cell.Undecided = false
		}
		if slices.Contains(distrusted, i) && cell.State == scorecard.Measured {
			cell.Invalid = true
		}
	}
}

// markVoided marks the cells whose absolute values are invalid. They keep their leads, which hold, but get no star.
func markVoided(cells []scorecard.Cell, voided []int) {
	for _, column := range voided {
		if column < len(cells) && cells[column].State == scorecard.Measured {
			cells[column].Invalid = true
			cells[column].Best = false
		}
	}
}

// addDoubts sets the first sentence and the doubts. The newest sizing speaks for the page, or else the newest comparison.
func (b *reviewBuilder) addDoubts() {
	var violations, invalid, doubts []string
	var compared, sized *reviewPart
	names := condition.ReviewNames(b.Review)
	rename := names.Renamer()
	for _, p := range b.parts {
		violations = append(violations, p.violations...)
		invalid = append(invalid, p.invalid...)
		doubts = append(doubts, p.doubts...)
		p.Distrust = slices.Concat(p.violations, p.invalid)
		for i, text := range p.Distrust {
			p.Distrust[i] = rename(text)
		}
		if p.finding != "" && p.Sizing {
			sized = cmp.Or(sized, p)
		} else if p.finding != "" {
			compared = cmp.Or(compared, p)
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
	b.Finding = b.stateDistrust()
	speaker := cmp.Or(sized, compared)
	if b.Finding == "" && speaker != nil {
		b.Finding = speaker.finding
		b.Topic = speaker.decides
	}
	b.Finding = names.ProseRenamer()(b.Finding)
	for i, doubt := range b.Doubts {
		b.Doubts[i] = rename(doubt)
	}
	if len(b.Doubts) > 0 {
		b.note(b.Caveat)
		b.Caveat = ""
	}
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
	return nil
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
		notes = append(notes, fmt.Sprintf("%s (experiment %d, %s)", condition.ReviewSubject(p.ReviewSource), p.Experiment, day)+format.If(own != "", ": "+own))
	}
	shared := texts(b.parts[0], true)
	if shared != "" {
		notes = append(notes, "All rows: "+shared)
	}
	b.Notes = append(notes, b.Notes...)
}
