package page

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/summary"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/view/terminal"
)

// statistics builds the section with the tests behind a workload's conclusion. The primary
// metric's table comes first.
func statistics(l *conclusion.Workload, d *difference.Differences) Section {
	summarized := l.SummaryOf(d)
	g := terminal.DetailedGrid(terminal.Subject{Workload: l.Part(d.Workload), Sides: d, Asked: d, Concluded: summarized})
	s := Section{Title: "Statistical details", Under: true, Collapsed: "Differences and p-values"}
	s.Text = []string{fmt.Sprintf("Each %s against %s.", terminal.SideKeys(d), g.Names[0])}
	if slices.ContainsFunc(summarized.Setups, func(r summary.Ranking) bool { return !r.Main }) {
		s.Text = append(s.Text, "The main setup is fixed before the measurement, so it is tested on its own. The other setups share a stricter test.")
	}
	s.Tables = slices.Concat(g.TablesByMetric(d.Primary), tables.Replication(summarized), tables.Waits(summarized))
	return s
}

// DifferenceSections returns the tables and notes of a comparison of two selections, for a web
// page. It calls the sides "before" and "after", because selections are too long for names. The
// table of the metric `first` comes first.
func DifferenceSections(all []*difference.Differences, c *conclusion.Comparison, first string) (sections []Section) {
	if len(all) == 0 {
		return nil
	}
	before, after := all[0].Sides[0].Name, all[0].Sides[1].Name
	roles := strings.NewReplacer(before, "before", after, "after")
	if len(after) > len(before) { // one name may be the start of the other
		roles = strings.NewReplacer(after, "after", before, "before")
	}
	b := terminal.Terminal{}.NewBuilder(c, all)
	notes := slices.Clone(c.Absent)
	for i, d := range all {
		l := c.About(d.Workload)
		g := b.GridOf(terminal.Subject{Workload: l, Whole: l, Sides: d, Asked: d, Concluded: l.SummaryOf(d)})
		g.Names = slices.Replace(g.Names, 0, 2, "before", "after")
		g.NamedBy = nil
		own := b.Section(g)
		s := Section{ID: "difference-" + strconv.Itoa(i+1), Title: d.Ref + ": after against before", Text: []string{"Before: " + before, "After: " + after}}
		for _, n := range slices.Concat(b.Alerts([]*terminal.Grid{g}), own.Alerts) {
			s.Text = append(s.Text, n.String())
		}
		for _, n := range own.Warnings {
			notes = append(notes, roles.Replace(n.String()))
		}
		own.Tables = nil
		s.Tables = append(g.TablesByMetric(cmp.Or(first, d.Primary)), terminal.PageTables(own)...)
		sections = append(sections, s)
	}
	notes = slices.Concat(notes, b.WarningsOfNoSection(), []string{tables.DescribeTests(all)}, terminal.GuaranteesOf(c), c.Verified, c.Machines)
	return append(sections, Section{ID: "notes", Title: "Caveats and notes", Groups: []tables.Group{{Notes: withoutRepeats(notes)}}})
}

func withoutRepeats(texts []string) (kept []string) {
	for _, text := range texts {
		if !slices.Contains(kept, text) {
			kept = append(kept, text)
		}
	}
	return kept
}
