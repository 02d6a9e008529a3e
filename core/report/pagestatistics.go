package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
)

// statistics builds the section with the tests behind a workload's conclusion. The primary
// metric's table comes first.
func statistics(l *conclusion.Workload, d *comparison.Differences) Section {
	summary := l.SummaryOf(d)
	g := detailedGrid(subject{Workload: l.Part(d.Workload), sides: d, asked: d, summary: summary})
	s := Section{Title: "Statistical details", Under: true, Collapsed: "Differences and p-values"}
	s.Text = []string{fmt.Sprintf("Each %s against %s.", sideKeys(d), g.names[0])}
	if slices.ContainsFunc(summary.Setups, func(r comparison.Ranking) bool { return !r.Main }) {
		s.Text = append(s.Text, "The main setup is fixed before the measurement, so it is tested on its own. The other setups share a stricter test.")
	}
	s.Tables = slices.Concat(g.tablesByMetric(d.Primary), replicationTable(summary), waitsTables(summary))
	return s
}

// DifferenceSections returns the tables and notes of a comparison of two selections, for a web
// page. It calls the sides "before" and "after", because selections are too long for names. The
// table of the metric `first` comes first.
func DifferenceSections(all []*comparison.Differences, c *conclusion.Comparison, first string) (sections []Section) {
	if len(all) == 0 {
		return nil
	}
	before, after := all[0].Sides[0].Name, all[0].Sides[1].Name
	roles := strings.NewReplacer(before, "before", after, "after")
	if len(after) > len(before) { // one name may be the start of the other
		roles = strings.NewReplacer(after, "after", before, "before")
	}
	b := Terminal{}.builderOf(c, all)
	notes := slices.Clone(c.Absent)
	for i, d := range all {
		l := c.About(d.Workload)
		g := b.gridOf(subject{Workload: l, selected: l, sides: d, asked: d, summary: l.SummaryOf(d)})
		g.names = slices.Replace(g.names, 0, 2, "before", "after")
		g.namedBy = nil
		own := b.section(g)
		s := Section{ID: "difference-" + strconv.Itoa(i+1), Title: d.Ref + ": after against before", Text: []string{"Before: " + before, "After: " + after}}
		for _, n := range slices.Concat(b.alerts([]*grid{g}), own.Alerts) {
			s.Text = append(s.Text, n.String())
		}
		for _, n := range own.Warnings {
			notes = append(notes, roles.Replace(n.String()))
		}
		own.Tables = nil
		s.Tables = append(g.tablesByMetric(cmp.Or(first, d.Primary)), pageTables(own)...)
		sections = append(sections, s)
	}
	notes = slices.Concat(notes, b.warningsOfNoSection(), []string{Judged(all)}, guaranteesOf(c), c.Verified, c.Machines)
	return append(sections, Section{ID: "notes", Title: "Caveats and notes", Groups: []Group{{Notes: withoutRepeats(notes)}}})
}

func withoutRepeats(texts []string) (kept []string) {
	for _, text := range texts {
		if !slices.Contains(kept, text) {
			kept = append(kept, text)
		}
	}
	return kept
}
