package kinds

import (
	"cmp"
	"errors"
	"iter"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// Make builds the figure for a workload. If the runs belong to several experiments, it draws the first
// comparison among them that allows the chart. It fills in the provenance except for Program and
// Selection.
func (k Kind) Make(l *comparison.Workload, o Options) (chart.Figure, error) {
	if k.needsRunData() {
		return k.makeOf(l, k.charted(l), o)
	}
	var f chart.Figure
	var err error
	for part := range k.candidates(l, o) {
		f, err = k.makeOf(l, part, o)
		if err == nil && hasValues(f) {
			break
		}
		if errors.Is(err, ErrManySwept) && part.Compared == l.Basis().Compared {
			break // the user must choose an axis, and does not want a smaller experiment
		}
	}
	return f, err
}

func hasValues(f chart.Figure) bool { return len(f.Panels) > 0 && len(f.Series) > 0 }

// needsRunData reports whether Read reads data of each run, which it does for one candidate only.
func (k Kind) needsRunData() bool {
	return slices.ContainsFunc(k.Needs, func(i Input) bool {
		return i == Quantiles || i == Seconds || i == Moments || i == Threads || i == perSecond
	})
}

// charted returns the first candidate that the kind accepts, or else the last.
func (k Kind) charted(l *comparison.Workload) (part *comparison.Workload) {
	for part = range k.candidates(l, Options{}) {
		if k.fits == nil || k.fits(part) == nil {
			break
		}
	}
	return part
}

// candidates yields the parts of a workload that a chart may show, in order of preference.
func (k Kind) candidates(l *comparison.Workload, o Options) iter.Seq[*comparison.Workload] {
	return func(yield func(*comparison.Workload) bool) {
		if k.ofSizing {
			yield(l.NewestSizing())
			return
		}
		if k.Name == "history" || k.Name == "timeline" {
			yield(l.Selected())
			return
		}
		if l.Basis() != l && k.spansComparisons(l) && !yield(l.Current()) {
			return
		}
		l.Alternatives(k.axes(l, o), o.Versus)(yield)
	}
}

// spansComparisons reports whether the chart prefers all current runs to one comparison. A grid may
// be built from several commands, and published results are imported to be drawn with measured ones.
func (k Kind) spansComparisons(l *comparison.Workload) bool {
	switch k.Name {
	case "grid":
		return !slices.ContainsFunc(l.Keys, runchoice.IsCondition) && !slices.Contains(l.Current().Keys, versionKey)
	case "throughput", "answers":
		published := 0
		for _, r := range l.Runs {
			if r.Value(selection.Origin) == "published" {
				published++
			}
		}
		return published > 0 && l.Current().Compared == l.Basis().Compared+published
	}
	return false
}

// axes returns the keys that a chart compares by, or nil if any comparison will do.
func (k Kind) axes(l *comparison.Workload, o Options) (keys []string) {
	switch {
	case o.By != "":
		return strings.Split(o.By, ",")
	case k.Name == "threads":
		keys = []string{"threads"}
	case k.Name == "replication":
		keys = []string{"nodes"}
	case o.Over != "":
		for name := range strings.SplitSeq(o.Over, ",") {
			if key, err := swept(l.Runs, name); err == nil {
				keys = append(keys, key)
			}
		}
	}
	return slices.DeleteFunc(keys, func(key string) bool { return !selection.Varies(l.Runs, key) })
}

// noteBasis says which of the selected runs a figure omits, and warns of sides that were not
// measured together. It returns the first of these texts.
func noteBasis(f *chart.Figure, l *comparison.Workload, o Options) string {
	s := l.Summarize()
	text := cmp.Or(o.Basis, s.Basis)
	if s.Differences == nil || !selection.Varies(l.Runs, "experiment") {
		return text
	}
	for _, c := range s.Differences.Caveats {
		if c.Code == warning.NotInterleaved.Code {
			addCaveats(f, l, describesValues, []comparison.Caveat{c})
		}
	}
	return text
}
