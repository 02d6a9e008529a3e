package chart

import (
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"
)

func TestManySeriesGetGridLegend(t *testing.T) {
	nodes, threads := []string{"1 node", "3 nodes"}, []string{"1 thread", "10 threads"}
	for name, c := range map[string]struct {
		series      []Series
		width       vg.Length
		rows, heads string // empty if no grid is expected
	}{
		"in one line":    {seriesOf(three, nodes, threads), 900, "etcd, raftembed, ZooKeeper", "1 node, 1 thread|1 node, 10 threads|3 nodes, 1 thread|3 nodes, 10 threads"},
		"in two":         {seriesOf(three, nodes, threads), 420, "etcd, raftembed, ZooKeeper", "1 node||3 nodes|/1 thread|10 threads|1 thread|10 threads"},
		"one is lacking": {seriesOf(three, nodes, threads)[1:], 900, "etcd, raftembed, ZooKeeper", "1 node, 10 threads|3 nodes, 1 thread|3 nodes, 10 threads|1 node, 1 thread"},
		"too narrow":     {seriesOf(three, nodes, threads), 150, "", ""},
		"one word":       {seriesOf(three), 900, "", ""},
	} {
		table, ok := Figure{Series: c.series}.crossed(Slide, c.width)
		var heads []string
		for _, line := range table.heads {
			heads = append(heads, strings.Join(line, "|"))
		}
		if !ok {
			table.rows, heads = nil, nil
		}
		if rows := strings.Join(table.rows, ", "); rows != c.rows || strings.Join(heads, "/") != c.heads {
			t.Errorf("%s: %s and %q", name, rows, heads)
		}
	}
}

func TestPageThemeGrowsToFitPanels(t *testing.T) {
	f := hardCases()["eighteen-threads"]
	if got := f.grown(Slide).Height; got != Slide.Height {
		t.Errorf("a slide is %v high", got)
	}
	if got := f.grown(Page.Sized(640, 400)).Height; got != 400 {
		t.Errorf("one of a size is %v high", got)
	}
	if got := hardCases()["six-bars"].grown(Page).Height; got > 1.2*Page.Height {
		t.Errorf("with one panel it is %v high", got)
	}
	theme := f.grown(Page)
	for _, inside := range f.draw(canvasOf(&boxes{}, theme), theme) {
		if inside.Size().Y < 60 {
			t.Errorf("a panel is %v high, in %v", inside.Size().Y, theme.Height)
		}
	}
}

// TestSlideGrowsIfPanelsAreTooShort also checks that an explicit size is kept.
func TestSlideGrowsIfPanelsAreTooShort(t *testing.T) {
	f := hardCases()["six-bars"]
	f.Panels, f.Columns = slices.Repeat(f.Panels[:1], 6), 1
	theme := f.grown(Slide)
	for _, inside := range f.draw(canvasOf(&boxes{}, theme), theme) {
		if inside.Size().Y < leastHeight {
			t.Errorf("a panel is %v high, in %v", inside.Size().Y, theme.Height)
		}
	}
	if got := f.grown(Slide.Sized(960, 540)).Height; got != 540 {
		t.Errorf("one of a size is %v high", got)
	}
}

// TestSmallMultiplesAreLabelled covers series with an empty word, and checks that category
// labels are not broken.
func TestSmallMultiplesAreLabelled(t *testing.T) {
	f := Figure{Series: seriesOf(three, []string{"", "nightly", "weekly", "yearly"})}
	f.Panels = []Panel{{YLabel: "ops/s", Groups: []string{"create", "set", "delete", "list-directory"}, Marks: []Mark{Bars{Estimates: make(Estimates, len(f.Series))}}}}
	f = f.multiplied(Slide, 900)
	var labels []string
	for _, p := range f.Panels {
		labels = append(labels, p.YLabel)
	}
	if got, want := strings.Join(labels, "; "), "others: ops/s; nightly: ops/s; weekly: ops/s; yearly: ops/s"; got != want {
		t.Errorf("panels are called %q, want %q", got, want)
	}
	size := vg.Point{X: 900, Y: 300}
	columns := f.columns(size, Slide)
	if width := size.X/vg.Length(columns) - Slide.Gap - Slide.Label.Font.Size*4; narrow(f.Panels, Slide, width) {
		t.Errorf("in %d columns names are broken", columns)
	}
}
