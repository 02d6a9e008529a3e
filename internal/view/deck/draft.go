package deck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/reviewfile"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file writes the planned slides as the first draft of a review.

// ChartDirectory has the charts of a draft.
const ChartDirectory = "charts"

// draft is the text of a review, and its charts by their paths.
type draft struct {
	blocks []string
	charts map[string]chart.Figure
}

func (d *Drawing) writeDraft(slides []*deckSlide, asked Asked) draft {
	text := draft{charts: map[string]chart.Figure{}}
	if len(slides) == 0 {
		slides = []*deckSlide{{name: decisionName, figure: chart.Figure{Title: "These runs have no result to draw"}}}
	}
	noted := map[int64]bool{}
	for i, s := range slides {
		f := s.figure
		warnings := d.redLines(s)
		if i == 0 {
			f.Title = cmp.Or(asked.Title, f.Title)
			warnings = slices.Concat(asked.Missing, failedGates(d.compared), warnings)
		}
		text.addSection(s.name, f, d.describeExperiments(s, noted), warnings)
	}
	notes := otherFailedGates(d.compared)
	if d.review != nil && slices.ContainsFunc(slides, func(s *deckSlide) bool { return s.name == decisionName }) {
		notes = append(notes, omittedResults(d.review)...)
	}
	if len(notes) > 0 {
		text.add("", "## Notes")
		text.add("", strings.Join(notes, "\n\n"))
	}
	return text
}

// redLines returns the warnings of a slide that the review's text repeats. These are all warnings of a table except its
// cautions, and those of a chart only if it shows a violated guarantee.
func (d *Drawing) redLines(s *deckSlide) []string {
	isViolation := func(r *comparison.ComparedRun) bool { return r.Verified == record.Violated && s.shows(r.Experiment) }
	if s.figure.Table != nil {
		f := s.figure
		f.Warnings = nil
		for _, text := range s.figure.Warnings {
			if !slices.Contains(f.Cautions, text) { // the table's footer has those
				f.Warnings = append(f.Warnings, text)
			}
		}
		return f.RedLine()
	}
	if s.figure.Provenance.Violations == "" && !slices.ContainsFunc(d.compared.SelectedRuns, isViolation) {
		return nil
	}
	return s.figure.Draft().Red
}

// failedGates returns the verdict of each gate or target that did not pass.
func failedGates(c *concluded.Comparison) (lines []string) {
	var verdicts []*verdict.Verdict
	if c.Review == nil || compose.LeadsReview(c.Verdict, c.Review) {
		verdicts = append(verdicts, c.Verdict)
	}
	if c.Review != nil {
		for _, source := range c.Review.Sources {
			if source.Workload != nil {
				verdicts = append(verdicts, source.Workload.Verdict)
			}
		}
	}
	var stated []int64
	for _, v := range verdicts {
		if v == nil || v.Status == verdict.Pass || v.Sizing != nil || slices.Contains(stated, v.Experiment) {
			continue
		}
		stated = append(stated, v.Experiment)
		line := strings.TrimSuffix(v.Headline, ".") + "."
		if v != c.Verdict {
			line = fmt.Sprintf("Experiment %d: %s", v.Experiment, line)
		}
		lines = append(lines, line)
	}
	return lines
}

// otherFailedGates returns a paragraph for each failed gate or target of a selected experiment that no slide speaks for.
func otherFailedGates(c *concluded.Comparison) (blocks []string) {
	onSlide := failedGates(c)
	for _, w := range c.Workloads {
		for _, e := range w.Summarize().Experiments {
			if e.Verdict == nil || e.Verdict.Status == verdict.Pass {
				continue
			}
			line := fmt.Sprintf("Experiment %d: %s.", e.Experiment, strings.TrimSuffix(e.Verdict.Headline, "."))
			block := escape.MarkdownProse(line)
			if !slices.Contains(onSlide, line) && !slices.Contains(blocks, block) {
				blocks = append(blocks, block)
			}
		}
	}
	return blocks
}

// describeExperiments returns the notes and labels of those experiments of a slide that no earlier slide has shown.
func (d *Drawing) describeExperiments(s *deckSlide, noted map[int64]bool) string {
	if s.experiment == 0 {
		return ""
	}
	var sentences []string
	runs := s.workloads[0].Runs
	for _, id := range comparison.ExperimentsOf(runs) {
		note := d.compared.ExperimentNotes[id]
		name := fmt.Sprintf("Experiment %d", id)
		labels := labelsOf(runs, id)
		if labels != "" {
			name += " (" + labels + ")"
		}
		switch {
		case noted[id]:
		case note != "":
			sentences = append(sentences, name+": "+strings.TrimSuffix(note, ".")+".")
		case labels != "":
			sentences = append(sentences, name+".")
		}
		noted[id] = true
	}
	return strings.Join(sentences, " ")
}

