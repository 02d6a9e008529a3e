package chart

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// The limits of a readable picture.
const (
	maxInPanel   = 6 // series in a panel
	maxPanels    = 6
	minDataShare = 0.1 // of a slide, which the plot areas cover
)

// Pictures divides a figure into figures that have at most six panels, with at most six series
// in each, or as many rows of bars or of a table as fit a slide.
// Each [Trellis] is one picture. A figure within these limits is returned as the only element. Otherwise the texts and
// the provenance number the pictures, and the first picture has the figure's Tables.
func (f Figure) Pictures() []Figure {
	if f.limited || f.Empty() || f.Image != nil {
		return []Figure{f}
	}
	f.limited = true
	if f.statesConditions() {
		f.stated, _ = f.labels()
	}
	f = f.withoutEmptyPanels()
	divide := f.parts
	if f.hasRows() {
		divide = f.pages
	}
	pictures := divide()
	switch len(pictures) {
	case 0:
		return []Figure{f} // Render reports that it is empty
	case 1:
		pictures[0].Title = f.Title
		return pictures
	}
	for i := range pictures {
		figure := &pictures[i]
		figure.number = fmt.Sprintf("%d of %d", i+1, len(pictures))
		figure.Subtitle = figure.partSubtitle()
		applies := func(warning string) bool { return !figure.isElsewhere(warning) }
		figure.Warnings = moreslices.Filter(figure.Warnings, applies)
		figure.Caveats = moreslices.Filter(figure.Caveats, applies)
		figure.Provenance.Picture = i + 1
		if i > 0 {
			figure.Tables = nil
		}
	}
	return pictures
}

// isElsewhere reports whether a warning affects none of a picture's panels.
func (f Figure) isElsewhere(warning string) bool {
	return len(f.Panels) > 0 && !slices.ContainsFunc(f.Panels, func(p Panel) bool { return !slices.Contains(p.Unaffected, warning) })
}

// parts divides a figure with two axes. The parts have their own titles if the figure has a Finding.
func (f Figure) parts() (pictures []Figure) {
	if len(f.Trellises) > 0 {
		return f.trellisParts()
	}
	titled := f.Finding != nil && f.Finding(f) == f.Title
	for _, part := range f.withThinnedPanels().bySeries() {
		part.heading = part.name
		var divided []Figure
		for _, panels := range part.withoutEmptyPanels().byPanels() {
			picture := part.Figure
			picture.Panels = panels
			divided = append(divided, picture.halvedToFit()...)
		}
		for _, picture := range divided {
			pictures = append(pictures, picture)
			if part.undivided != nil {
				picture = *part.undivided
			}
			if !titled {
				continue
			}
			pictures[len(pictures)-1].Title = slide.Title(f.Finding(picture), f.Title)
		}
	}
	return pictures
}

func (f Figure) partSubtitle() string {
	return strings.TrimSpace(format.If(len(f.heading) > 0, "This part: "+withFullStop(format.JoinNames(f.heading...))) + " " + f.Subtitle)
}

// halvedToFit divides the panels of a picture whose texts are too long for a slide.
func (f Figure) halvedToFit() (pictures []Figure) {
	if f.Empty() {
		return nil
	}
	if len(f.Panels) == 1 || f.fitsSlide() {
		return []Figure{f}
	}
	for _, panels := range evenChunks(f.Panels, (len(f.Panels)+1)/2) {
		f.Panels = panels
		pictures = append(pictures, f.halvedToFit()...)
	}
	return pictures
}

func (f Figure) fitsSlide() bool {
	f.Subtitle = f.partSubtitle()
	room := f.roomOnSlide()
	a := f.arranged(SlidePreset, room)
	return a.size.Y <= max(room.Y, minBody) && a.dataArea() >= minDataShare*slide.Width*slide.Height
}

// ownHues reports whether the series are not setups, but the operations and nodes of one run.
func (f Figure) ownHues() bool {
	return slices.ContainsFunc(f.Series, func(s Series) bool { return s.Hue != 0 })
}

