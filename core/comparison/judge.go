package comparison

import (
	"fmt"
	"math"

	"github.com/benchctl/benchctl/core/stats"
)

// Compared is a cell that differs from the first side, with where it stands.
type Compared struct {
	*Cell
	Of    *Differences
	Table *Table
	Row   *Cells
	Side  int
}

// Compared returns all cells of the tables that are compared with the first side.
func (d *Differences) Compared() []Compared {
	var all []Compared
	for i := range d.Tables {
		for _, row := range d.Tables[i].Rows {
			for side := range row.Cells {
				if cell := &row.Cells[side]; cell.Difference != nil {
					all = append(all, Compared{cell, d, &d.Tables[i], row, side})
				}
			}
		}
	}
	return all
}

// TooFew says how many repeats there are, and how many it takes.
func (c Cell) TooFew() string {
	return fmt.Sprintf("too few repeats: %d of %d needed", min(c.Difference.A, c.Difference.B), c.Difference.Needed)
}

// Judge corrects all differences for how many there are, decides what can be said
// of each, and returns how many were compared.
func Judge(all []*Differences) int {
	var cells []Compared
	for _, d := range all {
		cells = append(cells, d.Compared()...)
	}
	return judge(cells)
}

// judge judges cells as one family. Those whose p could not come to 0.05 even alone
// are none of those that are corrected for.
func judge(cells []Compared) (judged int) {
	ps := make([]float64, len(cells))
	for i, c := range cells {
		ps[i] = math.NaN()
		if alone := c.Difference.At(Significance); alone.Enough {
			ps[i] = alone.P
			judged++
		}
	}
	levels := stats.Levels(ps)
	for i, p := range stats.Adjust(ps) {
		c, level := cells[i], levels[i]
		if math.IsNaN(level) {
			level = Significance / float64(len(cells)) // which is enough whatever the others come to
		}
		*c.Difference, c.Adjusted = c.Difference.At(level), p
		shown := p <= Significance // which NaN is not
		switch {
		case !shown && !c.Difference.Enough:
			c.Verdict = TooFew
		case !shown:
			c.Verdict = Same
		case c.Incomparable() != "":
			c.Verdict = Different
		case c.Difference.Effect > 0 == (c.Table.Better == "higher"):
			c.Verdict = Better
		default:
			c.Verdict = Worse
		}
	}
	return judged
}
