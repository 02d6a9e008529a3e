package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// bars returns the panel's bars, or the zero value.
func (p Panel) bars() Bars {
	for _, m := range p.Marks {
		bars, found := m.(Bars)
		if found {
			return bars
		}
	}
	return Bars{}
}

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
