package deck

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// This file has the rule of a deck: the decision, the experiments, what changed over time, the features and the method.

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
	workloads  []*conclusion.Workload // whose conditions the method states for it
	section    *page.Section          // if it is set, the page shows the slide there

	pages []chart.Figure // with their footers and numbers
}

// shows reports whether the slide is that of an experiment, alone or with others.
func (s *deckSlide) shows(experiment int64) bool {
	return s.experiment != 0 && slices.Contains(comparison.ExperimentsOf(s.workloads[0].Selected().Runs), experiment)
}

// drawDeck draws the files of a page's slides, and returns those that the page shows together.
func (d *Drawing) drawDeck(ctx context.Context, from *archive.Archive) (shown []page.Slide, _ error) {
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
	layOut(deck)
	for _, s := range deck {
		d.deck = append(d.deck, s.pages...)
	}
	for _, s := range d.changes {
		if !slices.Contains(deck, s) { // its section still shows it
			s.pages = s.figure.Pictures()
			deck = append(deck, s)
		}
	}
	for _, s := range deck {
		links, err := d.publish(s)
		if err != nil {
			return nil, err
		}
		if s.section == nil {
			shown = append(shown, links...)
		} else if !s.figure.Placeholder { // it only keeps its file
			s.section.Conclusion.Slides = links
		}
	}
	return shown, nil
}

// planDeck returns all slides that the runs allow, in order.
func (d *Drawing) planDeck(ctx context.Context, from *archive.Archive) ([]*deckSlide, error) {
	slides, err := d.planExperiments(ctx, from)
	if err != nil {
		return nil, err
	}
	slides = append(slides, d.changes...)
	if d.review != nil {
		decision := Table(ctx, d.review, decisionName)
		plot.WarnOfLaterViolations(&decision, d.compared.SelectedRuns)
		features := Table(ctx, d.review, featuresName)
		slides = slices.Insert(slides, 0, &deckSlide{name: decisionName, figure: d.stampSlide(decision)})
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
	for n := range mostOverTime {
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
func chooseSlides(all []*deckSlide, names []string) (deck []*deckSlide, _ error) {
	if len(names) == 0 {
		return slices.DeleteFunc(slices.Clone(all), func(s *deckSlide) bool { return s.onRequest }), nil
	}
	var known []string
	for _, s := range all {
		known = append(known, s.name)
	}
	for _, name := range names {
		i := slices.Index(known, name)
		switch {
		case len(known) == 0:
			return nil, usererr.Usagef("unknown slide %q: the selected runs have no slides", name)
		case i < 0:
			return nil, usererr.Usagef("unknown slide %q: the selected runs have %s", name, strings.Join(known, ", "))
		case slices.Contains(deck, all[i]):
			return nil, usererr.Usagef("the slide %q is named twice", name)
		}
		deck = append(deck, all[i])
	}
	return deck, nil
}

// coverSources gives the decision the conditions of those rows that have no slide of their own.
func coverSources(deck []*deckSlide, r *conclusion.Review) {
	i := slices.IndexFunc(deck, func(s *deckSlide) bool { return s.name == decisionName })
	for _, source := range r.Sources {
		hasSlide := slices.ContainsFunc(deck, func(s *deckSlide) bool { return s.shows(source.Experiment) })
		if i >= 0 && !hasSlide && source.Shown != nil {
			deck[i].workloads = append(deck[i].workloads, source.Shown)
		}
	}
}
