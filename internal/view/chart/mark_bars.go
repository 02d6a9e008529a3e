package chart

import (
	"math"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// Bars draws a row of horizontal bars for each place, and labels them with their values. A bar must start at
// zero, so if [Panel.Y] is logarithmic or does not start at zero, points are drawn instead. An [Endless]
// estimate is an arrow across the panel, and a missing one is labelled as not measured.
type Bars struct {
	Estimates
	// Alerts follow the values, in red.
	Alerts Alerts
	// Ranges makes the whiskers show the range of the repeats instead of the confidence intervals.
	Ranges bool
	// Unjudged selects bars that are hollow, because their values decide nothing.
	Unjudged Flags
	// Texts replaces the values and remarks, by series and then by place. An empty one omits the bar. It may be nil.
	Texts [][]string
	// Remarks follow the values, by series and then by place. It may be nil.
	Remarks [][]string
	// Captions form a column after the bars, by series and then by place. It may be nil.
	Captions [][]string
	// Leads has a text for each row, which replaces the whiskers of its confidence intervals, but not those of Ranges. It may be nil.
	Leads []string
	// LeadsTitle names the column of Leads. If Leads is nil, it is the lead of the whole panel, and stands opposite its title.
	LeadsTitle string
}

// Whiskers is like [Lines.Whiskers].
func (b Bars) Whiskers() Estimates { return Lines{Estimates: b.Estimates, Ranges: b.Ranges}.Whiskers() }

func (b Bars) alerts() Alerts { return b.Alerts }

func (b Bars) asBars() Bars { return b }

func (b Bars) bar(series, place int, unit Unit, on scale) (slide.Bar, string) {
	e := b.Estimates[series][place]
	bar := slide.Bar{Shape: slide.Solid, Length: on.share(e.Value), Text: unit.onSlide(e), Pale: b.Unjudged.at(series, place)}
	if math.IsNaN(e.Value) {
		return slide.Bar{Text: "unknown"}, ""
	}
	bar.Open = e.AtLeast || e.Value > on.high
	if on.log || on.low != 0 {
		bar.Shape = slide.Dot
	}
	tooltip := unit.estimated(e)
	if b.Ranges {
		tooltip = unit.ranged(e)
		e = WithRange(e)
	}
	if e.Known() && !bar.Open {
		bar.Low, bar.High = on.share(e.Low), on.share(e.High)
	}
	return bar, format.JoinNames(tooltip, b.Alerts.at(series, place))
}

func (Bars) layer() layer { return standing }

func (Bars) draw(area) {} // see [rowMark]

func (b Bars) only(series []int) Mark {
	b.Estimates = b.Estimates.only(series)
	b.Alerts = chosen(b.Alerts, series)
	b.Unjudged = chosen(b.Unjudged, series)
	b.Texts = chosen(b.Texts, series)
	b.Remarks = chosen(b.Remarks, series)
	b.Captions = chosen(b.Captions, series)
	return b
}

func (b Bars) span() span { return b.Whiskers().span() }

// median formats the value of an estimate.
func (u Unit) median(e stats.Estimate) string {
	if e.AtLeast {
		return "at least " + u.measured(e.Value)
	}
	return u.measured(e.Value)
}
