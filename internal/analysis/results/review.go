package results

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/analysis/sizing"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file builds the table with which a report begins. A cell has the same value as in its experiment's own
// answer. The table judges nothing.

// reviewBuilder collects the rows of a review. All columns are known before the first row.
type reviewBuilder struct {
	*conclusion.Review
	runs  [][]*comparison.Run // by column
	parts []*reviewPart       // one for each source

	// These describe the next rows.
	group, topic string
}

// reviewPart is a source with what the builder knows about it.
type reviewPart struct {
	*conclusion.ReviewSource
	of      *reviewedExperiment
	name    string               // in a sentence, such as "the sizing"
	columns map[string]int       // by the name of a store with its settings
	runs    []*comparison.Run    // behind the rows
	series  []*comparison.Series // of a comparison's main setup
	finding string
	decides string                    // the topic of the rows behind the finding
	meets   map[int]sizing.StepResult // by column, for a sizing
	caveat  string

	violations, invalid, doubts []string
	distrusted                  []int // the columns whose cells are invalid
	voided                      []int // the columns whose absolute values are invalid, but whose leads hold
}

// addReview sets Review if the selection has an execution of the comparison suite, or a sizing.
func (r *Result) addReview(ctx context.Context, from *archive.Archive, q Query) error {
	choice, err := r.newReviewChoice(ctx, from, q)
	if err != nil {
		return err
	}
	b := reviewBuilder{Review: &conclusion.Review{Listed: condition.ReviewListsExperiments(q.Selection)}}
	chosen, err := choice.choose(ctx, b.Listed)
	if err != nil {
		return err
	}
	for _, e := range chosen {
		err = e.readAlone(ctx, from, q)
		if err != nil {
			return err
		}
	}
	for _, sizing := range []bool{false, true} {
		for _, e := range choice.all {
			if e.own != nil && e.sizing == sizing {
				b.addSources(e)
			}
		}
	}
	b.sortColumns(storename.SidesFrom(ctx))
	for _, sizing := range []bool{true, false} { // a target decides more than a speed
		for _, p := range b.parts {
			if p.Sizing == sizing {
				b.addRows(p)
			}
		}
	}
	if len(b.Rows) == 0 {
		return nil
	}
	b.addFeatures()
	err = b.addConditions(ctx, from)
	if err != nil {
		return err
	}
	b.addDoubts()
	b.finish()
	for _, e := range choice.ranked() {
		if !slices.Contains(b.Experiments, e.Experiment) {
			b.LeftOut = append(b.LeftOut, e.Experiment)
		}
	}
	if b.Command != "" {
		b.Command = nextcommand.OnArchive(b.Command, from.Path())
	}
	r.Review = b.Review
	chosen = slices.DeleteFunc(chosen, func(e *reviewedExperiment) bool { return slices.Contains(b.LeftOut, e.Experiment) })
	r.reviewed = chosen
	return r.judgeChosen(ctx, from, q, chosen)
}

// addSources adds an experiment's workloads and columns. An experiment that is no suite needs to compare setups in one workload.
func (b *reviewBuilder) addSources(e *reviewedExperiment) {
	workloads := e.own.Workloads
	switch {
	case e.sizing && len(workloads) > 0 && !workloads[0].AboutSizing(): // the user has selected steps
		return
	case e.precedence() == 2 && (len(workloads) != 1 || workloads[0].SearchVerdict() != nil || len(setupsOf(workloads[0]).All) == 0):
		return
	case len(workloads) == 0:
		workloads = []*conclusion.Workload{nil}
	}
	b.Experiments = append(b.Experiments, e.Experiment)
	for _, l := range workloads {
		source := &conclusion.ReviewSource{Experiment: e.Experiment, Suite: e.Suite, Started: e.runs[0].StartedAt, Sizing: e.sizing, Workload: l}
		p := &reviewPart{ReviewSource: source, of: e, columns: map[string]int{}}
		b.Sources = append(b.Sources, source)
		b.parts = append(b.parts, p)
		switch {
		case l == nil:
		case e.sizing:
			b.addSizedColumns(p)
		default:
			b.addComparedColumns(p)
		}
		b.addColumnsWithoutResult(p)
	}
}

