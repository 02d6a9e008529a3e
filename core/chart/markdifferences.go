package chart

import (
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/views/slide"
)

// Differences draws each series' difference and its confidence interval around a line that
// marks no difference. A marker is filled if its entry in the Shown field is set, and
// hollow otherwise.
type Differences struct {
	Estimates
	Zero  float64 // the value that means no difference
	Shown Flags
	Worse Flags // labelled as worse
	// Margin is the equivalence margin. It is drawn as two dashed lines at this distance
	// from Zero, unless it is 0.
	Margin float64
}

func (d Differences) span() span {
	s := d.Estimates.span()
	if s.empty {
		return s
	}
	return s.with(d.Zero, d.Zero-d.Margin, d.Zero).with(d.Zero, d.Zero+d.Margin, d.Zero)
}

func (Differences) layer() layer { return over }

func (d Differences) only(series []int) Mark {
	return Differences{d.Estimates.only(series), d.Zero, chosen(d.Shown, series), chosen(d.Worse, series), d.Margin}
}

func (Differences) draw(area) {} // see [rowMark]

func (d Differences) asBars() Bars { return Bars{Estimates: d.Estimates} }

func (d Differences) bar(series, place int, unit Unit, on scale) (slide.Bar, string) {
	bar, tooltip := d.asBars().bar(series, place, unit, on)
	bar.Shape = slide.Dot
	bar.Pale = !d.Shown.at(series, place)
	bar.Text = unit.brief(d.Estimates[series][place].Value) + phrase.If(d.Worse.at(series, place), ", worse")
	return bar, tooltip
}
