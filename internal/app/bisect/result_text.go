package bisect

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/culprit"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
)

var stateNames = map[culprit.State]string{
	culprit.Unknown:  "not yet known",
	culprit.LikeGood: "like good",
	culprit.LikeBad:  "like bad",
	culprit.Between:  "between the ends",
	culprit.Skipped:  "skipped",
}

// reasons completes a headline that names no culprit.
var reasons = map[string]string{
	string(culprit.DoesNotBuild): "some of them do not build",
	string(culprit.NotMeasured):  "some runs failed or lack the metric",
	string(culprit.Spread):       "the change is spread over several of them",
	string(culprit.TooNoisy):     "the runs are too noisy to decide",
	string(culprit.NotConfirmed): "the suspect was not confirmed against its parent",
	reasonBudget:                 "the time budget ended",
	reasonInterrupted:            "the bisection was interrupted",
}

// remedies says what to do about each reason.
var remedies = map[string]string{
	string(culprit.DoesNotBuild): "to narrow the range, use a build command that also works for the skipped commits",
	string(culprit.NotMeasured):  "to decide, fix the failed runs, or lengthen the runs that lack the metric",
	string(culprit.TooNoisy):     lessNoise,
	string(culprit.NotConfirmed): lessNoise,
	string(culprit.Invalid):      "to decide, remove the cause, or bisect the metric that it names, and start a fresh bisection",
	reasonBudget:                 "to continue, run the same command again; raise the budget if it is too short for one round",
}

const lessNoise = "to decide, use longer runs, a steadier metric or a quieter machine"

// change formats a difference with its interval.
func change(d *stats.Difference) string {
	if math.IsInf(d.Effect, 0) {
		return "an unbounded factor, from zero"
	}
	interval := format.Changes(d.Low, d.High)
	if interval == format.NotEnoughData {
		interval = "(" + interval + ")"
	}
	return strings.TrimSpace(format.Change(d.Effect) + " " + interval)
}

// changed returns a clause about a difference, or "" if it is nil.
func changed(name string, d *stats.Difference) string {
	if d == nil {
		return ""
	}
	return ": " + name + " changed by " + change(d)
}

// changedUpTo is like changed, for a difference that ends at a revision. It gives the revision's level
// if the change began at zero, and so has no ratio.
func (r *Result) changedUpTo(revision int, d *stats.Difference) string {
	if level := r.Revisions[revision].Level; d != nil && math.IsInf(d.Effect, 1) && level != nil {
		return ": " + r.name + " rose from zero to " + r.Unit.Format(level.Value)
	}
	return changed(r.name, d)
}

func (r *Result) headline(identical bool) string {
	ends := r.Revisions[0].Name + " and " + r.Revisions[len(r.Revisions)-1].Name
	direction := "Improvement"
	if r.Direction == regression {
		direction = "Regression"
	}
	switch {
	case identical:
		return "No difference: " + ends + " have the same binary"
	case r.unjudged() && r.Resumable():
		return fmt.Sprintf("Not judged whether %s differ, because %s: %s", ends, reasons[r.Reason], r.rejection.firstCause())
	case r.unjudged():
		return fmt.Sprintf("Not judged whether %s differ: %s", ends, r.rejection.firstCause())
	case r.Culprit != nil:
		return direction + " in " + r.Culprit.Name + r.changedUpTo(r.bad, r.Effect)
	case r.Suspects != nil:
		return fmt.Sprintf("%s in %s after %s, up to %s; no culprit is named, because %s",
			direction, count(len(r.Suspects), r.Suspects[0]), r.Revisions[r.good].Name, r.Revisions[r.bad].Name, reasons[r.Reason])
	case r.Outcome == string(culprit.NoDifference):
		return fmt.Sprintf("No difference of %s or more between %s%s", format.Share(culprit.Margin), ends, changed(r.name, r.Ends))
	}
	return fmt.Sprintf("Inconclusive whether %s differ, because %s%s", ends, reasons[r.Reason], changed(r.name, r.Ends))
}

