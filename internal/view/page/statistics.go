package page

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/summary"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/view/terminal"
)

// statistics builds the section with the tests behind a workload's conclusion. The primary
// metric's table comes first.
func statistics(w *conclusion.Workload, d *difference.Differences) Section {
	summarized := w.SummaryOf(d)
	g := terminal.DetailedGrid(terminal.Subject{Workload: w.Part(d.Workload), Sides: d, Asked: d, Concluded: summarized})
	s := Section{Title: "Statistical details", Under: true, Collapsed: "Differences and p-values"}
	s.Text = []string{fmt.Sprintf("Each %s against %s.", terminal.SideKeys(d), g.Names[0])}
	if slices.ContainsFunc(summarized.Setups, func(r summary.Ranking) bool { return !r.Main }) {
		s.Text = append(s.Text, "The main setup is fixed before the measurement, so it is tested on its own. The other setups share a stricter test.")
	}
	s.Tables = slices.Concat(g.TablesByMetric(d.Primary), tables.Replication(summarized), tables.Waits(summarized))
	return s
}
