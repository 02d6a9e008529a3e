package page

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// statistics builds the section with the tests behind a workload's conclusion. The primary
// metric's table comes first.
func statistics(w *concluded.Workload, d *difference.Differences) Section {
	summarized := w.SummaryOf(d)
	g := compose.DetailedGrid(compose.Subject{Workload: w.Part(d.Workload), Sides: d, Asked: d, Concluded: summarized})
	s := Section{Title: "Statistical details", Under: true, Collapsed: "Differences and p-values"}
	s.Text = []string{fmt.Sprintf("Each %s against %s.", compose.SideKeys(d), g.Names[0])}
	if slices.ContainsFunc(summarized.Setups, func(r summary.Ranking) bool { return !r.Main }) {
		s.Text = append(s.Text, "The main setup is fixed before the measurement, so it is tested on its own. The other setups share a stricter test.")
	}
	s.Tables = slices.Concat(g.TablesByMetric(d.Primary), tables.Replication(summarized), tables.Waits(summarized))
	return s
}
