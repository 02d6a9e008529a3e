package verdict

import (
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// OperationFailures counts the failures of one operation in one series, on one side.
type OperationFailures struct {
	difference.FailureCount
	Series   *comparison.Series
	Side     string // its label; empty without sides
	Shared   bool   // other sides have runs of the series too, as in two archives
	Op       string
	Expected bool // a fault was injected in the phase
	IsResult bool // see [comparison.Row.NotTakenOverWithin]
}

// HasSameSource reports whether other failures occurred in the same series and on the same side.
func (f OperationFailures) HasSameSource(other OperationFailures) bool {
	return f.Series == other.Series && f.Side == other.Side
}

func (f OperationFailures) clause() string {
	return finding.Failures{Rate: f.String(), Op: f.Op}.String()
}

// Failures lists the operations that failed, separately for each side of d, which may be nil.
func Failures(w *comparison.Workload, d *difference.Differences) (all []OperationFailures) {
	sideOf := func(*comparison.ComparedRun) string { return "" }
	if d != nil && d.Index != nil {
		sideOf = func(r *comparison.ComparedRun) string {
			if at, sided := d.Index.Places[r]; sided {
				return d.Label(int(at.Side))
			}
			return ""
		}
	}
	for _, s := range w.Series {
		for _, o := range s.Operations {
			if o.Errors == 0 {
				continue
			}
			sides := selection.Partition(o.Rows, func(r *comparison.Row) string { return sideOf(r.ComparedRun) })
			for _, rows := range sides {
				f := OperationFailures{Series: s, Side: sideOf(rows[0].ComparedRun), Shared: len(sides) > 1, Op: rows[0].Part().Label()}
				f.IsResult = o.NotTakenOverWithin() > 0
				for _, r := range rows {
					f.Failed += r.Errors
					f.Total += r.Ops + r.Errors
					f.Expected = f.Expected || r.HasFaultsIn(r.Phase)
				}
				if f.Failed > 0 {
					all = append(all, f)
				}
			}
		}
	}
	return all
}

// WorstFailures returns the highest error rate that no fault explains, unless it is too low for
// a headline.
func WorstFailures(all []OperationFailures) (worst OperationFailures, found bool) {
	for _, f := range all {
		if !f.Expected && f.Rate() > max(worst.Rate(), difference.DefaultErrorRate.Share) {
			worst, found = f, true
		}
	}
	return worst, found
}
