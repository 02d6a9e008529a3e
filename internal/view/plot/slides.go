package plot

import (
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Slide is one of the charts that summarize a comparison of setups.
type Slide struct {
	Topic string // names the slide's files
	Chosen
}

func slideOf(topic, name string) Slide {
	kind, _ := Find(name)
	return Slide{topic, Chosen{Kind: kind, Options: Options{Brief: true, inDeck: true}}}
}

// Slides returns the slides in the order of a presentation. [Kind.Make] returns [ErrBrief] for a
// slide whose setting does not vary.
func Slides() []Slide {
	return []Slide{
		slideOf("stores", "answers"),
		slideOf("replication", "replication"),
		slideOf("threads", "threads"),
		slideOf("latency", "latency"),
		slideOf("hardware", "hardware"),
	}
}

// SlidesOf returns the [Slides], after one of throughput over time if the workload asks for the slowest second.
// If a setting varies, its slide follows that of the stores.
func SlidesOf(w *concluded.Workload) []Slide {
	slides := Slides()
	if needsSettingsSlide(w.Basis()) {
		settings := slideOf("settings", "sweep")
		settings.Options.Over = overSettings
		slides = slices.Insert(slides, 1, settings)
	}
	if aboutStability(w.Basis()) {
		slides = slices.Insert(slides, 0, slideOf("stability", "stability"))
	}
	return slides
}

// OfComparisonSuite reports whether some runs belong to the suite that has the [Slides].
func OfComparisonSuite(w *concluded.Workload) bool {
	return slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool {
		return strings.HasPrefix(r.Labels["suite"], nextcommand.ComparisonSuite+"@")
	})
}

// ErrBrief marks errors for runs that lack the comparison of a brief chart.
var ErrBrief = errors.New("no brief chart")

// isPlainSweep reports whether one store was measured with several thread counts, node counts or values of a parameter.
func isPlainSweep(w *concluded.Workload) bool {
	_, err := swept(w.Runs, "")
	several := selection.Varies(w.Runs, "store") || slices.Contains(w.Keys, versionKey)
	return !several && !errors.Is(err, ErrNothingSwept) && len(w.Faults) == 0 && !w.Grouped() && len(searchesOf(w, "")) == 0
}

// needsSettingsSlide reports whether a workload has slides, and varies a setting that the hardware's slide does not show.
func needsSettingsSlide(w *concluded.Workload) bool {
	w = summarized(w)
	v := w.Summary.Findings.Variation
	if v == nil || setupsOf(w) == nil && !OfComparisonSuite(w) && !isPlainSweep(w) {
		return false
	}
	_, hardware := w.Summary.OverHardware()
	return !v.Emulated || len(hardware) < len(v.Variants)
}

// checkSlide returns [ErrBrief] if the runs lack the comparison that the kind's slide shows.
func (k Kind) checkSlide(w *concluded.Workload) error {
	comparesSetups := setupsOf(w) != nil
	ofSuite := OfComparisonSuite(w) && (k.Name == "answers" || k.Name == "sweep")
	key := map[string]string{"threads": "threads", "replication": "nodes"}[k.Name]
	switch {
	case !comparesSetups && !ofSuite && !isPlainSweep(w):
		return usererr.Errorf(ErrBrief, "a slide needs a comparison of stores, or a sweep")
	case k.Name == "answers" && !selection.Varies(w.Runs, "store") && (comparesSetups || !ofSuite):
		return usererr.Errorf(ErrBrief, "all compared runs are of %s, but this slide needs several stores", w.Runs[0].Store)
	case k.Name == "sweep" && w.Summary.Findings.Variation == nil:
		return usererr.Errorf(ErrBrief, "this slide needs a store with several values of a setting or parameter, and no faults or client groups")
	case key != "" && !selection.Differs(withMainSetup(w, key).Runs, key):
		return usererr.Errorf(ErrBrief, "this slide needs setups that differ from the main setup only in %s", keyPhrase(key))
	}
	return nil
}
