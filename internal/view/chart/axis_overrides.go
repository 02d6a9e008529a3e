package chart

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Axes overrides a figure's automatic axis settings.
type Axes struct {
	XLog, YLog *bool  // nil means automatic
	Y          string // FROM..TO, with either end optional; empty means automatic
}

// ErrAxis marks errors for axis settings that do not suit a figure.
var ErrAxis = errors.New("axes")

var errNoValue = usererr.Errorf(ErrAxis, "no value in the range")

// SetAxes applies axis overrides to the figure. Horizontal bars and distributions have only one scale, that of
// their values, so XLog and YLog both set it.
func (f *Figure) SetAxes(a Axes) error {
	f.Panels = slices.Clone(f.Panels)
	if a.XLog != nil {
		if err := f.setX(*a.XLog); err != nil {
			return err
		}
	}
	if a.YLog != nil {
		for i := range f.Panels {
			err := f.Panels[i].setLog(*a.YLog, usererr.LinearY)
			if err != nil {
				return err
			}
		}
	}
	if a.Y != "" {
		return f.setY(a.Y, a.YLog == nil && a.XLog == nil)
	}
	return nil
}

func (p *Panel) setLog(log bool, remedy usererr.Remedy) error {
	values := p.span()
	if log && !(values.high > 0) && !values.empty {
		return usererr.With(remedy, usererr.Errorf(ErrAxis,
			"a logarithmic y axis needs values above 0, and %q has none", cmp.Or(p.YLabel, p.Title)))
	}
	p.Y.Log = log
	return nil
}

func (f *Figure) setX(log bool) error {
	for i, p := range f.Panels {
		if p.hasRows() || p.isDistribution() {
			err := f.Panels[i].setLog(log, usererr.LinearX)
			if err != nil {
				return err
			}
			continue
		}
		if p.X == nil {
			return usererr.With(usererr.NoXScale, usererr.Errorf(ErrAxis, "the x axis shows categories, and only a numeric axis has a scale"))
		}
		axis := *p.X
		axis.Log = log
		if log && !(axis.scale().low > 0) {
			return usererr.With(usererr.LinearX, usererr.Errorf(ErrAxis,
				"a logarithmic x axis cannot show %s", axis.Unit.exact(axis.scale().low)))
		}
		f.Panels[i].X = &axis
	}
	return nil
}

// setY parses a range and applies it to the y axis of every panel that has the same unit and a value in it.
// An automatic scale becomes linear if the range begins at 0.
func (f *Figure) setY(text string, automatic bool) error {
	from, to, ranged := strings.Cut(text, "..")
	if !ranged || from == "" && to == "" {
		return usererr.With(usererr.ChangeYRange, usererr.Errorf(ErrAxis,
			"invalid y range %s: want FROM..TO with at least one end, such as 0..5000 or 1ms..1s", text))
	}
	set := false
	var firstErr error
	for i, p := range f.Panels {
		low, valid := p.Y.Unit.parse(from)
		if automatic && valid && low != nil && *low <= 0 {
			p.Y.Log = false
		}
		fits, err := p.parseRange(from, to, text)
		if fits && err == nil {
			f.Panels[i] = p
			set = true
		}
		if err != nil && !errors.Is(err, errNoValue) {
			return err
		}
		firstErr = cmp.Or(firstErr, err)
	}
	if !set && firstErr != nil {
		return firstErr
	}
	if !set {
		return usererr.With(usererr.ChangeYRange, usererr.Errorf(ErrAxis,
			"y range %s fits no panel: want numbers (0..5000), durations for latencies (1ms..1s), percentages "+
				"(-20%%..20%%) or ratios (0.5x..2x)", text))
	}
	return nil
}

// parseRange applies a range, and reports whether it has the panel's unit.
func (p *Panel) parseRange(from, to, text string) (fits bool, _ error) {
	unit := p.Y.Unit
	percentiles := p.isDistribution() && strings.Contains(text, "%")
	switch {
	case percentiles:
		unit = Share
	case unit == Ratio && p.hasRows() && !strings.ContainsAny(text, "x%"):
		unit = Count
	}
	low, okLow := unit.parse(from)
	high, okHigh := unit.parse(to)
	if !okLow || !okHigh {
		return false, nil
	}
	if percentiles {
		return true, p.cropPercentiles(*cmp.Or(low, new(0.0)), *cmp.Or(high, new(1.0)), text)
	}
	for _, end := range []*float64{low, high} {
		if end != nil {
			*end *= cmp.Or(p.Y.RangeUnit, 1)
		}
	}
	return true, p.setRange(low, high, text)
}

// isDistribution reports whether the panel has curves over percentiles.
func (p Panel) isDistribution() bool {
	if p.X == nil || len(p.X.Names) == 0 || len(p.Marks) == 0 {
		return false
	}
	_, curves := p.Marks[0].(Curves)
	_, percent := Share.parse(p.X.Names[0])
	return curves && percent
}

// cropPercentiles keeps the part of a distribution between two fractions.
func (p *Panel) cropPercentiles(low, high float64, text string) error {
	const rounding = 1e-9
	outside := func(at Point) bool {
		fraction := at.X
		if p.X.Unit != Share { // the axis counts the nines
			fraction = 1 - math.Pow(10, -at.X)
		}
		return fraction < low-rounding || fraction > high+rounding
	}
	curves, _ := p.Marks[0].(Curves)
	curves.Series = slices.Clone(curves.Series)
	for i, points := range curves.Series {
		curves.Series[i] = moreslices.Filter(points, func(p Point) bool { return !outside(p) })
	}
	if curves.span().empty {
		return usererr.With(usererr.ChangeYRange, usererr.Errorf(errNoValue, "y range %s contains no measured percentile", text))
	}
	p.Marks = append([]Mark{curves}, p.Marks[1:]...)
	return nil
}

func (p *Panel) setRange(from, to *float64, text string) error {
	p.Y.From, p.Y.To = from, to
	if from != nil && p.Y.Log && !(*from > 0) {
		return usererr.With(usererr.PositiveYRange, usererr.Errorf(ErrAxis, "invalid y range %s: a logarithmic axis must start above 0", text))
	}
	s, values := p.scale(5), p.span()
	if !(s.low < s.high) {
		return usererr.With(usererr.ChangeYRange, usererr.Errorf(ErrAxis, "y range %s is empty: the smaller end must come first", text))
	}
	if !values.empty && (values.high < s.low || values.low > s.high) {
		return usererr.With(usererr.ChangeYRange, usererr.Errorf(errNoValue,
			"y range %s contains no value of %q, which ranges from %s to %s",
			text, cmp.Or(p.YLabel, p.Title), p.Y.Unit.measured(values.low), p.Y.Unit.measured(values.high)))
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
	inPercent := u == Share || u == Ratio
	return &x, err == nil && percent == inPercent && !math.IsInf(x, 0) && !math.IsNaN(x)
}
