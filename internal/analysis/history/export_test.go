package history

import (
	"fmt"
	"math"

	"github.com/benchctl/benchctl/internal/text/format"
)

func (t *Table) Comparisons() []*OldAndNew { return t.comparisons }

func (t *Table) Marked() bool { return len(t.comparisons) > 0 && t.comparisons[0].marked() }

func (o *OldAndNew) Marked() bool { return o.marked() }

func (o *OldAndNew) Main() (*ComparedRow, int) { return o.main() }

// MainMark summarizes the newest comparison's most important mark.
func (t *Table) MainMark() string {
	if !t.Marked() {
		return "no mark"
	}
	o := t.comparisons[0]
	line, m := o.main()
	cell := line.Cells[m]
	verb := "rose"
	if cell.shift() < 0 {
		verb = "fell"
	}
	return fmt.Sprintf("%s of %s's %s %s%s by %.0f %% against %v%s",
		cell.Metric, o.Side, line.Name, verb, format.If(cell.relative, " relative"), 100*math.Abs(*cell.Change), o.Controls, stateCause(o.Changed))
}
