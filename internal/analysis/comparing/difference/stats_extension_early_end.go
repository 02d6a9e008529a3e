package difference

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// An extension can be ended after any repeat, by a user who has seen every result so far. Its
// planned end keeps its significance level, so that level is reserved first, and each added repeat
// then counts as a further look. This holds whether or not the extension has been ended, so ending
// it changes no interval.

// reserveLooks appends the looks that an unfinished extension reserves. They have more values than
// the comparison has now, which distinguishes them from those that took place.
func reserveLooks(looks EarlierLooks, a, b []*comparison.Row, now stats.Sizes) EarlierLooks {
	if len(looks) == 0 {
		return nil
	}
	planned := max(unreachedRepeats(a), unreachedRepeats(b))
	if planned == 0 {
		return looks
	}
	last := looks[len(looks)-1]
	end := stats.Sizes{A: max(planned, now.A+1), B: max(planned, now.B+1)}
	return append(looks, slices.Repeat(EarlierLooks{end}, max(now.A-last.A, now.B-last.B, 1))...)
}

func unreachedRepeats(rows []*comparison.Row) (planned int) {
	for _, r := range rows {
		if r.ComparedRun != nil {
			planned = max(planned, r.Unreached)
		}
	}
	return planned
}

// PastLooks returns the earlier looks at the cell, without the reserved ones.
func (c *Cell) PastLooks() EarlierLooks {
	if i := slices.IndexFunc(c.looks, func(look stats.Sizes) bool { return look.A > len(c.values[0]) }); i >= 0 {
		return c.looks[:i]
	}
	return c.looks
}

// endsEarly reports whether the cell comes from an extension that has not reached its planned end.
func (c *Cell) endsEarly() bool { return len(c.PastLooks()) < len(c.looks) }

// warnEarlyEnd notes that the intervals of some results allow for an extension that ends early.
func (d *Differences) warnEarlyEnd() []comparison.Caveat {
	if !slices.ContainsFunc(d.Compared(), func(c Compared) bool { return c.endsEarly() && c.FollowsVerdict() }) {
		return nil
	}
	return comparison.NewCaveat(warning.ExtensionCutShort.New(warning.Int("planned", unreachedRepeats(d.Workload.Rows))))
}
