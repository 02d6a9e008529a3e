package comparison

import "github.com/benchctl/benchctl/internal/model/stats"

// RunsOf returns the distinct runs of the rows.
func RunsOf(rows []*Row) []*ComparedRun {
	var runs []*ComparedRun
	if n, adjacent := adjacentRuns(rows); adjacent && n > 0 {
		runs = make([]*ComparedRun, 0, n)
		for i, r := range rows {
			if i == 0 || r.ComparedRun != rows[i-1].ComparedRun {
				runs = append(runs, r.ComparedRun)
			}
		}
		return runs
	}
	seen := map[*ComparedRun]bool{}
	for _, r := range rows {
		if !seen[r.ComparedRun] {
			seen[r.ComparedRun], runs = true, append(runs, r.ComparedRun)
		}
	}
	return runs
}

// adjacentRuns counts the runs of rows that are ordered by run, as they usually are. It returns
// false for other rows.
func adjacentRuns(rows []*Row) (n int, adjacent bool) {
	for i, r := range rows {
		switch {
		case i > 0 && r.ComparedRun == rows[i-1].ComparedRun:
		case i > 0 && (r.Summary == nil || rows[i-1].Summary == nil || r.RunID <= rows[i-1].RunID):
			return 0, false
		default:
			n++
		}
	}
	return n, true
}

// runPhases numbers the phases of runs consecutively, in the order of their first rows.
type runPhases struct {
	adjacent bool // see adjacentRuns
	runs     int  // the number of runs, if they are adjacent
	count    int
	last     runPhase
	number   int // of `last`
	earlier  map[runPhase]int
}

type runPhase struct {
	run   *ComparedRun
	phase string
}

func runPhasesOf(rows []*Row) (p runPhases) {
	p.runs, p.adjacent = adjacentRuns(rows)
	return p
}

// of returns the number of a row's phase, and whether the row is its first. It must be called
// in the order of the rows.
func (p *runPhases) of(r *Row) (number int, first bool) {
	at := runPhase{r.ComparedRun, r.Phase}
	switch {
	case p.count == 0:
	case at == p.last:
		return p.number, false
	case p.adjacent && at.run != p.last.run: // the previous run will not recur
		clear(p.earlier)
	case p.earlier == nil:
		p.earlier = map[runPhase]int{p.last: p.number}
	default:
		p.earlier[p.last] = p.number
	}
	number, known := p.earlier[at]
	if !known {
		number = p.count
		p.count++
	}
	p.last, p.number = at, number
	return number, !known
}

// meanOf returns the mean of a value over some rows. It is NaN if any row lacks the value.
func meanOf(rows []*Row, value func(*Row) float64) float64 {
	sum := 0.0
	for _, r := range rows {
		sum += value(r)
	}
	return sum / float64(len(rows))
}

// MedianOf returns the median of the positive values of some runs, or 0.
func MedianOf(runs []*ComparedRun, of func(*ComparedRun) float64) float64 {
	var values []float64
	for _, r := range runs {
		if v := of(r); v > 0 {
			values = append(values, v)
		}
	}
	if len(values) == 0 {
		return 0
	}
	return stats.Summarize(values).Value
}