// withThinnedPanels divides each panel of a run's operations or nodes that has too many lines.
// Such a panel shows only some of the figure's series, and may have several lines for each.
func (f Figure) withThinnedPanels() Figure {
	if !f.ownHues() {
		return f
	}
	panels := f.Panels
	f.Panels = nil
	for _, p := range panels {
		var drawn []int
		each := 1
		for i := range f.seriesOf(p) {
			if n := p.linesOf(i); n > 0 {
				drawn = append(drawn, i)
				each = max(each, n)
			}
		}
		chunks := evenChunks(drawn, max(maxInPanel/each, 1))
		if len(chunks) < 2 || p.series != nil {
			f.Panels = append(f.Panels, p)
			continue
		}
		for i, some := range chunks {
			other := p.withSeries(some)
			other.series = some
			other.YLabel = fmt.Sprintf("%s (%d of %d)", p.YLabel, i+1, len(chunks))
			f.Panels = append(f.Panels, other)
		}
	}
	return f
}

// linesOf counts the marks that show a series.
func (p Panel) linesOf(series int) (n int) {
	for _, m := range p.Marks {
		if of, ok := m.(interface{ has(series int) bool }); ok && of.has(series) {
			n++
		}
	}
	return n
}

// subfigure is a figure with some of another figure's series.
type subfigure struct {
	Figure
	name []string // the words that select the series, if any
	// undivided is the figure before it was split into small multiples, if it was.
	undivided *Figure
}

// fitsPanel reports whether all series can share a panel.
func (f Figure) fitsPanel() bool {
	isCrowded := func(p Panel) bool {
		drawn := 0
		for i := range f.seriesOf(p) {
			drawn += min(p.linesOf(i), 1)
		}
		return drawn > maxInPanel
	}
	few := (len(f.Series) <= maxInPanel || !slices.ContainsFunc(f.Panels, isCrowded)) && (!f.OnePerStore || !sharesHues(f.Series))
	return few || len(f.Panels) == 0 || f.ownHues()
}

// bySeries divides a figure that has too many series. Groups of series share a picture as small
// multiples if their panels fit.
func (f Figure) bySeries() []subfigure {
	if f.fitsPanel() {
		return []subfigure{{Figure: f}}
	}
	compared := f.titledStores()
	by, groups, cut := groupSeries(f.Series, compared)
	if len(compared) > 1 { // the first picture has the setup that the title names
		isTitled := func(group []int) bool {
			return slices.ContainsFunc(chosen(f.Series, group), func(s Series) bool { return s.Titled })
		}
		titled := moreslices.Filter(groups, isTitled)
		groups = slices.Concat(titled, slices.DeleteFunc(groups, isTitled))
	}
	together := max(maxPanels/len(f.Panels), 1)
	if cut { // the groups have no distinct names
		together = 1
	}
	var parts []subfigure
	for _, some := range evenChunks(groups, together) {
		part := subfigure{Figure: f.withSeries(slices.Concat(some...))}
		if len(some) == 1 {
			part.name, _ = part.Series[0].split(by)
			part.rescale()
			part.trimXAxes()
		} else {
			undivided := part.Figure
			part.undivided = &undivided
			part.Columns = 0
			part.name = part.commonWords(by)
			part.Figure = part.multiples(by)
			part.unflatten()
		}
		parts = append(parts, part)
	}
	return parts
}

// titledStores returns the stores that the title compares.
func (f Figure) titledStores() (stores []string) {
	for _, s := range f.Series {
		if s.Titled && !slices.Contains(stores, s.Store) {
			stores = append(stores, s.Store)
		}
	}
	return stores
}

