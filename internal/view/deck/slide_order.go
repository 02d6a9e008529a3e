package deck

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/reviewfile"
)

// This file has the rule of a deck: the decision, the experiments, what changed over time, the features and the method.
// A single experiment precedes the decision, whose table then only sums it up.

// The names of the slides that belong to no experiment.
const (
	decisionName = "review"
	featuresName = "features"
	methodName   = "method"
)

// deckSlide is a slide that a deck may have.
type deckSlide struct {
	name       string // of its files, and for [Drawing.SlideNames]
	experiment int64  // tells it from an earlier slide with the same name; 0 if it is no experiment's
	onRequest  bool   // the deck has it only if it is named
	figure     chart.Figure
	workloads  []*concluded.Workload // whose conditions the method states for it
}

// shows reports whether the slide is that of an experiment, alone or with others.
func (s *deckSlide) shows(experiment int64) bool {
	return s.experiment != 0 && slices.Contains(comparison.ExperimentsOf(s.workloads[0].Selected().Runs), experiment)
}

// planSlides returns the slides of a draft, with their footers.
func (d *Drawing) planSlides(ctx context.Context, from *archive.Archive) ([]*deckSlide, error) {
	all, err := d.planDeck(ctx, from)
	if err != nil {
		return nil, err
	}
	deck, err := chooseSlides(all, d.SlideNames)
	if err != nil {
		return nil, err
	}
	if d.review != nil {
		coverSources(deck, d.review)
	}
	divideSmallPrint(deck)
	return deck, nil
}

// planDeck returns all slides that the runs allow, in order.
func (d *Drawing) planDeck(ctx context.Context, from *archive.Archive) ([]*deckSlide, error) {
	slides, err := d.planExperiments(ctx, from)
	if err != nil {
		return nil, err
	}
	decisionAt := 0
	if d.review != nil && len(d.review.Experiments) == 1 {
		decisionAt = len(slides)
	}
	slides = append(slides, d.changes...)
	if d.review != nil {
		decision := Table(ctx, d.review, decisionName)
		plot.WarnOfLaterViolations(&decision, d.compared.SelectedRuns)
		features := Table(ctx, d.review, featuresName)
		slides = slices.Insert(slides, decisionAt, &deckSlide{name: decisionName, figure: d.stampSlide(decision)})
		slides = append(slides, &deckSlide{name: featuresName, figure: d.stampSlide(features)})
	}
	if len(slides) > 0 {
		slides = append(slides, &deckSlide{name: methodName, figure: d.stampSlide(chart.Figure{})})
	}
	makeNamesUnique(slides)
	return slides, nil
}

// makeNamesUnique adds its experiment's number to the name of a later slide. A slide on request takes no other's name.
func makeNamesUnique(slides []*deckSlide) {
	taken := map[string]bool{decisionName: true, featuresName: true, methodName: true}
	for n := range maxOverTime {
		taken[nameOverTime(n)] = true
	}
	for _, onRequest := range []bool{false, true} {
		for _, s := range slides {
			if s.experiment == 0 || s.onRequest != onRequest {
				continue
			}
			for taken[s.name] {
				s.name = fmt.Sprintf("%s-%d", s.name, s.experiment)
			}
			taken[s.name] = true
		}
	}
}

// chooseSlides returns the named slides in that order, or else those of the rule.
func chooseSlides(all []*deckSlide, names []string) ([]*deckSlide, error) {
	if len(names) > 0 {
		return choose(all, func(s *deckSlide) string { return s.name }, names)
	}
	return moreslices.Filter(all, func(s *deckSlide) bool { return !s.onRequest }), nil
}

// choose returns the named slides in that order, or else all.
func choose[S *deckSlide | reviewfile.Section](all []S, nameOf func(S) string, names []string) (chosen []S, _ error) {
	if len(names) == 0 {
		return all, nil
	}
	known := moreslices.Map(all, nameOf)
	for n, name := range names {
		i := slices.Index(known, name)
		switch {
		case len(known) == 0:
			return nil, usererr.Usagef("unknown slide %q: the selected runs have no slides", name)
		case i < 0:
			return nil, usererr.Usagef("unknown slide %q: the review has %s", name, strings.Join(known, ", "))
		case slices.Contains(names[:n], name):
			return nil, usererr.Usagef("the slide %q is named twice", name)
		}
		chosen = append(chosen, all[i])
	}
	return chosen, nil
}

// coverSources gives the decision the conditions of those rows that have no slide of their own.
func coverSources(deck []*deckSlide, r *concluded.Review) {
	i := slices.IndexFunc(deck, func(s *deckSlide) bool { return s.name == decisionName })
	for _, source := range r.Sources {
		hasSlide := slices.ContainsFunc(deck, func(s *deckSlide) bool { return s.shows(source.Experiment) })
		if i >= 0 && !hasSlide && source.Shown != nil {
			deck[i].workloads = append(deck[i].workloads, source.Shown)
		}
	}
}
