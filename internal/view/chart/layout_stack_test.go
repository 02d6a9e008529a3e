package chart

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// storesFigure returns a figure with one point for each of n stores.
func storesFigure(n int) Figure {
	f := Figure{Title: "title", Notes: []string{"footnote"}}
	var lines Lines
	for i := range n {
		store := fmt.Sprint("store", i)
		f.Series = append(f.Series, Series{Words: []string{store}, Store: store})
		lines.Estimates = append(lines.Estimates, []stats.Estimate{{Value: 2, Low: 1, High: 3, N: 6}})
	}
	f.Panels = []Panel{{Groups: []string{"place"}, YLabel: "axis", Marks: []Mark{lines}}}
	return f
}

func TestStackShowsEverySeries(t *testing.T) {
	f := storesFigure(18)
	want := map[string]int{"title": 1, "footnote.": 1, "axis": 3}
	for _, s := range f.Series {
		want[s.Name()] = 1
	}
	for _, theme := range []Theme{Slide, Page, ColumnPreset} {
		var svg strings.Builder
		if err := f.Render(&svg, SVG, theme); err != nil {
			t.Fatal(err)
		}
		for text, n := range want {
			if got := strings.Count(svg.String(), ">"+text+"</text>"); got != n {
				t.Errorf("width %g: %q is drawn %d times, want %d", theme.Width, text, got, n)
			}
		}
	}
}

func TestStackHasABoundedBitmap(t *testing.T) {
	if err := storesFigure(240).Render(io.Discard, PNG, Slide); !errors.Is(err, ErrSmall) {
		t.Errorf("got %v, want ErrSmall", err)
	}
}

func TestSlidePresetDropsNoSeries(t *testing.T) {
	f := storesFigure(8)
	var svg strings.Builder
	err := f.Render(&svg, SVG, SlidePreset)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range f.Series {
		if !strings.Contains(svg.String(), ">"+s.Name()+"</text>") {
			t.Errorf("%s is not drawn", s.Name())
		}
	}
}