// rescale fits the y axes to the figure's own values. Panels that share a range keep sharing it.
func (f *Figure) rescale() {
	ranges := map[Scale]span{}
	for _, p := range f.Panels {
		ranges[p.Y] = nothing
	}
	for _, p := range f.Panels {
		ranges[p.Y] = ranges[p.Y].and(p.span())
	}
	for i, p := range f.Panels {
		if s := ranges[p.Y]; !s.empty && p.Y.Unit != Share {
			f.Panels[i].Y.Low, f.Panels[i].Y.High = s.within(p.Y.Log)
		}
	}
}

// commonWords returns those of the words at the given indexes that all series share.
func (f Figure) commonWords(indexes []int) []string {
	common, _ := f.Series[0].split(moreslices.Filter(indexes, func(word int) bool {
		return !slices.ContainsFunc(f.Series, func(s Series) bool { return s.Words[word] != f.Series[0].Words[word] })
	}))
	return common
}

// trimXAxes shortens numeric x axes whose upper part only other pictures use.
func (f *Figure) trimXAxes() {
	const minFilled, margin = 0.7, 1.1
	highest := map[*Axis]float64{}
	for _, p := range f.Panels {
		for _, m := range p.Marks {
			if rules, ok := m.(Rules); ok && highest[p.X] > 0 {
				for _, rule := range rules.X {
					highest[p.X] = max(highest[p.X], rule.At)
				}
			}
			if points, ok := m.(Points); ok && p.X != nil && !p.X.Log && p.X.Names == nil {
				for _, point := range slices.Concat(points.Series...) {
					highest[p.X] = max(highest[p.X], point.X)
					if point.Across.Known() {
						highest[p.X] = max(highest[p.X], point.Across.High)
					}
				}
			}
		}
	}
	for i, p := range f.Panels {
		if high := highest[p.X]; high > 0 && high < minFilled*p.X.High {
			axis := *p.X
			axis.High = margin * high
			axis.Places = moreslices.Filter(axis.Places, func(x float64) bool { return x <= axis.High })
			f.Panels[i].X = &axis
		}
	}
}

// unflatten gives each linear y axis its own range, if a shared range would flatten any panel.
func (f *Figure) unflatten() {
	const flat = 5
	if !slices.ContainsFunc(f.Panels, func(p Panel) bool { return !p.Y.Log && !p.span().empty && flat*p.span().high < p.Y.High }) {
		return
	}
	for i, p := range f.Panels {
		if !p.Y.Log {
			f.Panels[i].Y.Low, f.Panels[i].Y.High = 0, 0
		}
	}
	f.unaligned = true
	f.Subtitle = strings.TrimSpace(f.Subtitle + " " + scalesDiffer + ".")
}

const scalesDiffer = "The scales differ"

// withSeries returns the figure with only the given series. The axes keep their ranges.
func (f Figure) withSeries(series []int) Figure {
	f.Stores = f.allStores()
	f.Series = chosen(f.Series, series)
	f.Panels = slices.Clone(f.Panels)
	for i, p := range f.Panels {
		f.Panels[i] = p.withSeries(series)
	}
	return f
}

// withSeries returns the panel with only the given series. The y axis keeps its range.
func (p Panel) withSeries(series []int) Panel {
	other := p
	other.Y.Low, other.Y.High = p.span().within(p.Y.Log)
	if p.Y.High > 0 {
		other.Y.Low, other.Y.High = min(other.Y.Low, p.Y.Low), max(other.Y.High, p.Y.High)
	}
	other.Marks = nil
	for _, mark := range p.Marks {
		other.Marks = append(other.Marks, mark.only(series))
	}
	return other
}

