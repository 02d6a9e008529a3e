package plot

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// figure returns a figure with the caption that all kinds share. The title is a claim, or "" for the kind's
// question. `shows` follows the conditions in the subtitle.
func figure(title, shows string, l *conclusion.Workload) chart.Figure {
	data := l.Ref() + " · " + format.Count(l.Compared, "run")
	dates := condition.Dates(l)
	if dates != "" {
		data += fmt.Sprintf(" · %s (%s)", dates, format.Zones(l.From, l.Until))
	}
	return chart.Figure{
		Title:    title,
		Subtitle: shows,
		Caption:  slices.Concat([]string{data}, sources(l), l.Guarantees, l.Verified),
	}
}

// sources lists the sources of imported results.
func sources(l *conclusion.Workload) []string {
	var all []string
	for _, r := range l.Runs {
		if r.Origin != nil {
			all = appendOnce(all, fmt.Sprintf("%s: %s", r.Origin.Kind, r.Origin.Source))
		}
	}
	return all
}
