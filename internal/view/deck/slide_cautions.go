package deck

import (
	"context"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/sizing"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// cautions holds, by experiment, the warnings and caveats that are drawn on the slides of the table's speeds.
type cautions map[int64][]caution

type caution struct {
	text, sentence string // in full, and as it is drawn
	red            bool
}

// under limits a caution to one group of the table's rows.
func (c caution) under(topic string) caution {
	c.text = "under " + topic + ", " + c.text
	if c.sentence != "" {
		c.sentence = topic + ": " + c.sentence
	}
	return c
}

func (c caution) addTo(f *chart.Figure) {
	if c.red {
		f.Warnings = append(f.Warnings, c.text)
	} else {
		f.Caveats = append(f.Caveats, c.text)
	}
	if c.sentence != "" {
		f.Wordings[c.text] = c.sentence
	}
}

// cautionsOf skips the sources whose warnings are among the review's doubts.
func cautionsOf(ctx context.Context, from sizing.Detailed, r *conclusion.Review) (cautions, error) {
	found := cautions{}
	for _, source := range r.Sources {
		if source.Sizing || len(source.Distrust) > 0 || source.Workload == nil {
			continue
		}
		first := true
		for _, slide := range plot.SlidesOf(source.Workload) {
			if !first && slide.Topic != "settings" {
				continue
			}
			figure, err := makeSlide(ctx, from, source.Workload, slide)
			if isOmitted(err) {
				continue
			}
			if err != nil {
				return nil, err
			}
			first = false
			for i, text := range slices.Concat(figure.Warnings, figure.Caveats) {
				c := caution{text: text, sentence: figure.Wordings[text], red: i < len(figure.Warnings)}
				if c.isAmong(r.Doubts) {
					continue
				}
				if (c.red || c.sentence != "") && !slices.Contains(found[source.Experiment], c) {
					found[source.Experiment] = append(found[source.Experiment], c)
				}
			}
		}
	}
	return found, nil
}

// isAmong reports whether a review's doubts already state the caution.
func (c caution) isAmong(doubts []string) bool {
	message, _, _ := strings.Cut(c.text, " [") // without its severity and code
	quotes := func(doubt string) bool { return strings.Contains(doubt, message) }
	return strings.HasPrefix(c.sentence, condition.VoidedOpening) || slices.ContainsFunc(doubts, quotes)
}