// groupSeries divides series into few groups that each fit a panel. It groups them by the words
// at the indexes `by`, and reports whether it also had to cut groups that were too large. It keeps
// the `compared` stores together if it can.
func groupSeries(series []Series, compared []string) (by []int, groups [][]int, cut bool) {
	words := dividing(series)
	candidates := [][]int{nil, words}
	for i, word := range words {
		candidates = append(candidates, []int{word})
		for _, other := range words[i+1:] {
			candidates = append(candidates, []int{word, other})
		}
	}
	bestCost := 0
	for _, candidate := range candidates {
		var named, fitting [][]int
		names := numbering{}
		for i, s := range series {
			name, _ := s.split(candidate)
			n := names.number(format.JoinNames(name...))
			if n == len(named) {
				named = append(named, nil)
			}
			named[n] = append(named[n], i)
		}
		for _, group := range named {
			fitting = append(fitting, evenChunks(group, maxInPanel)...)
		}
		cost, isCut := len(fitting), len(fitting) > len(named)
		// Groups that a name describes are worth twice as many pictures, and so are distinct hues.
		if isCut {
			cost = 2*cost + 1
		}
		if slices.ContainsFunc(fitting, func(group []int) bool { return sharesHues(chosen(series, group)) }) {
			cost = 2*cost + 1
		}
		lacks := func(store string) bool {
			return !slices.ContainsFunc(chosen(series, fitting[0]), func(s Series) bool { return s.Store == store })
		}
		if len(compared) > 1 && (isCut || slices.ContainsFunc(compared, lacks)) {
			cost += 8 * len(series) // outweighs the other costs
		}
		if groups == nil || cost < bestCost {
			by = candidate
			groups = fitting
			cut = isCut
			bestCost = cost
		}
	}
	return by, groups, cut
}

// sharesHues reports whether the series are of several stores, one of which has several series.
func sharesHues(series []Series) bool {
	stores := numbering{}
	for _, s := range series {
		stores.number(s.Store)
	}
	return len(stores) > 1 && len(stores) < len(series)
}

// byPanels divides a figure's panels among pictures. It keeps the panels of a [Panel.Set]
// together, and whole rows, as far as they fit.
func (f Figure) byPanels() (pictures [][]Panel) {
	alone := func(p Panel) bool { return p.Alone }
	if len(f.Panels) <= maxPanels && !f.OnePerStore && !slices.ContainsFunc(f.Panels, alone) {
		return [][]Panel{f.Panels}
	}
	var sets [][]Panel
	for i, p := range f.Panels {
		if i == 0 || p.Set != f.Panels[i-1].Set || p.Alone || f.Panels[i-1].Alone {
			sets = append(sets, nil)
		}
		sets[len(sets)-1] = append(sets[len(sets)-1], p)
	}
	for _, set := range sets {
		chunks := evenChunks(set, maxPanels)
		if f.Columns > 0 && f.Columns <= maxPanels {
			chunks = slices.Collect(slices.Chunk(set, maxPanels/f.Columns*f.Columns)) // whole rows
		}
		last := len(pictures) - 1
		panelLimit := maxPanels
		if last == 0 || f.OnePerStore { // the title is about the first set, so its panels get the whole height
			panelLimit /= 2
		}
		if last >= 0 && len(pictures[last])+len(set) <= panelLimit && !set[0].Alone && !pictures[last][0].Alone {
			pictures[last] = slices.Concat(pictures[last], set)
		} else {
			pictures = append(pictures, chunks...)
		}
	}
	return pictures
}

// evenChunks cuts a slice into the fewest chunks of at most `maxSize` elements, of similar lengths.
func evenChunks[T any](all []T, maxSize int) (chunks [][]T) {
	for left := (len(all) + maxSize - 1) / maxSize; left > 0; left-- {
		n := (len(all) + left - 1) / left
		chunks, all = append(chunks, all[:n:n]), all[n:]
	}
	return chunks
}

// FileName returns the name of a picture's file, given the name of the chart's file. The first
// picture has that name, and the second picture of cdf.svg is cdf-part2.svg.
func (f Figure) FileName(file string) string {
	dot := strings.LastIndexByte(file, '.')
	if f.Provenance.Picture < 2 || dot < 0 {
		return file
	}
	return fmt.Sprintf("%s-part%d%s", file[:dot], f.Provenance.Picture, file[dot:])
}
