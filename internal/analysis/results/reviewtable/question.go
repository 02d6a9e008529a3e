package reviewtable

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file adds the rows on the question of a workload: its first figure in the main setup.

// questionRows adds the rows of a comparison to a review.
type questionRows struct {
	*reviewBuilder
	part      *reviewPart
	summary   *summary.Summary
	claim     finding.Setups
	variation finding.Variation // empty if no setting varies
	columns   map[int]int       // by the index of a store in the claim
}

// setupsOf returns a workload's comparison of setups, which is empty if its answer makes another claim.
func setupsOf(w *concluded.Workload) finding.Setups {
	return w.Summarize().Findings.BySetup
}

// variationOf omits the further points of a workload's own sweep, because only its default value decides.
func variationOf(w *concluded.Workload) finding.Variation {
	found := w.Summarize().Findings.Variation
	if found == nil {
		return finding.Variation{}
	}
	isFurtherPoint := func(variant finding.NamedSetup) bool {
		ranOnce := func(s *comparison.Series) bool { return s.Rows[0].Once && slices.Contains(variant.Series, s.Name) }
		return slices.ContainsFunc(w.Basis().Series, ranOnce)
	}
	variation := *found
	variation.Variants = moreslices.Filter(found.Variants, func(variant finding.NamedSetup) bool { return !isFurtherPoint(variant) })
	return variation
}

// questionOf returns the label of a workload's rows.
func questionOf(w *concluded.Workload) string {
	return cmp.Or(w.Answers.Question, w.Question, w.Name)
}

func (b *reviewBuilder) addComparedColumns(p *reviewPart) {
	w := p.Workload.Basis()
	for _, g := range selection.GroupBy(w.Runs, "store") {
		p.columns[g.Values[0]] = b.addColumn(g.Values[0], g.Rows)
	}
	claim := setupsOf(p.Workload)
	var inRows, likeMain []string // the slides state the conditions of the same series
	for _, variant := range variationOf(p.Workload).Variants {
		inRows = append(inRows, variant.Series...)
	}
	for _, setup := range claim.All {
		if setup.Settings == claim.MainSetup().Settings {
			likeMain = append(likeMain, setup.Series...)
		}
	}
	if len(claim.All) > 0 {
		inRows = append(inRows, claim.MainSetup().Series...)
	}
	if inRows == nil {
		inRows = mainSeries(w)
	}
	for _, s := range w.Series {
		if slices.Contains(inRows, s.Name) {
			p.series = append(p.series, s)
		}
		if slices.Contains(inRows, s.Name) || slices.Contains(likeMain, s.Name) {
			p.runs = append(p.runs, comparison.RunsOf(s.Rows)...)
		}
	}
}

// mainSeries names the series of each store that has the main size, or else the best size that the store has.
func mainSeries(w *concluded.Workload) (names []string) {
	stores := map[design.Size]int{}
	runs := comparison.OnePerConfiguration(w.Runs)
	for _, g := range selection.GroupBy(runs, "store", "nodes", "threads") {
		size := design.Size{Nodes: g.Rows[0].Nodes, Threads: g.Rows[0].Threads}
		stores[size]++
	}
	sizeOf := func(s *comparison.Series) design.Size {
		size := design.Size{Nodes: s.Rows[0].Nodes, Threads: s.Rows[0].Threads}
		size.Stores = stores[size]
		size.Once = s.Rows[0].Once
		return size
	}
	seen := map[string]bool{}
	mainFirst := func(a, b *comparison.Series) int { return design.MainFirst(sizeOf(a), sizeOf(b)) }
	for _, s := range slices.SortedStableFunc(slices.Values(w.Series), mainFirst) {
		if !seen[s.Store] {
			names = append(names, s.Name)
		}
		seen[s.Store] = true
	}
	return names
}

func (b *reviewBuilder) newQuestionRows(p *reviewPart) questionRows {
	r := questionRows{
		reviewBuilder: b,
		part:          p,
		summary:       p.Workload.Summarize(),
		claim:         setupsOf(p.Workload),
		variation:     variationOf(p.Workload),
		columns:       map[int]int{},
	}
	if r.claim.Stores == nil {
		r.claim.Stores = r.variation.Stores
	}
	if r.claim.Stores == nil {
		r.claim.Stores = r.storesBySide()
	}
	for store, name := range r.claim.Stores {
		column, known := p.columns[name]
		if known {
			r.columns[store] = column
		}
	}
	return r
}

