package comparison

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/stats"
)

// Deciding is what an experiment that runs until it is decided compares.
type Deciding struct {
	Pairs  []Pair
	Sides  []int // of each run of the plan, by its position
	Looks  stats.Looks
	Margin float64 // within which two sides count as equal, as a share
}

// Pair is two sides of such an experiment. B is compared with A.
type Pair struct {
	A, B             int // of Deciding.Sides
	NameOfA, NameOfB string
	Both             string // what they have in common
}

// Decided is what the looks at a pair have come to.
type Decided struct {
	A       string `json:"a"`
	B       string `json:"b"` // what is compared with a
	Both    string `json:"both,omitempty"`
	Decided bool   `json:"decided"` // all of the parts are
	Parts   []Look `json:"parts,omitempty"`
	// Incomparable is UnequalGuarantees or DifferentTransports if a decision does not make
	// either side the better one.
	Incomparable string `json:"incomparable,omitempty"`
	Unsettled    bool   `json:"unsettled,omitempty"` // a run of either side was not at steady state
}

// Look is what the looks at one operation or phase of a pair have come to.
type Look struct {
	Metric     string            `json:"metric"`
	Phase      string            `json:"phase"`
	Op         string            `json:"op,omitempty"`
	Name       string            `json:"-"`      // of the operation or the phase
	Blocks     int               `json:"blocks"` // that both sides have
	Decision   Decision          `json:"decision"`
	Difference *stats.Difference `json:"difference,omitempty"` // at the look that has decided, else at the last one; nil: there was none
	NoData     string            `json:"no_data,omitempty"`    // why a side that has runs has no value
}

// Decision is what a look has come to.
type Decision string

// The decisions.
const (
	DecidedDifferent Decision = "different"
	DecidedEqual     Decision = "equal"
	Undecided        Decision = "undecided"
)

// inBlock is one value of a side.
type inBlock struct {
	run    int64
	repeat int
	value  float64
}

// Of looks at every pair as often as the blocks that it has by now were looked at
// while they were added, so that it says the same however often it is asked. A
// block is there when both of its runs are complete; they count in the order in
// which they came to be so.
func (d Deciding) Of(c *Comparison) []Decided {
	decided := make([]Decided, len(d.Pairs))
	for i, p := range d.Pairs {
		decided[i] = Decided{A: p.NameOfA, B: p.NameOfB, Both: p.Both}
	}
	for _, l := range c.Workloads {
		d.noteIncomparable(l, decided)
		m := l.Primary()
		asked := l.askedAbout(m)
		for _, part := range m.Parts(l) {
			if !asked(part) {
				continue
			}
			values, lacking := d.valuesOf(l, m, part)
			for i, p := range d.Pairs {
				if len(values[p.A])+len(values[p.B]) == 0 {
					continue
				}
				look := Look{Metric: m.Name, Phase: part.Phase, Op: part.Op, Name: part.Name, Decision: Undecided}
				switch {
				case lacking[p.B]:
					look.NoData = m.lackedBy(p.NameOfB)
				case lacking[p.A]:
					look.NoData = m.lackedBy(p.NameOfA)
				default:
					look.at(values[p.A], values[p.B], d)
				}
				decided[i].Parts = append(decided[i].Parts, look)
			}
		}
	}
	for i := range decided {
		undecided := func(look Look) bool { return look.Decision == Undecided }
		decided[i].Decided = len(decided[i].Parts) > 0 && !slices.ContainsFunc(decided[i].Parts, undecided)
	}
	return decided
}

// noteIncomparable marks the pairs whose runs of a workload differ in the guarantees that
// it uses, or in their transport.
func (d Deciding) noteIncomparable(l *Workload, decided []Decided) {
	sides := map[int]*conditions{}
	for _, r := range l.Runs {
		if r.Position < 0 || r.Position >= len(d.Sides) {
			continue
		}
		side := d.Sides[r.Position]
		if sides[side] == nil {
			sides[side] = &conditions{}
		}
		sides[side].add(r)
	}
	for i, p := range d.Pairs {
		if a, b := sides[p.A], sides[p.B]; a != nil && b != nil {
			decided[i].Incomparable, decided[i].Unsettled = incomparable(a.differ(*b)), a.unsettled || b.unsettled
		}
	}
}

// valuesOf returns the values of each side in one part of a workload, and the sides of which
// some run has none. The values of those must not be compared: see Metric.repeats.
func (d Deciding) valuesOf(l *Workload, m Metric, part Part) (map[int][]inBlock, map[int]bool) {
	values, seen, lacking := map[int][]inBlock{}, map[*Run]bool{}, map[int]bool{}
	rows := l.Rows
	if m.fault {
		rows = faultRows(l.Runs, part)
	}
	for _, r := range rows {
		planned := r.Position >= 0 && r.Position < len(d.Sides)
		if !planned || r.Phase != part.Phase || !m.phase && r.Op != part.Op || seen[r.Run] {
			continue
		}
		seen[r.Run] = true
		side := d.Sides[r.Position]
		value, is := m.of(r)
		values[side], lacking[side] = append(values[side], inBlock{r.ID, r.Repeat, value}), lacking[side] || !is
	}
	return values, lacking
}

// at looks at two sides at each planned number of blocks, until one decides.
func (k *Look) at(a, b []inBlock, d Deciding) {
	var valuesOfA, valuesOfB []stats.Value
	for _, block := range common(a, b) {
		valuesOfA = append(valuesOfA, stats.Value{Block: block[0].repeat, Value: block[0].value})
		valuesOfB = append(valuesOfB, stats.Value{Block: block[0].repeat, Value: block[1].value})
	}
	k.Blocks = len(valuesOfA)
	for _, n := range d.Looks.At {
		if n > k.Blocks {
			return
		}
		difference, decision := d.Looks.Decide(valuesOfA[:n], valuesOfB[:n], d.Margin)
		k.Difference = &difference
		switch decision {
		case stats.Different:
			k.Decision = DecidedDifferent
			return
		case stats.Equal:
			k.Decision = DecidedEqual
			return
		}
	}
}

// common returns the blocks that both sides have, in the order in which the later
// of the two runs came.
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
