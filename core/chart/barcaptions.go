package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// captionsHeight returns the height of the line of [Bars.Captions], or 0 if the panel has none.
func (p Panel) captionsHeight(theme Theme) vg.Length {
	for _, m := range p.Marks {
		bars, _ := m.(Bars)
		if bars.Captions != nil {
			return theme.Value.Font.Size * lineHigh
		}
	}
	return 0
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