func (b *reviewBuilder) addComparison(p *reviewPart) {
	b.group = questionOf(p.Workload)
	if p.Workload.SearchVerdict() != nil {
		b.addCapacities(p)
		return
	}
	r := b.newQuestionRows(p)
	p.finding = r.summary.Brief
	if len(r.summary.Sentences) > 0 {
		p.finding = r.summary.Sentences[0]
	}
	if r.mainSettings() != "" && !r.variation.Emulated && r.summary.Findings.StateDependence() == "" { // a sentence names its hardware itself
		p.finding = finding.Within("With "+r.mainSettings(), p.finding, b.properNames())
	}
	r.addTargets()
	first := len(b.Rows)
	switch {
	case len(r.claim.All) > 0:
		r.addSetup(r.claim.MainSetup(), r.mainSettings(), r.claim.Sharing)
	case r.variation.Variants == nil && r.joinsRanking():
		alone := []string{p.series[0].Name}
		r.addResults(decisive, finding.NamedSetup{Series: alone, Results: r.resultsByUnit(alone)}, "")
	case r.variation.Variants == nil:
		r.addFigures()
	}
	r.addVariants()
	isEssential := func(row scorecard.Row) bool { return row.Detail == essential }
	if first < len(b.Rows) && !slices.ContainsFunc(b.Rows[first:], isEssential) {
		b.Rows[first].Detail = essential
	}
	r.addDoubts()
	p.caveat = r.summary.Findings.MainLimit
	if r.summary.Caveat != nil {
		p.caveat = r.summary.Caveat.Text + "."
	}
	if r.summary.Caveat != nil && !b.hasAlike(p) {
		b.note(r.summary.Findings.MainLimit)
	}
	b.note(r.summary.Findings.StateMissedGoal())
}

// addCapacities adds the result of a workload's capacity searches in each setup.
func (b *reviewBuilder) addCapacities(p *reviewPart) {
	var setups []string
	cells := map[string]map[int]scorecard.Cell{}
	for _, c := range p.Workload.SearchVerdict().Capacities {
		column, selected := p.columns[c.Store]
		if !selected || c.Workload != p.Workload.Ref() {
			continue
		}
		name := format.JoinNames("most "+c.Param+" that passed", c.Setup)
		if cells[name] == nil {
			setups = append(setups, name)
			cells[name] = map[int]scorecard.Cell{}
		}
		text := "none"
		if c.Carries != nil {
			value := strconv.FormatFloat(*c.Carries, 'f', -1, 64)
			text = condition.WithUnit(value, c.Unit)
		}
		cells[name][column] = measured(text)
	}
	for _, name := range setups {
		b.addRow(essential, name, cells[name])
	}
}

// ranksStores reports whether the sides of the summary's rankings are the stores.
func (r questionRows) ranksStores() bool {
	return r.summary.Differences != nil && slices.Equal(r.summary.Differences.By, []string{"store"})
}

func (r questionRows) storesBySide() (stores []string) {
	if !r.ranksStores() {
		return slices.Sorted(maps.Keys(r.part.columns))
	}
	for _, side := range r.summary.Differences.Sides {
		stores = append(stores, side.RunList[0].Store)
	}
	return stores
}

// missedBy returns the cell of a missed target. It has the worst value, because the medians in the next rows may meet the target.
func missedBy(result comparison.TargetResult) scorecard.Cell {
	cell := missesTargets
	if result.Worst != nil && result.Reason == "" {
		cell.Remark = "worst run: " + result.Metric + " " + result.FormatWorst()
	}
	return cell
}

// addTargets says which stores meet the targets in all series of the rows, unless a sizing judges the same targets.
func (r questionRows) addTargets() {
	p := r.part
	if condition.ReviewJudges(r.Review, p.Workload.RequiredTargets()) {
		return
	}
	var targets []string
	cells := map[int]scorecard.Cell{}
	for _, result := range p.of.own.Targets {
		i := slices.IndexFunc(p.series, func(series *comparison.Series) bool { return series.Name == result.Series })
		if i < 0 || result.Workload != p.Workload.Ref() {
			continue
		}
		target := cmp.Or(result.Required, result.Target)
		if !slices.Contains(targets, target) {
			targets = append(targets, target)
		}
		column := p.columns[p.series[i].Store]
		switch {
		case cells[column].Text == missesTargets.Text:
		case result.Result == targetcheck.Fail:
			cells[column] = missedBy(result)
		case result.Result != targetcheck.Pass:
			cells[column] = unjudgedTargets
		case cells[column].Text == "":
			cells[column] = meetsTargets
		}
	}
	if len(targets) == 0 {
		return
	}
	name := targets[0]
	if len(targets) > 1 {
		name = format.Count(len(targets), "target")
	}
	for _, series := range p.series {
		column := p.columns[series.Store]
		cell := cells[column]
		cell.Run = cmp.Or(cell.Run, series.Rows[0].ComparedRun)
		cells[column] = cell
	}
	r.addRow(essential, "meets "+name, cells)
	p.targetsRow = "meets " + name
	r.Rows[len(r.Rows)-1].Figure = p.targetsRow
	found := targetcheck.Findings(p.Workload.Basis().Workload)
	if len(found) > 0 {
		p.finding = found[0]
		p.judged = true
	}
}
