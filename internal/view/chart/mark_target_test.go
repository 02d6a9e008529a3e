package chart

import (
	"bytes"
	"strings"
	"testing"
)

func TestTargetIsInsideTheAxis(t *testing.T) {
	for _, log := range []bool{false, true} {
		for _, at := range []float64{0.001, 40, 50, 100, 1e6} {
			bars := Bars{Estimates: Estimates{{{Value: 50, Low: 45, High: 55, N: 6}}}}
			p := Panel{Groups: []string{"set"}, Y: Scale{Log: log}, Marks: []Mark{bars, Target{At: at, Label: "target"}}}
			if s := p.scale(5); at <= s.low || at >= s.high {
				t.Errorf("log %v: the axis from %v to %v does not contain the target %v", log, s.low, s.high, at)
			}
		}
	}
}

func TestTargetIsLabelledAndIsNoValue(t *testing.T) {
	target := Target{At: 20, Label: "target of the test", Places: []int{1}}
	f := Figure{Series: []Series{{Words: []string{"etcd"}}}, Panels: []Panel{{Groups: []string{"get", "set"}, Marks: []Mark{target}}}}
	if !f.Empty() {
		t.Error("a figure with only a target is drawable")
	}
	f.Panels[0].Marks = []Mark{Bars{Estimates: Estimates{{{Value: 5, N: 1}, {Value: 30, N: 1}}}}, target}
	theme := Slide
	var svg bytes.Buffer
	if err := f.Render(&svg, SVG, theme); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(svg.String(), target.Label) {
		t.Error("the label is missing")
	}
}
