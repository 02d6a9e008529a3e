// Package reviewtable builds the table with which a report begins. It chooses the experiments, reads each by itself,
// and words their rows, headline and doubts. Start at [Add].
package reviewtable

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// A cell has the same value as in its experiment's own answer. The table judges nothing: the ranks of a row that
// experiments share are those of their joint answer.

// reviewBuilder collects the rows of a review. All columns are known before the first row.
type reviewBuilder struct {
	*concluded.Review
	runs  [][]*comparison.ComparedRun // by column
	parts []*reviewPart               // one for each source

	group string // the question of the next rows
}

// reviewPart is a source with what the builder knows about it.
type reviewPart struct {
	*concluded.ReviewSource
	of           *reviewedExperiment
	name         string                    // in a sentence, such as "the sizing"
	columns      map[string]int            // by the name of a store with its settings
	runs         []*comparison.ComparedRun // behind the rows
	series       []*comparison.Series      // of a comparison's main setup
	inCells      []cellResult
	finding      string
	jointFinding string                    // on all experiments that share its rows, if they were ranked together
	judged       bool                      // the finding says who meets a target
	decides      string                    // the question of the rows behind the finding
	meets        map[int]sizing.StepResult // by column, for a sizing
	caveat       string
	targetsRow   string         // the name of a comparison's row that says who meets its targets
	facts        []string       // the conditions in the heading of its first rows
	failures     []string       // of the leader in a sizing, such as "the leader crashes"
	recommending *sizing.Sizing // set if it has a recommendation

	firstRow, endRow int

	violations, invalid, doubts []string
	unscoped                    []string // further doubts, which do not name the source yet

	failed     []int // the columns whose runs all failed
	distrusted []int // the columns of the stores that violated a guarantee
}

func (b *reviewBuilder) addExperiments(chosen []*reviewedExperiment, typed storename.Sides) {
	for _, e := range chosen {
		b.addSources(e)
	}
	b.sortColumns(typed)
	for _, p := range b.parts {
		b.addRows(p)
	}
}

// addSources adds an experiment's workloads and columns, including the workloads that have no result.
func (b *reviewBuilder) addSources(e *reviewedExperiment) {
	workloads := e.own.Workloads
	if e.sizing && len(workloads) > 0 && !workloads[0].AboutSizing() { // the user has selected steps
		return
	}
	b.Experiments = append(b.Experiments, e.experiments()...)
	var names []string
	for _, w := range workloads {
		names = append(names, w.Name)
		b.addSource(e, w.Name, w)
	}
	failed := moreslices.Filter(e.selected, func(run record.Run) bool { return run.State == record.Failed })
	for _, run := range slices.Concat(failed, e.violated) {
		if !slices.Contains(names, run.Workload) {
			names = append(names, run.Workload)
			b.addSource(e, run.Workload, nil)
		}
	}
}

// addSource adds a workload and its columns. The workload is nil if it has no result.
func (b *reviewBuilder) addSource(e *reviewedExperiment, name string, w *concluded.Workload) {
	source := &concluded.ReviewSource{
		Experiment:  e.Experiment,
		Experiments: e.experiments(),
		Suite:       e.Suite,
		Started:     e.runs[0].StartedAt,
		Sizing:      e.sizing,
		Workload:    w,
		Name:        name,
	}
	p := &reviewPart{ReviewSource: source, of: e, columns: map[string]int{}}
	b.Sources = append(b.Sources, source)
	b.parts = append(b.parts, p)
	switch {
	case w == nil:
	case e.sizing:
		b.addSizedColumns(p)
	default:
		b.addComparedColumns(p)
	}
	b.addColumnsWithoutResult(p)
}

func (b *reviewBuilder) firstPartOf(e *reviewedExperiment) *reviewPart {
	first := slices.IndexFunc(b.parts, func(p *reviewPart) bool { return p.of == e })
	return b.parts[first]
}

