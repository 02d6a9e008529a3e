package plot

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// withCaveatsOf returns a workload with only the caveats about some of its series. A caveat that
// invalidates any result stays, because it is the reason why no slide states a finding.
func withCaveatsOf(l *conclusion.Workload, shown []*comparison.Series) *conclusion.Workload {
	isElsewhere := func(a comparison.Affected) bool {
		return a.Series != "" && !slices.ContainsFunc(shown, func(s *comparison.Series) bool { return s.Name == a.Series })
	}
	var rows []*comparison.Row
	for _, s := range shown {
		rows = append(rows, s.Rows...)
	}
	narrowed := l.Copy()
	narrowed.Caveats = nil
	for _, c := range l.Caveats {
		if c.Code == warning.FewRepeats.Code && c.Severity == record.SeverityNote { // the ratios have their intervals
			continue
		}
		if !invalidates(c, l) && len(rows) < len(l.Rows) && !concerns(c, rows, l.Rows) {
			continue
		}
		recount := c.Runs > 0 && len(c.Affects) > 0 && len(rows) < len(l.Rows)
		if !invalidates(c, l) && (recount || slices.ContainsFunc(c.Affects, isElsewhere)) {
			c.Affects = slices.DeleteFunc(slices.Clone(c.Affects), isElsewhere)
			if len(c.Affects) == 0 {
				continue
			}
			c = restate(c, shown)
		}
		narrowed.Caveats = append(narrowed.Caveats, c)
	}
	return narrowed
}

// concerns reports whether the shown rows have the difference or the runs that a caveat warns of.
func concerns(c comparison.Caveat, shown, all []*comparison.Row) bool {
	differIn := func(has func(*comparison.Row) bool) bool {
		return slices.ContainsFunc(shown, func(r *comparison.Row) bool { return has(r) != has(shown[0]) })
	}
	switch c.Code {
	case warning.MixedTLS.Code:
		return differIn(func(r *comparison.Row) bool { return dimension.Encrypted(r.Setup, r.Guarantees) })
	case warning.DifferentTransports.Code:
		return differIn(func(r *comparison.Row) bool { return dimension.InProcess(r.Guarantees) })
	case warning.UnequalSessionTimeouts.Code, warning.UnequalLockStorage.Code:
		return selection.Varies(shown, "store")
	case warning.UnequalEffects.Code:
		return selection.Varies(shown, selection.Without)
	case warning.UnequalGuarantees.Code:
		return selection.Varies(shown, "promise") || slices.ContainsFunc(shown, func(r *comparison.Row) bool { return !r.Guarantees.Known() })
	}
	warned := func(r *comparison.Row) bool {
		return slices.ContainsFunc(warning.Join(r.Warnings, r.WarningDetails), func(w record.Warning) bool {
			return warning.Group(w) == warning.Group(c.Warning)
		})
	}
	return c.Runs == 0 || slices.ContainsFunc(shown, warned) || !slices.ContainsFunc(all, warned)
}

// restate describes a group of run warnings by the worst among some series. It leaves other caveats as they are.
func restate(c comparison.Caveat, shown []*comparison.Series) comparison.Caveat {
	var worst record.Warning
	warned := map[*comparison.Run]bool{}
	runs := 0
	for _, s := range shown {
		runs += s.Runs
		for _, r := range s.Rows {
			for _, w := range warning.Join(r.Warnings, r.WarningDetails) {
				if warning.Group(w) != warning.Group(c.Warning) {
					continue
				}
				if len(warned) == 0 || warning.Compare(w, worst) > 0 {
					worst = warning.Named(s.Name, w)
				}
				warned[r.Run] = true
			}
		}
	}
	if len(warned) == 0 {
		return c
	}
	if c.Code == warning.ColdStore.Code { // it names the product, and is equally true of all its series
		worst = warning.Named("", worst)
	}
	// The comparison may have lowered the severity that was archived.
	bySeverity := func(a, b comparison.Affected) int { return warning.Weight(a.Severity) - warning.Weight(b.Severity) }
	worst.Severity = slices.MaxFunc(c.Affects, bySeverity).Severity
	worst.Text += fmt.Sprintf(" (in %s of %s)", format.Integer(len(warned)), format.Count(runs, "run"))
	c.Warning = worst
	c.Runs = len(warned)
	return c
}