// labelsOf returns the user's labels that all runs of an experiment have. The others tell its series apart.
func labelsOf(runs []*comparison.ComparedRun, experiment int64) string {
	first := runs[slices.IndexFunc(runs, func(r *comparison.ComparedRun) bool { return r.Experiment == experiment })]
	labels := maps.Clone(first.Labels)
	ofSuite := design.Suite{}.Labels()
	maps.DeleteFunc(labels, func(key, value string) bool {
		_, isSuites := ofSuite[key]
		differs := func(r *comparison.ComparedRun) bool { return r.Experiment == experiment && r.Labels[key] != value }
		isBisections := strings.HasPrefix(key, selection.BisectionLabel)
		return isSuites && first.Labels["suite"] != "" || isBisections || slices.ContainsFunc(runs, differs)
	})
	return format.Pairs(labels)
}

func (d *draft) addSection(name string, f chart.Figure, experiments string, warnings []string) {
	own := f.Draft()
	heading := "## " + escape.MarkdownBlock(strings.Join(strings.Fields(f.Title), " "))
	var body string
	switch {
	case f.Table != nil:
		body = tableText(f.SlideTable())
		own.Footer = slices.Concat(own.Notes, own.Footer)
	case !f.Empty():
		file := ChartDirectory + "/" + name + ".svg"
		body = "![](" + file + ")"
		f.Provenance.InDeck = chart.InDeck{Drafted: true}
		d.charts[file] = f
	}
	if len(f.Panels) == 0 {
		heading += " " + reviewfile.NameComment(name)
	}
	d.add("", heading)
	d.add("", escape.MarkdownProse(f.Subtitle))
	d.add("", escape.MarkdownBlock(experiments)) // a user's note is shown as it was written
	for _, text := range warnings {
		d.add("> ", escape.MarkdownProse(text))
	}
	d.add("", body)
	d.add("", escape.MarkdownProse(strings.Join(own.Footer, " ")))
}

// omittedResults offers the rows and the doubts that did not fit the decision's slide, so that the author need not retype them.
func omittedResults(r *concluded.Review) (blocks []string) {
	shown, omitted := fitResults(r)
	if len(omitted) > 0 {
		blocks = append(blocks, "These further results are on no slide.", tableText(tableFigure(r, omitted).SlideTable()))
	}
	doubts := slide.Table{Corner: slide.Plain("further doubts")}
	for _, text := range append(slices.Clone(r.Doubts), r.Caveat) {
		if text != "" && !slices.Contains(shown.Warnings, text) && !slices.Contains(shown.Notes, text) {
			doubts.Rows = append(doubts.Rows, slide.Row{Name: slide.Plain(text)})
		}
	}
	if len(doubts.Rows) > 0 {
		blocks = append(blocks, tableText(&doubts))
	}
	return blocks
}

func (d *draft) add(prefix, block string) {
	if block != "" {
		d.blocks = append(d.blocks, prefix+block+"\n")
	}
}

func (d *draft) text() string { return strings.Join(d.blocks, "\n") }

// tableText returns a table as Markdown. The heading of a group is a row of its own.
func tableText(t *slide.Table) string {
	escaped := func(text slide.Text) string { return escape.Markdown(strings.TrimSpace(text.String())) }
	header := []string{escaped(t.Corner)}
	for _, c := range t.Columns {
		header = append(header, escaped(c.Label))
	}
	rows := [][]string{header, slices.Repeat([]string{"---"}, len(header))}
	for i, r := range t.Rows {
		if r.Group != nil && (i == 0 || !r.SharesGroup(t.Rows[i-1])) {
			heading := make([]string, len(header))
			heading[0] = strings.TrimSpace("**" + escaped(r.Group) + "** " + escaped(r.Load))
			rows = append(rows, heading)
		}
		row := []string{escaped(r.Name)}
		for _, c := range r.Cells {
			text := escaped(c.Text)
			if c.Distrusted && text != "" {
				text = "**" + text + "** " + reviewfile.Red
			}
			row = append(row, text)
		}
		rows = append(rows, row)
	}
	var lines []string
	for _, row := range rows {
		lines = append(lines, "| "+strings.Join(row, " | ")+" |")
	}
	return strings.Join(lines, "\n")
}
