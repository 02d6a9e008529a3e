package deck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file gives each experiment one slide. Experiments that share rows of the review's table also share their slide.
// If all experiments are suites, the deck has all slides of those suites instead.

// subject holds the runs of one workload that share a slide.
type subject struct {
	*concluded.Workload
	distrust []string // precedes the slide's warnings
}

func (s subject) isSuite() bool { return s.AboutSizing() || plot.OfComparisonSuite(s.Workload) }

// listedExperiments returns the experiments that must have a slide: those that the user has listed, in that order,
// or the only one.
func listedExperiments(c *concluded.Comparison) []int64 {
	selected := slices.Sorted(maps.Keys(c.SelectedOf()))
	if len(selected) == 1 {
		return selected
	}
	e, err := selection.Parse(c.Selection)
	if err != nil || !condition.ReviewListsExperiments(e) {
		return nil
	}
	return condition.InTypedOrder(selected, e)
}

func (d *Drawing) planExperiments(ctx context.Context, from *archive.Archive) (slides []*deckSlide, _ error) {
	subjects, err := d.readSubjects(ctx, from)
	if err != nil {
		return nil, err
	}
	onlySuites := !slices.ContainsFunc(subjects, func(s subject) bool { return !s.isSuite() })
	for _, whole := range subjects {
		parts, err := d.splitByFault(ctx, from, whole.Workload)
		if err != nil {
			return nil, err
		}
		for _, w := range parts {
			own, err := d.planSubject(ctx, subject{w, whole.distrust}, onlySuites)
			if err != nil {
				return nil, err
			}
			slides = append(slides, own...)
		}
	}
	for _, id := range listedExperiments(d.compared) {
		if !slices.ContainsFunc(slides, func(s *deckSlide) bool { return s.shows(id) }) {
			d.missing = append(d.missing, fmt.Sprintf("no slide for experiment %d: none of its selected runs has a result", id))
		}
	}
	return slides, nil
}

// MissingSlides says, after [Page], why some of the listed experiments have no slide.
func (d *Drawing) MissingSlides() []string { return d.missing }

// readSubjects returns the workloads of each listed experiment. Without a list, they are those of the table's rows,
// or else those of the page. A subject with rows is their source, so that its slide agrees with the table.
func (d *Drawing) readSubjects(ctx context.Context, from *archive.Archive) (subjects []subject, err error) {
	experiments := listedExperiments(d.compared)
	var sources []*concluded.ReviewSource
	if d.review != nil {
		sources = moreslices.Filter(d.review.Sources, func(s *concluded.ReviewSource) bool { return s.Workload != nil })
	}
	if experiments == nil && d.review != nil {
		for _, source := range sources {
			subjects, err = d.addSource(ctx, from, subjects, source)
			if err != nil {
				return nil, err
			}
		}
		return subjects, nil
	}
	if experiments == nil {
		for _, w := range d.compared.Workloads {
			subjects = append(subjects, subject{Workload: w})
		}
	}
	for _, id := range experiments {
		isOwn := func(r *comparison.ComparedRun) bool { return r.Experiment == id }
		for _, w := range d.compared.Workloads {
			i := slices.IndexFunc(sources, func(s *concluded.ReviewSource) bool {
				return slices.Contains(s.Experiments, id) && s.Workload.SHA256 == w.SHA256
			})
			if i >= 0 {
				subjects, err = d.addSource(ctx, from, subjects, sources[i])
				if err != nil {
					return nil, err
				}
				continue
			}
			own, err := d.readPart(ctx, from, w, isOwn)
			if err != nil {
				return nil, err
			}
			for _, part := range own {
				subjects = append(subjects, subject{Workload: part})
			}
		}
	}
	return subjects, nil
}

