package plot

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// figure returns a figure with the caption that all kinds share. The title is a claim, or "" for the kind's
// question. `shows` follows the conditions in the subtitle.
func figure(title, shows string, w *concluded.Workload) chart.Figure {
	data := w.Ref() + " · " + format.Count(w.Compared, "run")
	dates := condition.Dates(w)
	if dates != "" {
		data += fmt.Sprintf(" · %s (%s)", dates, format.Zones(w.From, w.Until))
	}
	return chart.Figure{
		Title:    title,
		Subtitle: shows,
		Caption:  slices.Concat([]string{data}, sources(w), w.Guarantees, w.Verified),
	}
}

func sources(w *concluded.Workload) []string {
	var all []string
	for _, r := range w.Runs {
		if r.Origin != nil {
			all = appendOnce(all, fmt.Sprintf("%s: %s", r.Origin.Kind, r.Origin.Source))
		}
	}
	return all
}
