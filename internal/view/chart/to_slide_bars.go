package chart

import (
	"cmp"
	"fmt"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// rowMark is a mark that package slide draws, with a row for each place.
type rowMark interface {
	// asBars returns the central values and the texts.
	asBars() Bars
	// bar returns a value that exists, and its tooltip.
	bar(series, place int, unit Unit, on scale) (slide.Bar, string)
}

// rowMark returns the mark that gives a panel rows instead of two axes, or nil.
func (p Panel) rowMark() rowMark {
	rows, _ := firstMark[rowMark](p)
	return rows
}

// bars returns the values of a panel with rows, or else the zero value.
func (p Panel) bars() Bars {
	if p.rowMark() == nil {
		return Bars{}
	}
	return p.rowMark().asBars()
}

// barPanel converts a panel that has a [rowMark].
func (f Figure) barPanel(p Panel) slide.Panel {
	brief := cmp.Or(f.Brief, &Brief{})
	bars := p.bars()
	p = f.asDrawn(p)
	on := p.rowScale()
	panel := slide.Panel{Title: format.JoinNames(append([]string{p.heading()}, p.Findings...)...), Set: p.Set, Aside: brief.Captions, Lead: bars.LeadsTitle}
	panel.Scale = fmt.Sprint(p.Y.Unit, on.low, on.high, on.log)
	if bars.Leads == nil {
		panel.Change = bars.LeadsTitle
		panel.Lead = ""
	}
	for _, at := range on.ticks {
		panel.Ticks = append(panel.Ticks, slide.Rule{At: on.share(at), Label: p.Y.Unit.roundLabels(on.ticks)(at)})
	}
	looks := f.looks()
	if brief.BySeries {
		for _, look := range looks {
			panel.Groups = append(panel.Groups, slide.Group{Name: look.name, Ink: look.ink, Limits: p.limits(0, on)})
		}
	}
	for place, name := range p.places() {
		if !brief.BySeries {
			panel.Groups = append(panel.Groups, slide.Group{Name: name, Lead: textAt(bars.Leads, place), Limits: p.limits(place, on)})
		}
		for i, look := range looks {
			bar := p.slideBar(bars, look, place, on)
			group := place
			if brief.BySeries {
				bar.Label = name
				group = i
			}
			if bar.Text != "" {
				panel.Groups[group].Bars = append(panel.Groups[group].Bars, bar)
			}
		}
	}
	return panel
}

// asDrawn removes the confidence intervals that a slide or the leads replace.
func (f Figure) asDrawn(p Panel) Panel {
	bars := p.bars()
	if !bars.Ranges && (f.Brief != nil || bars.Leads != nil) {
		return p.withoutWhiskers()
	}
	return p
}

// describeScales returns a sentence if equal values would have bars of different lengths, and no ticks show that.
func (f Figure) describeScales() (sentence string) {
	var earlier []Panel
	var ends []float64
	for _, p := range f.Panels {
		if !p.hasRows() || !(p.span().high > 0) {
			continue
		}
		on := f.asDrawn(p).rowScale()
		if on.ticks != nil {
			continue
		}
		for i, other := range earlier {
			switch {
			case other.Y.Unit != p.Y.Unit || ends[i] == on.high:
			case other.Set == p.Set:
				return "Each panel has its own scale."
			default:
				sentence = "Each metric has its own scale."
			}
		}
		earlier = append(earlier, p)
		ends = append(ends, on.high)
	}
	return sentence
}

func (p Panel) slideBar(bars Bars, of look, place int, on scale) (bar slide.Bar) {
	tooltip := ""
	if bars.Estimates[of.entry][place].N > 0 {
		bar, tooltip = p.rowMark().bar(of.entry, place, p.Y.Unit, on)
	}
	bar.Label = of.name
	bar.Ink = of.ink
	if bars.Captions != nil {
		bar.Aside = bars.Captions[of.entry][place]
	}
	if bars.Remarks != nil {
		bar.Text = format.JoinNames(bar.Text, bars.Remarks[of.entry][place])
	}
	bar.Distrusted = bars.Alerts.at(of.entry, place) != ""
	bar.Text = cmp.Or(format.JoinNames(bar.Text, bars.Alerts.at(of.entry, place)), notMeasured)
	if bars.Texts != nil {
		bar.Text = bars.Texts[of.entry][place]
	}
	bar.Tag = func(c draw.Canvas, value vg.Point) func() {
		a := area{Canvas: c, of: p}
		if tooltip != "" {
			a.begin(of)
			a.value(value, of, place, tooltip)
		}
		return a.end
	}
	return bar
}

// plainBars are drawn without their confidence intervals.
type plainBars struct{ Bars }

func (b plainBars) span() span {
	s := b.Bars.span()
	s.min, s.max = s.low, s.high
	s.floor = s.above
	return s
}

func (b plainBars) bar(series, place int, unit Unit, on scale) (slide.Bar, string) {
	bar, tooltip := b.Bars.bar(series, place, unit, on)
	bar.Low, bar.High = 0, 0
	return bar, tooltip
}

func (p Panel) withoutWhiskers() Panel {
	p.Marks = slices.Clone(p.Marks)
	for i, m := range p.Marks {
		bars, found := m.(Bars)
		if found {
			p.Marks[i] = plainBars{bars}
		}
	}
	return p
}

// rowScale returns the scale of a panel with rows. Bars that start at zero need no ticks, and so no round end.
func (p Panel) rowScale() scale {
	const ticks = 4
	s := p.scale(ticks)
	switch p.rowMark().(type) {
	case Bars, plainBars:
		if !s.log && s.low == 0 {
			_, high := p.span().within(false)
			high = cmp.Or(max(high, p.Y.High), 1)
			if p.Y.To != nil {
				high = *p.Y.To
			}
			return scale{high: high}
		}
	}
	return s
}

// limits returns the lines that cross a row.
func (p Panel) limits(place int, on scale) (rules []slide.Rule) {
	add := func(at float64, label string) {
		rule := slide.Rule{At: on.share(at), Label: label}
		if label != "" && (rule.At < 0 || rule.At > 1) {
			rule.Label += ", off the scale"
		}
		rules = append(rules, rule)
	}
	for _, m := range p.Marks {
		switch m := m.(type) {
		case Target:
			if m.Places == nil || slices.Contains(m.Places, place) {
				add(m.At, m.Label)
			}
		case Rules:
			for _, rule := range m.Y {
				add(rule.At, rule.Label)
			}
		case References:
			for _, reference := range m {
				if reference.Place == place {
					add(reference.At, reference.Label+": "+p.Y.Unit.exact(reference.At))
				}
			}
		}
	}
	slices.SortStableFunc(rules, func(a, b slide.Rule) int { return cmp.Compare(a.At, b.At) })
	return rules
}

// Label formats a value as it is printed beside a bar.
func (u Unit) Label(value float64) string { return u.onSlide(stats.Estimate{Value: value}) }

func (u Unit) onSlide(e stats.Estimate) string {
	if u == Count && !endless(e) {
		e.Value = format.ThreeDigits(e.Value)
	}
	return u.median(e)
}

func textAt(texts []string, i int) string {
	if i >= len(texts) {
		return ""
	}
	return texts[i]
}

func (s scale) shares(values []float64) (shares []float64) {
	for _, value := range values {
		shares = append(shares, s.share(value))
	}
	return shares
}