// addColumn adds the column of a store in the version of its runs, unless another source has done so.
func (b *reviewBuilder) addColumn(p *reviewPart, name string, runs []*comparison.Run) {
	var versions []string
	for _, run := range runs {
		versions = append(versions, versionOf(run.Run))
	}
	slices.Sort(versions)
	column := scorecard.Column{Name: name, Store: runs[0].Store, Version: strings.Join(slices.Compact(versions), " or ")}
	if !slices.Contains(b.Columns, column) {
		b.Columns = append(b.Columns, column)
		b.runs = append(b.runs, nil)
	}
	i := slices.Index(b.Columns, column)
	b.runs[i] = append(b.runs[i], runs...)
	p.columns[name] = i
}

// addColumnsWithoutResult adds the stores whose runs all failed, so that no claim covers them silently.
func (b *reviewBuilder) addColumnsWithoutResult(p *reviewPart) {
	failed := slices.DeleteFunc(slices.Clone(p.of.selected), func(run record.Run) bool { return run.State != record.Failed })
	slices.SortFunc(failed, func(x, y record.Run) int {
		return cmp.Or(cmp.Compare(x.Store, y.Store), cmp.Compare(y.StoreVersion, x.StoreVersion))
	})
	for _, run := range failed {
		if len(b.columnsOf(p, run.Store)) > 0 {
			continue
		}
		i := slices.IndexFunc(b.Columns, func(c scorecard.Column) bool {
			return c.Name == run.Store && (run.StoreVersion == "" || c.Version == versionOf(&run))
		})
		if i < 0 {
			i = len(b.Columns)
			b.Columns = append(b.Columns, scorecard.Column{Name: run.Store, Store: run.Store, Version: versionOf(&run)})
			b.runs = append(b.runs, nil)
		}
		p.columns[run.Store] = i
	}
}

func (b *reviewBuilder) columnsOf(p *reviewPart, store string) (columns []int) {
	for _, i := range p.columns {
		if b.Columns[i].Store == store {
			columns = append(columns, i)
		}
	}
	return columns
}

// addRows adds the rows of a source. If another source is of the same kind, they name their experiment.
func (b *reviewBuilder) addRows(p *reviewPart) {
	p.name = "the comparison"
	if p.Sizing {
		p.name = "the sizing"
	}
	alike := b.hasAlike(p)
	if alike {
		p.name = fmt.Sprintf("experiment %d", p.Experiment) + format.If(len(p.of.own.Workloads) > 1, "'s "+p.workloadName())
	}
	first := len(b.Rows)
	notes := b.Notes
	b.Notes = nil
	switch {
	case p.Workload == nil:
	case p.Sizing:
		b.addSizing(p)
	default:
		b.addComparison(p)
	}
	b.addViolations(p, first)
	for i := first; i < len(b.Rows); i++ {
		b.Rows[i].Experiment = p.Experiment
		b.Rows[i].Group += format.If(alike, " ("+p.name+")")
		b.Rows[i].Topic += format.If(alike, " ("+b.shortName(p)+")")
		markInvalid(b.Rows[i].Cells, p.distrusted)
	}
	p.finding = b.stateFinding(p, b.Rows[first:])
	for _, row := range b.Rows[first:] {
		markVoided(row.Cells, p.voided)
	}
	own := b.Notes
	b.Notes = nil
	for i, text := range own {
		if alike {
			own[i] = b.within(p, text)
		}
	}
	b.note(slices.Concat(notes, own)...)
}

// shortName tells a source from the others on a slide: by its workload, with the version if necessary, or else by its experiment.
func (b *reviewBuilder) shortName(p *reviewPart) string {
	for _, nameOf := range []func(*reviewPart) string{(*reviewPart).workloadName, (*reviewPart).workloadRef} {
		shares := func(other *reviewPart) bool { return other != p && nameOf(other) == nameOf(p) }
		if !p.Sizing && !slices.ContainsFunc(b.parts, shares) {
			return nameOf(p)
		}
	}
	return p.name
}

