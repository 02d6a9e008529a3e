package chart

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
)

// Axes overrides a figure's automatic axis settings.
type Axes struct {
	XLog, YLog *bool  // nil means automatic
	Y          string // FROM..TO, with either end optional; empty means automatic
}

// ErrAxis marks errors for axis settings that do not suit a figure.
var ErrAxis = errors.New("axes")

// SetAxes applies axis overrides to the figure.
func (f *Figure) SetAxes(a Axes) error {
	f.Panels = slices.Clone(f.Panels)
	if a.XLog != nil {
		if err := f.setX(*a.XLog); err != nil {
			return err
		}
	}
	if a.YLog != nil {
		for i := range f.Panels {
			p := &f.Panels[i]
			if *a.YLog && !(p.span().high > 0) && !p.span().empty {
				return hint.With(hint.LinearY, errkind.Errorf(ErrAxis, "a logarithmic y axis needs values above 0, and %q has none", p.YLabel))
			}
			p.Y.Log = *a.YLog
		}
	}
	if a.Y != "" {
		return f.setY(a.Y)
	}
	return nil
}

func (f *Figure) setX(log bool) error {
	for i, p := range f.Panels {
		if p.X == nil {
			return hint.With(hint.NoXScale, errkind.Errorf(ErrAxis, "the x axis shows categories, and only a numeric axis has a scale"))
		}
		axis := *p.X
		axis.Log = log
		if log && !(axis.scale().low > 0) {
			return hint.With(hint.LinearX, errkind.Errorf(ErrAxis, "a logarithmic x axis cannot show %s", axis.Unit.exact(axis.scale().low)))
		}
		f.Panels[i].X = &axis
	}
	return nil
}

// setY parses a range and applies it to the y axis of every panel that has the same unit.
func (f *Figure) setY(text string) error {
	from, to, ranged := strings.Cut(text, "..")
	if !ranged || from == "" && to == "" {
		return hint.With(hint.ChangeYRange, errkind.Errorf(ErrAxis, "invalid y range %s: want FROM..TO with at least one end, such as 0..5000 or 1ms..1s", text))
	}
	set := false
	for i := range f.Panels {
		p := &f.Panels[i]
		low, okLow := p.Y.Unit.parse(from)
		high, okHigh := p.Y.Unit.parse(to)
		if !okLow || !okHigh {
			continue
		}
		set = true
		if err := p.setRange(low, high, text); err != nil {
			return err
		}
	}
	if !set {
		return hint.With(hint.ChangeYRange, errkind.Errorf(ErrAxis, "y range %s fits no panel: want numbers (0..5000), durations for latencies (1ms..1s), percentages (-20%%..20%%) or ratios (0.5x..2x)", text))
	}
	return nil
}

func (p *Panel) setRange(from, to *float64, text string) error {
	p.Y.From, p.Y.To = from, to
	if from != nil && p.Y.Log && !(*from > 0) {
		return hint.With(hint.PositiveYRange, errkind.Errorf(ErrAxis, "invalid y range %s: a logarithmic axis must start above 0", text))
	}
	s, values := p.scale(5), p.span()
	if !(s.low < s.high) {
		return hint.With(hint.ChangeYRange, errkind.Errorf(ErrAxis, "y range %s is empty: the smaller end must come first", text))
	}
	if !values.empty && (values.high < s.low || values.low > s.high) {
		return hint.With(hint.ChangeYRange, errkind.Errorf(ErrAxis, "y range %s contains no value of %q, which ranges from %s to %s", text, p.YLabel, p.Y.Unit.measured(values.low), p.Y.Unit.measured(values.high)))
	}
	return nil
}

// parse parses a user-supplied value in the axis's unit. Empty text yields nil.
func (u Unit) parse(text string) (*float64, bool) {
	if text == "" {
		return nil, true
	}
	if u == Time {
		d, err := time.ParseDuration(text)
		x := float64(d)
		return &x, err == nil
	}
	if factor, ok := strings.CutSuffix(text, "x"); ok && u == Ratio {
		return Count.parse(factor)
	}
	number, percent := strings.CutSuffix(text, "%")
	x, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	if percent {
		x /= 100
	}
	if u == Ratio {
		x++
	}
	inPercent := u == Share || u == Percent || u == Ratio
	return &x, err == nil && percent == inPercent && !math.IsInf(x, 0) && !math.IsNaN(x)
}