// addSource appends the subject of a source. If an earlier subject already has the source's runs, it only adds the
// source's warnings to that one.
func (d *Drawing) addSource(ctx context.Context, from *archive.Archive, subjects []subject, source *concluded.ReviewSource) ([]subject, error) {
	isOwn := func(r *comparison.ComparedRun) bool { return r.ID == source.Workload.Runs[0].ID }
	i := slices.IndexFunc(subjects, func(s subject) bool { return slices.ContainsFunc(s.Selected().Runs, isOwn) })
	switch {
	case i >= 0 && source.Sizing:
		return subjects, nil
	case i >= 0:
		subjects[i].distrust = slices.Concat(subjects[i].distrust, source.OnCharts)
		return subjects, nil
	case source.SharesRows == nil:
		return append(subjects, subject{source.Workload, source.OnCharts}), nil
	}
	whole := slices.IndexFunc(d.compared.Workloads, func(w *concluded.Workload) bool { return slices.ContainsFunc(w.Selected().Runs, isOwn) })
	sharesRows := func(r *comparison.ComparedRun) bool { return slices.Contains(source.SharesRows, r.Experiment) }
	parts, err := d.readPart(ctx, from, d.compared.Workloads[whole], sharesRows)
	for _, part := range parts {
		subjects = append(subjects, subject{part, source.OnCharts})
	}
	return subjects, err
}

// splitByFault separates the runs with a fault from those without. A sizing has a slide for each kind.
func (d *Drawing) splitByFault(ctx context.Context, from *archive.Archive, w *concluded.Workload) (parts []*concluded.Workload, _ error) {
	runs := w.Basis().Runs
	hasFault := func(r *comparison.ComparedRun) bool { return len(r.Faults) > 0 }
	differs := func(r *comparison.ComparedRun) bool { return hasFault(r) != hasFault(runs[0]) }
	if w.AboutSizing() || !slices.ContainsFunc(runs, differs) {
		return []*concluded.Workload{w}, nil
	}
	experiments := comparison.ExperimentsOf(runs)
	for _, withFault := range []bool{false, true} {
		part, err := d.readPart(ctx, from, w, func(r *comparison.ComparedRun) bool { // a failed run may not have reached its fault
			return slices.Contains(experiments, r.Experiment) && (hasFault(r) == withFault || r.State != record.Complete)
		})
		if err != nil {
			return nil, err
		}
		parts = append(parts, part...)
	}
	return parts, nil
}

// readPart reads some selected runs of a workload by themselves. It returns no workload if none of them has a result.
func (d *Drawing) readPart(
	ctx context.Context, from *archive.Archive, w *concluded.Workload, wanted func(*comparison.ComparedRun) bool,
) ([]*concluded.Workload, error) {
	var ids []int64
	for _, r := range w.SelectedRuns {
		if wanted(r) {
			ids = append(ids, r.ID)
		}
	}
	switch {
	case !slices.ContainsFunc(w.Selected().Runs, wanted):
		return nil, nil
	case len(ids) == len(w.SelectedRuns):
		return []*concluded.Workload{w}, nil
	}
	slices.Sort(ids)
	e, err := selection.Parse(d.compared.Selection)
	if err != nil {
		return nil, err
	}
	needs := plot.NeedsOf(plot.All...)
	for _, targets := range []string{strings.Join(w.GivenTargets(), "\n"), ""} { // the second attempt has no targets
		needs.Targets = targets
		own, err := results.ForChart(ctx, from, ids, e, needs)
		if err == nil {
			err = results.JudgeGates(ctx, from, own)
		}
		if err == nil {
			return own.Workloads, nil
		}
		if !errors.Is(err, difference.ErrTarget) { // a target may name an operation that only other runs have
			return nil, err
		}
	}
	return nil, nil
}

