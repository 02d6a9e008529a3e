package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// Figure describes a chart. Its picture has words, a drawing, and marks that stay even [Figure.WithWords] of
// an author. The description embedded in the chart file has all texts in full.
type Figure struct {
	// The words. The footer has at most two lines, and omits the sentences that do not fit.
	Title       string
	Subtitle    string
	Conditions  []string // sentences of the footer, such as the test bed
	SlideFooter []string // further sentences of the footer, the most important first

	// The marks.
	Warnings      []string // about the drawn results, the most severe first; drawn in red
	Cautions      []string // those Warnings that invalidate nothing, and that a deck has below the drawing
	Caveats       []string // all other caveats, the most important first; drawn only if they have a wording
	Essentials    []string // the weakened guarantees
	SubtitleMarks []string // those that Subtitle states, such as emulated hardware; drawn only if other words replace it
	Notes         []string // how to read the values
	Missing       []string // the data that could not be shown, and why

	// Wordings has a short sentence for some Warnings, Caveats, Essentials and Missing, which is drawn in their place.
	// Several entries may share one, and an empty one is not drawn.
	Wordings map[string]string

	Series []Series
	Panels []Panel // either all or none have rows of bars or boxes
	// Table is drawn in place of panels. Its first row names the columns, and a row of one cell names a group.
	Table   [][]string
	Rows    *slide.Slide // an author's table or list, which is drawn in place of panels
	Image   *Image       // likewise
	Brief   *Brief       // may be nil
	Tables  []Values     // condensed tables for marks that have too many values to list
	Columns int          // panels per row, if they fit; 0 means automatic
	XLabel  string       // shared by all panels
	Caption []string     // describes the underlying data

	// OnePerStore asks [Figure.Pictures] to separate the series of a store even if all would fit
	// one panel, so that every line has its own colour. Sets of panels then share a picture only if they fit one row.
	OnePerStore bool

	// Finding, if set, returns the title for a figure with some of the series and panels. [Figure.Pictures]
	// uses it, unless Title has been replaced and no longer equals the finding of the whole figure.
	Finding func(shown Figure) string

	// Trellises, if set, arrange all panels, and divide the figure into its parts.
	Trellises []Trellis

	// Stores lists all stores of the document that the figure is part of, so that each keeps its colour in a
	// figure that lacks the others. It may be nil.
	Stores []string

	// Placeholder means that the title only says why there is nothing to show. A deck omits such a figure.
	Placeholder bool

	Provenance Provenance

	limited   bool     // the figure is a result of Pictures, and must stay within its limits
	number    string   // such as "2 of 3"
	heading   []string // the words that select the series of a part
	stated    []string // the words that all series of the whole figure share, if its texts state them
	unaligned bool     // the panels of a part have their own scales
	page      int      // of a table or of bars, from 0
	pageSize  vg.Point // at which the pages were divided; zero if there is only one
}

// Series is one line of each panel, or one bar of each group.
type Series struct {
	// Words are the components of the name. All series of a figure have the same number of words in
	// the same order, with "" for one that does not apply. Words common to all series are shown
	// once, and a word with few values may split the figure into small multiples.
	Words []string
	Store string // determines the colour
	Hue   int    // a hue index (from 1) or [Grey] overrides the store's colour; 0 keeps it
	// Shade tells variants of a store apart. It moves the colour towards the background (up to 1) or the text (down to -1).
	Shade float64
	// Titled marks the series that the title compares. If the figure has several pictures, the first has them.
	Titled bool
}

// Grey is the Hue for a series that is shown only for context.
const Grey = -1

// Name returns the full name of a series.
func (s Series) Name() string { return format.JoinNames(s.Words...) }

// Empty reports whether the figure has nothing to draw.
func (f Figure) Empty() bool {
	return f.Table == nil && f.Rows == nil && f.Image == nil && !slices.ContainsFunc(f.Panels, func(p Panel) bool { return !p.span().empty })
}

// withoutEmptyPanels drops the panels that have no value, unless nothing can be drawn at all.
func (f Figure) withoutEmptyPanels() Figure {
	if !f.Empty() {
		f.Panels = moreslices.Filter(f.Panels, func(p Panel) bool {
			return !p.span().empty || Figure{Panels: []Panel{p}}.estimated(endless)
		})
	}
	return f
}

// withLogSuffix marks an axis label as logarithmic.
func withLogSuffix(label string) string {
	return format.JoinNames(label, logarithmic)
}

const logarithmic = "logarithmic"

// Intervals reports whether any interval is drawn.
func (f Figure) Intervals() bool { return f.estimated(stats.Estimate.Known) }

// Single reports whether the figure has estimates and each comes from a single run.
func (f Figure) Single() bool {
	some := func(stats.Estimate) bool { return true }
	return f.estimated(some) && !f.estimated(func(e stats.Estimate) bool { return e.N > 1 })
}

// estimated reports whether any drawn estimate satisfies the predicate `is`.
func (f Figure) estimated(is func(stats.Estimate) bool) bool {
	return slices.ContainsFunc(f.Estimates(), is)
}

// Estimates returns the estimates that are drawn.
func (f Figure) Estimates() (all []stats.Estimate) {
	for _, p := range f.Panels {
		for _, m := range p.Marks {
			if of, ok := m.(interface{ drawn() []stats.Estimate }); ok {
				all = append(all, of.drawn()...)
			}
		}
	}
	return slices.DeleteFunc(all, func(e stats.Estimate) bool { return e.N == 0 })
}

// WithoutEmpty returns a copy of the figure without the series and panels that have no values. It
// also returns the removed series.
func (f Figure) WithoutEmpty() (Figure, []Series) {
	f = f.withoutEmptyPanels()
	var kept []int
	var empty []Series
	for i, s := range f.Series {
		if slices.ContainsFunc(f.Panels, func(p Panel) bool { return p.linesOf(i) > 0 }) {
			kept = append(kept, i)
		} else {
			empty = append(empty, s)
		}
	}
	if len(empty) == 0 {
		return f, nil
	}
	f.Series, f.Panels = chosen(f.Series, kept), slices.Clone(f.Panels)
	for i, p := range f.Panels {
		f.Panels[i].Marks = nil
		for _, m := range p.Marks {
			f.Panels[i].Marks = append(f.Panels[i].Marks, m.only(kept))
		}
	}
	return f, empty
}

// allStores returns the stores that need a colour.
func (f Figure) allStores() []string {
	stores := slices.Clone(f.Stores)
	for _, s := range f.Series {
		stores = append(stores, s.Store)
	}
	return stores
}
