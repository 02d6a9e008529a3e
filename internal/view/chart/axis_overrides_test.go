package chart

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestSetAxes(t *testing.T) {
	yes, no := true, false
	cases := map[string]struct {
		figure    string
		axes      Axes
		low, high float64 // the first panel's y range
		want      string  // the expected error
	}{
		"a range":            {"six-bars", Axes{Y: "0..5000"}, 0, 5000, ""},
		"an upper end":       {"six-bars", Axes{Y: "..20000"}, 0, 20000, ""},
		"a lower end":        {"six-bars", Axes{Y: "500.."}, 500, 6000, ""},
		"of latencies":       {"six-lines", Axes{Y: "1ms..1s"}, 1e6, 1e9, ""},
		"logarithmic":        {"six-bars", Axes{YLog: &yes}, 500, 10000, ""},
		"linear":             {"six-lines", Axes{YLog: &no, XLog: &no}, 0, 250e6, ""},
		"no range":           {"six-bars", Axes{Y: "5"}, 0, 0, "invalid y range 5: want FROM..TO"},
		"nothing":            {"six-bars", Axes{Y: ".."}, 0, 0, "want FROM..TO"},
		"an empty range":     {"six-bars", Axes{Y: "9..9"}, 0, 0, "y range 9..9 is empty"},
		"of no value":        {"six-bars", Axes{Y: "1e9.."}, 0, 0, "is empty"},
		"beyond all":         {"six-bars", Axes{Y: "1e9..2e9"}, 0, 0, "contains no value"},
		"a percentage":       {"six-bars", Axes{Y: "-20%..20%"}, 0, 0, "fits no panel"},
		"another unit":       {"six-bars", Axes{Y: "1s..2s"}, 0, 0, "fits no panel"},
		"no number":          {"six-bars", Axes{Y: "NaN..Inf"}, 0, 0, "fits no panel"},
		"logarithm of 0":     {"six-lines", Axes{Y: "0s..1s", YLog: &yes}, 0, 0, "must start above 0"},
		"from 0":             {"six-lines", Axes{Y: "0s..1s"}, 0, 1e9, ""},
		"of nothing above 0": {"all-errors", Axes{YLog: &yes}, 0, 0, "needs values above 0"},
		"along the bars":     {"six-bars", Axes{XLog: &yes}, 500, 10000, ""},
	}
	for name, c := range cases {
		f := hardCases()[c.figure]
		err := f.SetAxes(c.axes)
		if c.want != "" {
			if !errors.Is(err, ErrAxis) || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: %v, want %q", name, err, c.want)
			}
			continue
		}
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if s := f.Panels[0].scale(5); s.low != c.low || s.high != c.high {
			t.Errorf("%s: from %v to %v", name, s.low, s.high)
		}
		if c.axes.XLog != nil && f.Panels[0].X != nil && f.Panels[0].X.Log != *c.axes.XLog {
			t.Errorf("%s: the x axis is as it was", name)
		}
	}
	named := hardCases()["six-lines"]
	named.Panels[0].X = nil
	err := named.SetAxes(Axes{XLog: &yes})
	if !errors.Is(err, ErrAxis) {
		t.Errorf("lines over categories: %v", err)
	}
	relative := markCases()["levels"]
	relative.Panels[0].Y.Unit = Share
	if err := relative.SetAxes(Axes{Y: "-50%..200000%"}); err != nil || *relative.Panels[0].Y.From != -0.5 {
		t.Errorf("percentages: %v", err)
	}
	zero := hardCases()["one-point"]
	zero.Panels[0].X = &Axis{Places: []float64{0}}
	if err := zero.SetAxes(Axes{XLog: &yes}); !errors.Is(err, ErrAxis) || !strings.Contains(err.Error(), "cannot show") {
		t.Errorf("a logarithmic x axis with 0: %v", err)
	}
}

func TestWideIntervalDoesNotStretchAxis(t *testing.T) {
	for name, want := range map[string]struct {
		high float64
		cut  bool
	}{"six-bars": {6000, false}, "wide-intervals": {5000, true}, "one-whisker": {5000, true}} {
		p := hardCases()[name].Panels[0]
		if s := p.scale(6); s.high != want.high || p.beyond(s) != want.cut {
			t.Errorf("%s: up to %v, cut %v", name, s.high, p.beyond(s))
		}
	}
}

func TestRejectsTooSmallChart(t *testing.T) {
	err := hardCases()["eighteen-threads"].Render(nil, PNG, Page.Sized(240, 240))
	if !errors.Is(err, ErrSmall) || !strings.Contains(err.Error(), "240 by 240 points is too small for 6 panels and 18 series") {
		t.Error(err)
	}
}

func TestLabelsOmitCommonWords(t *testing.T) {
	words := func(all ...string) (series []Series) {
		for _, one := range all {
			series = append(series, Series{Words: strings.Split(one, "|")})
		}
		return series
	}
	for name, c := range map[string]struct {
		series        []Series
		common, names string
	}{
		"one":     {words("etcd|1 node|10 threads"), "", "etcd, 1 node, 10 threads"},
		"some":    {words("etcd|1 node|10 threads", "ZooKeeper|1 node|10 threads"), "1 node, 10 threads", "etcd; ZooKeeper"},
		"options": {words("etcd|1 node|sync on", "etcd|1 node|"), "etcd, 1 node", "sync on; "},
		"none":    {words("a|b", "b|a"), "", "a, b; b, a"},
	} {
		common, names := apart(c.series)
		if strings.Join(common, ", ") != c.common || strings.Join(names, "; ") != c.names {
			t.Errorf("%s: %q and %q", name, common, names)
		}
	}
}

// TestALowLogarithmicAxisHasATickNearItsValues covers panels that fit only a few ticks.
func TestALowLogarithmicAxisHasATickNearItsValues(t *testing.T) {
	for want, ends := range map[string][2]float64{
		"[2 10 50]": {2.5, 40}, "[5 10 20]": {6, 19}, "[1 10 100]": {1, 90}, "[10 100]": {3, 400},
	} {
		if got := fmt.Sprint(newScale(ends[0], ends[1], true, 2).ticks); got != want {
			t.Errorf("from %g to %g there are ticks at %s, want %s", ends[0], ends[1], got, want)
		}
	}
}

func TestARangeAppliesWhereItFits(t *testing.T) {
	const mib = 1 << 20
	bars := func(value float64) Panel {
		return Panel{Groups: []string{""}, Y: Scale{Unit: Bytes, RangeUnit: mib}, Marks: []Mark{Bars{Estimates: Estimates{{{Value: value, N: 1}}}}}}
	}
	tail := Panel{
		X:     &Axis{Places: []float64{1, 2}, Names: []string{"90 %", "99 %"}},
		Y:     Scale{Unit: Time},
		Marks: []Mark{Curves{Series: [][]Point{{{X: 0.3, Y: 1}, {X: 1, Y: 2}, {X: 2, Y: 3}}}}},
	}
	f := Figure{Panels: []Panel{bars(100 * mib), bars(900 * mib), tail}}
	err := errors.Join(f.SetAxes(Axes{Y: "0..500"}), f.SetAxes(Axes{Y: "90%..", XLog: new(true)}))
	if err != nil {
		t.Fatal(err)
	}
	if *f.Panels[0].Y.To != 500*mib || f.Panels[1].Y.To != nil {
		t.Errorf("the scales are %+v and %+v", f.Panels[0].Y, f.Panels[1].Y)
	}
	if p := f.Panels[2]; p.span().low != 2 || !p.Y.Log {
		t.Errorf("the distribution has %+v on %+v", p.Marks, p.Y)
	}
}