// planSubject returns the slides of a subject, the main one first. A suite's main slide is the first of its own. The
// others are shown only on request, except for a sizing's failover slide, or if `onlySuites` is set.
func (d *Drawing) planSubject(ctx context.Context, s subject, onlySuites bool) (slides []*deckSlide, _ error) {
	var offered []plot.Slide
	switch {
	case s.AboutSizing():
		offered = sizingSlides()
	case s.isSuite() || len(d.SlideNames) > 0:
		offered = plot.SlidesOf(s.Workload)
	}
	for _, slide := range offered {
		planned, err := d.planChart(ctx, s, slide)
		if isOmitted(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		isEssential := s.isSuite() && len(slides) == 0 || s.AboutSizing() && slide.Topic == "failover"
		planned.onRequest = !onlySuites && !isEssential
		slides = append(slides, planned)
	}
	if s.isSuite() && len(slides) > 0 {
		return slides, nil
	}
	fitting, err := d.planFitting(ctx, s)
	if fitting == nil {
		return slides, err
	}
	return slices.Insert(slides, 0, fitting), nil
}

// planFitting returns the slide with a workload's own chart. If that cannot be drawn on one slide, it has the bars of
// the workload's `answers`. It returns nil if there is no value to draw.
func (d *Drawing) planFitting(ctx context.Context, s subject) (first *deckSlide, _ error) {
	kind, options := plot.Fitting(s.Workload)
	options.Brief = true
	bars, _ := plot.Find("answers")
	for _, chosen := range []plot.Chosen{{Kind: kind, Options: options}, {Kind: bars, Options: plot.Options{Brief: true}}} {
		planned, err := d.planChart(ctx, s, plot.Slide{Topic: format.FileName(s.Name), Chosen: chosen})
		if isOmitted(err) || errors.Is(err, usererr.ErrUsage) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if fitsOneSlide(planned.figure) {
			return planned, nil
		}
		first = cmp.Or(first, planned)
	}
	return first, nil
}

func (d *Drawing) planChart(ctx context.Context, s subject, slide plot.Slide) (*deckSlide, error) {
	figure, err := makeSlide(ctx, d.From, s.Workload, slide)
	if err != nil {
		return nil, err
	}
	if figure.Empty() {
		return nil, chart.ErrEmpty
	}
	if !s.AboutSizing() {
		plot.LeftOutNote(&figure, d.compared.Comparison)
	}
	plot.WarnOfLaterViolations(&figure, d.compared.SelectedRuns)
	figure.Warnings = slices.Concat(s.distrust, figure.Warnings)
	figure = d.stampSlide(figure)
	basis := s.Basis()
	if s.AboutSizing() {
		basis = s.ShownSizing()
	}
	experiments := comparison.ExperimentsOf(basis.Runs)
	if len(experiments) == 1 || s.AboutSizing() {
		figure.Provenance.Selection = d.selectionOf(experiments)
	}
	planned := &deckSlide{name: slide.Topic, experiment: slices.Max(experiments), figure: figure, workloads: []*concluded.Workload{basis}}
	return planned, condition.Read(ctx, d.From, basis)
}

// selectionOf returns the page's selection for some of its experiments.
func (d *Drawing) selectionOf(experiments []int64) string {
	if len(d.compared.SelectedOf()) == len(experiments) {
		return d.Selection
	}
	var ids []string
	for _, id := range experiments {
		ids = append(ids, strconv.FormatInt(id, 10))
	}
	return narrow(d.Selection, "experiment:"+strings.Join(ids, ","))
}

func sizingSlides() (slides []plot.Slide) {
	for _, chosen := range plot.OfSizing() {
		chosen.Options.Brief = chosen.Name == "failover" // the other two are their own slides
		slides = append(slides, plot.Slide{Topic: chosen.Name, Chosen: chosen})
	}
	return slides
}

func makeSlide(ctx context.Context, from sizing.Detailed, w *concluded.Workload, slide plot.Slide) (chart.Figure, error) {
	if slide.Fits(w) != nil {
		return chart.Figure{}, plot.ErrBrief
	}
	err := slide.Read(ctx, from, w)
	if err != nil {
		return chart.Figure{}, err
	}
	return slide.Make(w, slide.Options)
}

// isOmitted reports whether an error means that a slide does not apply to the runs.
func isOmitted(err error) bool {
	return errors.Is(err, plot.ErrBrief) || errors.Is(err, chart.ErrEmpty) || errors.Is(err, archive.ErrPruned)
}