func (b *reviewBuilder) hasAlike(p *reviewPart) bool {
	return slices.ContainsFunc(b.parts, func(other *reviewPart) bool { return other != p && other.Sizing == p.Sizing })
}

func (p *reviewPart) workloadName() string {
	if p.Workload == nil {
		return p.of.runs[0].Workload
	}
	return p.Workload.Name
}

func (p *reviewPart) workloadRef() string {
	if p.Workload == nil {
		return fmt.Sprintf("%s@%d", p.of.runs[0].Workload, p.of.runs[0].WorkloadVersion)
	}
	return p.Workload.Ref()
}

// within limits a sentence to a source.
func (b *reviewBuilder) within(p *reviewPart, sentence string) string {
	return finding.Within("In "+p.name, sentence, b.properNames())
}

// properNames returns the words that keep their case within a sentence.
func (b *reviewBuilder) properNames() (names []string) {
	for _, store := range b.stores() {
		names = append(names, store, storename.Label(store), condition.ReviewNames(b.Review).Name(store))
	}
	return names
}

func (b *reviewBuilder) stores() (stores []string) {
	for _, c := range b.Columns {
		if !slices.Contains(stores, c.Store) {
			stores = append(stores, c.Store)
		}
	}
	return stores
}

// The levels of [scorecard.Row.Detail].
const (
	decisive = iota
	useful
	secondary
	minor
)

// addRow adds a row with some cells by column, unless none has a text.
func (b *reviewBuilder) addRow(detail int, name string, cells map[int]scorecard.Cell) {
	row := scorecard.Row{Group: b.group, Topic: b.topic, Detail: detail, Name: name}
	known := false
	for column := range b.Columns {
		cell := cells[column]
		known = known || cell.Text != ""
		if cell.Text == "" {
			cell = scorecard.Cell{State: scorecard.NotMeasured, Text: "–"}
		}
		row.Cells = append(row.Cells, cell)
	}
	if known {
		b.Rows = append(b.Rows, row)
	}
}

func measured(text string) scorecard.Cell {
	return scorecard.Cell{State: scorecard.Measured, Text: text}
}

func (b *reviewBuilder) note(texts ...string) {
	for _, text := range texts {
		text = strings.TrimSuffix(text, ".")
		if text != "" && !slices.Contains(b.Notes, text) {
			b.Notes = append(b.Notes, text)
		}
	}
}

// sortColumns puts the columns into the typed order, before the first row is added.
func (b *reviewBuilder) sortColumns(typed storename.Sides) {
	before := b.Columns
	runs := slices.Clone(b.runs)
	b.Columns = storename.ByStore(typed, before, func(c scorecard.Column) string { return c.Store })
	for i, column := range b.Columns {
		b.runs[i] = runs[slices.Index(before, column)]
	}
	for _, p := range b.parts {
		for name, i := range p.columns {
			p.columns[name] = slices.Index(b.Columns, before[i])
		}
	}
}

// finish sets the title, and the command for the rows that some store lacks.
func (b *reviewBuilder) finish() {
	var names []string
	for _, c := range b.Columns {
		names = append(names, condition.ReviewNames(b.Review).Versioned(c.Name, c.Version))
	}
	b.Title = names[len(names)-1]
	if len(names) > 1 {
		b.Title = strings.Join(names[:len(names)-1], ", ") + " or " + b.Title + "?"
	}
	stores := b.stores()
	existing := slices.ContainsFunc(slices.Concat(b.runs...), func(r *comparison.Run) bool {
		return r.Setup.External || r.Origin != nil || strings.Contains(r.Store, "/")
	})
	if existing {
		stores = []string{"STORES"}
	}
	lacks := func(sizing bool) bool {
		return slices.ContainsFunc(b.stores(), func(store string) bool {
			return !slices.ContainsFunc(b.parts, func(p *reviewPart) bool { return p.Sizing == sizing && len(b.columnsOf(p, store)) > 0 })
		})
	}
	switch {
	case b.Unfinished != nil: // resuming may add them
	case lacks(false):
		b.Command = nextcommand.Comparison(stores)
	case lacks(true):
		b.Command = nextcommand.Sizing(stores)
	}
}
