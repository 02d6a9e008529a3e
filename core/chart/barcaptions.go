package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/views/slide"
)

// captionsHeight returns the height of the lines of [Bars.Captions] and [Bars.Leads].
func (p Panel) captionsHeight(theme Theme) vg.Length {
	lines := min(len(p.bars().Captions), 1) + min(len(p.bars().Leads), 1)
	return vg.Length(lines) * theme.Value.Font.Size * lineHigh
}

// drawLeads centres each lead below its group, in the size at which the longest fits.
func (b Bars) drawLeads(a area) {
	style := bold(a.theme.Value, a.theme)
	for _, text := range b.Leads {
		style = sized(style, min(1, 0.96*a.slot/max(style.Width(text), 1)))
	}
	top := a.Min.Y - 5 - a.of.under.height() - a.of.captionsHeight(a.theme) + a.theme.Value.Font.Size*lineHigh
	for place, text := range b.Leads {
		if text != "" {
			a.theme.text(a.Canvas, style, a.at(place), top, draw.XCenter, draw.YTop, text)
		}
	}
}

// drawCaptions draws the captions below the series names, all in the size at which the longest fits.
func (b Bars) drawCaptions(a area) {
	width, begin := a.barred()
	style := a.theme.Value
	for _, text := range slices.Concat(b.Captions...) {
		style = sized(style, min(1, 0.92*width/max(style.Width(text), 1)))
	}
	for i, captions := range b.Captions {
		for place, text := range captions {
			if text != "" {
				x := a.at(place) + begin + width*(vg.Length(i)+0.5)
				a.theme.text(a.Canvas, style, x, a.Min.Y-5-a.of.under.height(), draw.XCenter, draw.YTop, text)
			}
		}
	}
}

// slideTop returns the upper end of a panel's scale. It ignores the confidence intervals, which are not drawn.
func (p Panel) slideTop() float64 {
	if p.Y.To != nil {
		return *p.Y.To
	}
	top := p.Y.High
	for _, m := range p.Marks {
		switch m := m.(type) {
		case Target:
			top = max(top, m.At*targetMargin)
		case Curves:
			top = max(top, m.span().high)
		}
	}
	for _, e := range (Figure{Panels: []Panel{p}}).Estimates() {
		if !endless(e) {
			top = max(top, e.Value)
		}
	}
	if top <= 0 {
		return 1
	}
	return top
}

// slideLimit returns the target at an x position, or nil.
func (p Panel) slideLimit(place int, top float64) *slide.Rule {
	for _, m := range p.Marks {
		target, is := m.(Target)
		if is && (target.Places == nil || slices.Contains(target.Places, place)) {
			return &slide.Rule{At: target.At / top, Label: target.Label}
		}
	}
	return nil
}