// findings returns the lines below the headline.
func (r *Result) findings() (lines []string) {
	if revision := r.Culprit; revision != nil && isBinary(*revision) {
		lines = append(lines, "binary: "+revision.Subject)
	} else if revision != nil {
		lines = append(lines, "subject: "+revision.Subject, fmt.Sprintf("commit: %s, of %s", revision.ID, revision.Date.Format("2006-01-02")))
	}
	if r.Effect != nil {
		good, bad := r.Revisions[r.good].Name, r.Revisions[r.bad].Name
		lines = append(lines, fmt.Sprintf("from %s to %s%s, in %s of new runs", good, bad, r.changedUpTo(r.bad, r.Effect), format.Count(r.Effect.A, "round")))
	}
	if r.Direction != "" {
		lines = append(lines, "between the ends"+r.changedUpTo(len(r.Revisions)-1, r.Ends))
	}
	switch {
	case r.unexplained > 0:
		lines = append(lines, "other revisions cause about "+format.Share(r.unexplained)+" of the difference between the ends")
	case r.unexplained < 0:
		lines = append(lines, "other revisions offset a part of this change, so the ends differ by less")
	}
	for i := r.good - 1; i > 0; i-- {
		if r.Revisions[i].State == string(culprit.LikeBad) {
			return append(lines, fmt.Sprintf("%s also differs from the good end, but that change is gone in %s", r.Revisions[i].Name, r.Revisions[r.good].Name))
		}
	}
	return lines
}

// maxSuspects is the number of suspects that the table lists although they were not measured.
const maxSuspects = 30

// table lists the revisions that were built or are suspects.
func (r *Result) table() document.Table {
	first := "commit"
	if isBinary(r.Revisions[0]) {
		first = "binary"
	}
	t := document.Table{Columns: []document.Column{
		{},
		{Name: first},
		{Name: "state"},
		{Name: r.name, Right: true},
		{Name: "95 % CI"},
		{Name: "rounds", Right: true},
		{Name: "subject"},
	}}
	number := r.Unit.Format
	for i, known := range r.Revisions {
		suspect := r.Direction != "" && r.good < i && i <= r.bad
		mark := ""
		if suspect {
			mark = "→"
		}
		state := stateNames[culprit.State(known.State)]
		var level, interval, rounds string
		switch e := known.Level; {
		case known.SameAs != "":
			state = "same binary as " + known.SameAs
		case known.Skipped != "":
			state = strings.ReplaceAll(known.Skipped, "-", " ")
		case e != nil:
			level, rounds = number(e.Value), format.Integer(e.N)
			if !math.IsInf(e.Low, 0) && !math.IsInf(e.High, 0) {
				interval = "[" + number(e.Low) + ", " + number(e.High) + "]"
			}
		case !suspect || len(r.Suspects) > maxSuspects:
			continue
		}
		if i == 0 {
			state = "good end"
		} else if i == len(r.Revisions)-1 {
			state = "bad end"
		}
		t.Rows = append(t.Rows, []string{mark, known.Name, state, level, interval, rounds, shortened(known.Subject)})
	}
	return t
}

func shortened(subject string) string {
	const maxRunes = 60
	if runes := []rune(subject); len(runes) > maxRunes {
		return string(runes[:maxRunes-1]) + "…"
	}
	return subject
}

// WriteText prints the result for a terminal.
func (r *Result) WriteText(w io.Writer) error {
	return r.document().Write(w, document.Text)
}

// WriteMarkdown prints the result as Markdown, for example for an issue.
func (r *Result) WriteMarkdown(w io.Writer) error {
	return r.document().Write(w, document.Markdown)
}

func (r *Result) document() document.Document {
	evidence := moreslices.Map(r.evidence, difference.Evidence.String)
	var skipped []string
	doc := document.Document{document.Headline(r.Headline), literalList(r.findings()), literalList(evidence).Titled("Evidence:")}
	if t := r.table(); len(r.Experiments) > 0 && len(t.Rows) > 0 {
		doc.Add(t)
	}
	for _, known := range r.Revisions {
		if known.Skipped != "" && known.SameAs == "" {
			skipped = append(skipped, "skipped "+known.Name+": "+cmp.Or(known.Cause, known.Skipped))
		}
	}
	doc.Add(literalList(append(skipped, r.Notes...)).Titled("Notes:"))
	if r.Details != "" {
		doc.Add(document.Alternative{
			Text:     document.LabeledCommand{Label: "Details:", Command: r.Details},
			Markdown: document.Document{document.Paragraph("Details:"), document.Code{Text: r.Details}},
		})
	}
	return doc
}

// literalList returns a list in which nothing is markup, because subjects and logs are untrusted.
func literalList(items []string) document.List {
	list := document.Facts(items...)
	for i := range list {
		list[i].Literal = true
	}
	return list
}
