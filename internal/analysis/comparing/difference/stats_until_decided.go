package difference

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// Deciding configures the sequential test of an experiment that runs until it is decided.
type Deciding struct {
	Pairs  []Pair
	Sides  []int // the side of each planned run, by position
	Looks  stats.Looks
	Margin float64 // the equivalence margin, as a fraction
}

// plannedSide returns the side of a run, and whether the plan has the run's position.
func (d Deciding) plannedSide(r *comparison.ComparedRun) (side int, planned bool) {
	if r.Position < 0 || r.Position >= len(d.Sides) {
		return 0, false
	}
	return d.Sides[r.Position], true
}

// Pair is two sides of a sequential experiment. B is compared with A.
type Pair struct {
	A, B             int // values of Deciding.Sides
	NameOfA, NameOfB string
	Both             string // describes the settings that both sides share
}

// Decided is the result of the interim analyses of a pair.
type Decided struct {
	A       string
	B       string // compared with the baseline A
	Both    string
	Decided bool // all parts are decided
	Parts   []Look
	// Incomparable is [comparison.UnequalGuarantees] or [comparison.DifferentTransports] if neither side can be
	// called better, whatever the decision.
	Incomparable string
	Unsettled    bool // a run of either side was not at steady state
}

// Look is the result of the interim analyses of one operation or phase of a pair.
type Look struct {
	Metric     string
	Phase      string
	Group      string // the client group
	Op         string
	Name       string // the name of the operation or phase
	Blocks     int    // number of blocks that both sides completed
	Decision   Decision
	Difference *stats.Difference // from the analysis that reached a decision, or else the latest analysis; nil before the first
	NoData     string            // the reason why a side has runs but no value
	// NoLead is like [Cell.NoLead]. The decision then only ends the repeats.
	NoLead string

	RepeatsNeeded int // like [Cell.RepeatsNeeded]
}

// Decision is the outcome of an interim analysis.
type Decision string

// The decisions.
const (
	DecidedDifferent Decision = "different"
	DecidedEqual     Decision = "equal"
	Undecided        Decision = "undecided"
)

// inBlock is a side's value in one block.
type inBlock struct {
	run    int64
	repeat int
	value  float64
}

// Of returns the state of the sequential test for every pair. It replays all interim
// analyses that the pair's completed blocks allow, so the result does not depend on how
// often Of is called. A block is complete when both of its runs are complete. Blocks are
// taken in order of completion.
func (d Deciding) Of(c *comparison.Comparison) []Decided {
	decided := make([]Decided, len(d.Pairs))
	for i, p := range d.Pairs {
		decided[i] = Decided{A: p.NameOfA, B: p.NameOfB, Both: p.Both}
	}
	for _, w := range c.Workloads {
		d.noteIncomparable(w, decided)
		for _, m := range w.Primaries() {
			primary := w.PrimaryFor(m)
			for _, part := range m.Parts(w) {
				if primary(part) {
					d.addLooks(w, m, part, decided)
				}
			}
		}
	}
	for i := range decided {
		undecided := func(look Look) bool { return look.Decision == Undecided }
		decided[i].Decided = len(decided[i].Parts) > 0 && !slices.ContainsFunc(decided[i].Parts, undecided)
	}
	return decided
}

// addLooks adds the analyses of one part to every pair that measured it.
func (d Deciding) addLooks(w *comparison.Workload, m comparison.RunMetric, part comparison.Part, decided []Decided) {
	rows := d.rowsOf(w, m, part)
	values, lacking := valuesInBlocks(m, rows)
	deployments := map[int]string{}
	for _, r := range w.Runs {
		if r.Planned != nil && r.Position < len(d.Sides) {
			deployments[d.Sides[r.Position]] = r.Planned.Deployment
		}
	}
	for i, p := range d.Pairs {
		if len(values[p.A])+len(values[p.B]) == 0 {
			continue
		}
		look := Look{Metric: m.Name, Phase: part.Phase, Group: part.Group, Op: part.Op, Name: part.Name, Decision: Undecided}
		switch {
		case lacking[p.B]:
			look.NoData = whyMissingOn(m, p.NameOfB)
		case lacking[p.A]:
			look.NoData = whyMissingOn(m, p.NameOfA)
		case len(values[p.A]) > 0 && len(values[p.B]) > 0 && deployments[p.A] != deployments[p.B]:
			look.NoData = "each side reuses a cluster of its own, whose runs count as one repeat"
		default:
			look.at(values[p.A], values[p.B], d)
			d.respectCeilings(&look, w, m, p)
			look.withholdLead(m, rows[p.A], rows[p.B])
		}
		decided[i].Parts = append(decided[i].Parts, look)
	}
}