// addColumn adds the column of a store in the version of its runs, unless another source has done so. It returns its index.
func (b *reviewBuilder) addColumn(name string, runs []*comparison.ComparedRun) int {
	var versions []string
	for _, run := range runs {
		versions = append(versions, results.VersionOf(run.Run))
	}
	slices.Sort(versions)
	versions = slices.Compact(versions)
	column := scorecard.Column{Name: name, Store: runs[0].Store, Version: strings.Join(versions, " or ")}
	undeployed := slices.Index(b.Columns, scorecard.Column{Name: name, Store: column.Store})
	if undeployed >= 0 && len(b.runs[undeployed]) == 0 { // its failed runs did not get as far as a version
		b.Columns[undeployed] = column
	}
	if !slices.Contains(b.Columns, column) {
		b.Columns = append(b.Columns, column)
		b.runs = append(b.runs, nil)
	}
	i := slices.Index(b.Columns, column)
	b.runs[i] = append(b.runs[i], runs...)
	return i
}

// addColumnsWithoutResult adds the stores whose runs all failed, so that no claim covers them silently.
func (b *reviewBuilder) addColumnsWithoutResult(p *reviewPart) {
	failed := moreslices.Filter(p.of.selected, func(run record.Run) bool { return run.State == record.Failed && run.Workload == p.Name })
	slices.SortFunc(failed, func(x, y record.Run) int {
		return cmp.Or(cmp.Compare(x.Store, y.Store), cmp.Compare(y.StoreVersion, x.StoreVersion))
	})
	for _, run := range failed {
		if len(b.columnsOf(p, run.Store)) > 0 {
			continue
		}
		i := slices.IndexFunc(b.Columns, func(c scorecard.Column) bool {
			return c.Name == run.Store && (run.StoreVersion == "" || c.Version == results.VersionOf(&run))
		})
		if i < 0 {
			i = len(b.Columns)
			b.Columns = append(b.Columns, scorecard.Column{Name: run.Store, Store: run.Store, Version: results.VersionOf(&run)})
			b.runs = append(b.runs, nil)
		}
		p.columns[run.Store] = i
		p.failed = append(p.failed, i)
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

// addRows adds the rows of a source. If another source is of the same kind, its notes name it.
func (b *reviewBuilder) addRows(p *reviewPart) {
	p.name = "the comparison"
	if p.Sizing {
		p.name = "the sizing"
	}
	alike := b.hasAlike(p)
	if alike {
		p.name = fmt.Sprintf("%s (%s)", p.Name, finding.NameExperiments(p.Experiments))
	}
	first := len(b.Rows)
	notes := b.Notes
	b.Notes = nil
	b.group = p.Name
	switch {
	case p.Workload == nil && len(p.failed) > 0:
		b.addRow(essential, "result", map[int]scorecard.Cell{p.failed[0]: allFailed})
	case p.Workload == nil:
	case p.Sizing:
		b.addSizing(p)
	default:
		b.addComparison(p)
	}
	for _, column := range p.failed {
		if first < len(b.Rows) {
			b.Rows[first].Cells[column] = allFailed
		}
	}
	b.markLostNodes(p, b.Rows[first:])
	b.addViolations(p, first)
	p.firstRow = first
	p.endRow = len(b.Rows)
	for i := first; i < len(b.Rows); i++ {
		b.Rows[i].Experiment = p.Experiment
		if !p.Sizing && p.Workload != nil {
			b.Rows[i].Ref = p.Workload.Ref()
		}
		markInvalid(b.Rows[i].Cells, p.distrusted)
	}
	p.finding = b.stateFinding(p, b.Rows[first:])
	own := b.Notes
	b.Notes = nil
	for i, text := range own {
		if alike {
			own[i] = b.within(p, text)
		}
	}
	b.note(slices.Concat(notes, own)...)
}

// markLostNodes explains the empty cells of a store whose runs lost a node, because those runs are not compared.
func (b *reviewBuilder) markLostNodes(p *reviewPart, rows []scorecard.Row) {
	for _, run := range p.of.selected {
		column := slices.IndexFunc(b.Columns, func(c scorecard.Column) bool { return c.Store == run.Store })
		isUnexplained := run.Workload == p.Name && len(b.columnsOf(p, run.Store)) == 0
		if run.LostNodes > 0 && isUnexplained && column >= 0 && len(rows) > 0 {
			rows[0].Cells[column] = scorecard.Cell{State: scorecard.Failed, Text: "lost a node"}
		}
	}
}

var allFailed = scorecard.Cell{State: scorecard.Failed, Text: "all runs failed"}

func (b *reviewBuilder) countQuestions() (n int) {
	for i, row := range b.Rows {
		if i == 0 || !row.SharesHeading(b.Rows[i-1]) {
			n++
		}
	}
	return n
}

func (b *reviewBuilder) hasAlike(p *reviewPart) bool {
	return slices.ContainsFunc(b.parts, func(other *reviewPart) bool { return other != p && other.Sizing == p.Sizing })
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
	essential = scorecard.Decisive - 1 + iota // each question has such a row
	decisive
	useful
	secondary
	minor
)

var absent = scorecard.Cell{State: scorecard.NotMeasured, Text: "–"}

// addRow adds a row with some cells by column, unless none has a text.
func (b *reviewBuilder) addRow(detail int, name string, cells map[int]scorecard.Cell) {
	row := scorecard.Row{Group: b.group, Detail: detail, Name: name}
	known := false
	for column := range b.Columns {
		cell := cells[column]
		if cell.Text == "" {
			cell = absent
		} else {
			known = true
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

// finish adds all that depends on the complete rows.
func (b *reviewBuilder) finish() {
	b.markUnsupported()
	if b.hasRanges() {
		b.note("a range covers several experiments, and has their worst valid verdict")
	}
	b.addDoubts()
	b.addFinding()
	b.addFeatures()
	b.Title = b.askOfColumns()
	b.Command = b.commandForOtherRows()
}

func (b *reviewBuilder) hasRanges() bool {
	hasResults := func(c scorecard.Cell) bool { return c.Results != nil }
	return slices.ContainsFunc(b.Rows, func(row scorecard.Row) bool { return slices.ContainsFunc(row.Cells, hasResults) })
}

// askOfColumns returns a question such as "etcd or ZooKeeper?", or the name of the only column.
func (b *reviewBuilder) askOfColumns() string {
	var names []string
	for _, c := range b.Columns {
		names = append(names, condition.ReviewNames(b.Review).Versioned(c.Name, c.Version))
	}
	if len(names) == 1 {
		return names[0]
	}
	return finding.ListAlternatives(names) + "?"
}

// commandForOtherRows returns the command of a suite whose rows some store lacks, or "".
func (b *reviewBuilder) commandForOtherRows() string {
	stores := b.stores()
	needsFlags := func(r *comparison.ComparedRun) bool {
		return r.Setup.External || r.Origin != nil || strings.Contains(r.Store, "/")
	}
	if slices.ContainsFunc(slices.Concat(b.runs...), needsFlags) {
		stores = []string{"STORES"}
	}
	isUsersQuestion := func(p *reviewPart) bool { return !p.of.leads() }
	switch {
	case b.Unfinished != nil: // resuming may add them
		return ""
	case slices.ContainsFunc(b.parts, isUsersQuestion):
		return ""
	case !b.coversAllStores(false):
		return nextcommand.Comparison(stores)
	case !b.coversAllStores(true):
		return nextcommand.Sizing(stores)
	}
	return ""
}

// coversAllStores reports whether every store is in a sizing, or else in a comparison.
func (b *reviewBuilder) coversAllStores(sizing bool) bool {
	for _, store := range b.stores() {
		hasStore := func(p *reviewPart) bool { return p.Sizing == sizing && len(b.columnsOf(p, store)) > 0 }
		if !slices.ContainsFunc(b.parts, hasStore) {
			return false
		}
	}
	return true
}