// noteIncomparable marks the pairs whose two sides differ in their transport, their premise, or the
// guarantees that the workload depends on.
func (d Deciding) noteIncomparable(w *comparison.Workload, decided []Decided) {
	sides := map[int]*comparison.Conditions{}
	premises := map[int]comparison.Premise{}
	for _, r := range w.Runs {
		side, planned := d.plannedSide(r)
		if !planned {
			continue
		}
		if sides[side] == nil {
			sides[side] = &comparison.Conditions{}
			premises[side] = r.Premise(w.Primary(), w.RankedParts()...)
		}
		sides[side].Add(r)
	}
	for i, p := range d.Pairs {
		if a, b := sides[p.A], sides[p.B]; a != nil && b != nil {
			decided[i].Incomparable = cmp.Or(comparison.Incomparable(a.Differ(*b)), premises[p.A].Against(premises[p.B]))
			decided[i].Unsettled = a.Unsettled || b.Unsettled
		}
	}
}

// rowsOf returns each side's results for one part of a workload, one for each run.
func (d Deciding) rowsOf(w *comparison.Workload, m comparison.RunMetric, part comparison.Part) map[int][]*comparison.Row {
	bySide := map[int][]*comparison.Row{}
	seen := map[*comparison.ComparedRun]bool{}
	rows := w.Rows
	if m.Fault {
		rows = comparison.FaultRows(w.Runs, part)
	}
	for _, r := range rows {
		side, planned := d.plannedSide(r.ComparedRun)
		inPart := r.Phase == part.Phase && (m.Phase || r.Part() == part.Key())
		if !planned || !inPart || seen[r.ComparedRun] {
			continue
		}
		seen[r.ComparedRun] = true
		bySide[side] = append(bySide[side], r)
	}
	return bySide
}

// valuesInBlocks returns each side's values. It also returns the sides in which some run has no value.
// Such sides must not be compared: see [comparison.RunMetric.Repeats].
func valuesInBlocks(m comparison.RunMetric, bySide map[int][]*comparison.Row) (values map[int][]inBlock, lacking map[int]bool) {
	values = map[int][]inBlock{}
	lacking = map[int]bool{}
	for side, rows := range bySide {
		for _, r := range rows {
			value, is := m.Of(r)
			values[side] = append(values[side], inBlock{r.ID, r.Repeat, value})
			lacking[side] = lacking[side] || !is
		}
	}
	return values, lacking
}

// at sets the result of the interim analyses of two sides.
func (l *Look) at(a, b []inBlock, d Deciding) {
	difference, decision, blocks := analyze(a, b, d.Looks, d.Margin)
	l.Blocks = blocks
	if len(d.Looks.At) == 0 || blocks < d.Looks.At[0] {
		return
	}
	l.Difference = &difference
	switch decision {
	case stats.Different:
		l.Decision = DecidedDifferent
	case stats.Equal:
		l.Decision = DecidedEqual
	default:
		l.RepeatsNeeded = difference.RepeatsToDecide(d.Margin)
	}
}

// common returns the blocks that both sides have, ordered by the position of each block's
// later run.
func common(a, b []inBlock) [][2]inBlock {
	byRepeat := map[int]inBlock{}
	for _, value := range a {
		byRepeat[value.repeat] = value
	}
	var both [][2]inBlock
	for _, value := range b {
		if other, is := byRepeat[value.repeat]; is {
			both = append(both, [2]inBlock{other, value})
		}
	}
	slices.SortFunc(both, func(x, y [2]inBlock) int {
		return cmp.Compare(max(x[0].run, x[1].run), max(y[0].run, y[1].run))
	})
	return both
}
