package chart

import (
	"bytes"
	"encoding/xml"
	"image/color"
	"math"
	"slices"
	"testing"

	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// vision is a linear RGB transform that simulates a type of colour vision. The matrices are from
// Machado, Oliveira and Fernandes, "A Physiologically-based Model for Simulation of Color Vision
// Deficiency" (IEEE TVCG 15, 2009), at severity 1.
type vision [3][3]float64

var visions = map[string]vision{
	"normal":       {{1, 0, 0}, {0, 1, 0}, {0, 0, 1}},
	"protanopia":   {{0.152286, 1.052583, -0.204868}, {0.114503, 0.786281, 0.099216}, {-0.003882, -0.048116, 1.051998}},
	"deuteranopia": {{0.367322, 0.860646, -0.227968}, {0.280085, 0.672501, 0.047413}, {-0.011820, 0.042940, 0.968881}},
	"tritanopia":   {{1.255528, -0.076749, -0.178779}, {-0.078411, 0.930809, 0.147602}, {0.004733, 0.691367, 0.303900}},
}

// linear converts an sRGB colour (IEC 61966-2-1) to linear RGB.
func linear(c color.Color) [3]float64 {
	r, g, b, _ := c.RGBA()
	var shares [3]float64
	for i, v := range []uint32{r, g, b} {
		x := float64(v) / 0xffff
		shares[i] = math.Pow((x+0.055)/1.055, 2.4)
		if x <= 0.04045 {
			shares[i] = x / 12.92
		}
	}
	return shares
}

// contrast returns the WCAG 2.1 contrast ratio.
func contrast(a, b color.Color) float64 {
	luminance := func(c color.Color) float64 {
		l := linear(c)
		return 0.2126*l[0] + 0.7152*l[1] + 0.0722*l[2]
	}
	one, other := luminance(a), luminance(b)
	return (max(one, other) + 0.05) / (min(one, other) + 0.05)
}

type lab struct{ l, a, b float64 }

// seen returns a colour as perceived with this vision, in CIELAB under D65.
func (v vision) seen(c color.Color) lab {
	in := linear(c)
	var rgb [3]float64
	for i, row := range v {
		rgb[i] = min(max(row[0]*in[0]+row[1]*in[1]+row[2]*in[2], 0), 1)
	}
	f := func(t float64) float64 {
		if t > 216.0/24389 {
			return math.Cbrt(t)
		}
		return (24389.0/27*t + 16) / 116
	}
	x := f((0.4124564*rgb[0] + 0.3575761*rgb[1] + 0.1804375*rgb[2]) / 0.95047)
	y := f(0.2126729*rgb[0] + 0.7151522*rgb[1] + 0.0721750*rgb[2])
	z := f((0.0193339*rgb[0] + 0.1191920*rgb[1] + 0.9503041*rgb[2]) / 1.08883)
	return lab{116*y - 16, 500 * (x - y), 200 * (y - z)}
}

// difference computes CIEDE2000 as given by Sharma, Wu and Dalal ("The CIEDE2000
// Color-Difference Formula", Color Research and Application 30, 2005).
func difference(p, q lab) float64 {
	const radian = math.Pi / 180
	seventh := func(c float64) float64 { return math.Sqrt(math.Pow(c, 7) / (math.Pow(c, 7) + math.Pow(25, 7))) }
	g := 0.5 * (1 - seventh((math.Hypot(p.a, p.b)+math.Hypot(q.a, q.b))/2))
	p.a, q.a = p.a*(1+g), q.a*(1+g)
	c1, c2 := math.Hypot(p.a, p.b), math.Hypot(q.a, q.b)
	angle := func(c lab) float64 { return math.Mod(math.Atan2(c.b, c.a)+2*math.Pi, 2*math.Pi) }
	h1, h2 := angle(p), angle(q)
	dh, hue := h2-h1, h1+h2
	switch {
	case c1*c2 == 0:
		dh = 0
	case math.Abs(h2-h1) <= math.Pi:
		hue /= 2
	default:
		dh -= math.Copysign(2*math.Pi, dh)
		if hue < 2*math.Pi {
			hue += 2 * math.Pi
		} else {
			hue -= 2 * math.Pi
		}
		hue /= 2
	}
	l, c := (p.l+q.l)/2, (c1+c2)/2
	t := 1 - 0.17*math.Cos(hue-30*radian) + 0.24*math.Cos(2*hue) + 0.32*math.Cos(3*hue+6*radian) - 0.20*math.Cos(4*hue-63*radian)
	around := (hue/radian - 275) / 25
	turn := 60 * radian * math.Exp(-around*around)
	dl := (q.l - p.l) / (1 + 0.015*(l-50)*(l-50)/math.Sqrt(20+(l-50)*(l-50)))
	dc := (c2 - c1) / (1 + 0.045*c)
	dH := 2 * math.Sqrt(c1*c2) * math.Sin(dh/2) / (1 + 0.015*c*t)
	return math.Sqrt(dl*dl + dc*dc + dH*dH - math.Sin(turn)*2*seventh(c)*dc*dH)
}

// TestColourDifference compares with values that Sharma, Wu and Dalal publish in table 1.
func TestColourDifference(t *testing.T) {
	for _, c := range []struct {
		p, q lab
		want float64
	}{
		{lab{50, 2.6772, -79.7751}, lab{50, 0, -82.7485}, 2.0425},
		{lab{50, 2.5, 0}, lab{73, 25, -18}, 27.1492},
		{lab{50, 2.5, 0}, lab{61, -5, 29}, 22.8977},
		{lab{50, 2.5, 0}, lab{56, -27, -3}, 31.9030},
		{lab{60.2574, -34.0099, 36.2677}, lab{60.4626, -34.1751, 39.4387}, 1.2644},
		{lab{2.0776, 0.0795, -1.1350}, lab{0.9033, -0.0636, -0.5514}, 0.9082},
	} {
		if got := difference(c.p, c.q); math.Abs(got-c.want) > 1e-4 {
			t.Errorf("%v, %v: %.4f, want %.4f", c.p, c.q, got, c.want)
		}
	}
}

// apartFor returns the smallest difference between two colours across all types of vision,
// and the name of the type that sees the smallest difference.
func apartFor(a, b color.Color) (minimum float64, of string) {
	minimum = math.Inf(1)
	for name, v := range visions {
		if d := difference(v.seen(a), v.seen(b)); d < minimum {
			minimum, of = d, name
		}
	}
	return minimum, of
}

// backgrounds says of each background whether it is dark.
var backgrounds = map[string]bool{"light": false, "dark": true}

// Minimum contrasts and colour differences for every type of vision. A difference of 2.3 is just
// noticeable between adjacent surfaces. Separate thin lines need several times that.
const (
	minContrast = 3 // for series colours, as WCAG requires for graphics
	minOfText   = 4.5
	minStores   = 12 // between stores with dedicated hues, when each store has one series
	minHues     = 10 // between all hues
)

func TestColoursContrastWithBackground(t *testing.T) {
	theme := Slide
	for name, dark := range backgrounds {
		for _, text := range []color.Color{theme.Title.Color, theme.Subtitle.Color, theme.Label.Color, theme.Value.Color, theme.Caption.Color, theme.Warning.Color} {
			if got := contrast(text.(slide.Ink).On(dark), theme.Background.On(dark)); got < minOfText {
				t.Errorf("%s: text %v has a contrast of %.2f", name, text, got)
			}
		}
		if got := contrast(theme.Axis.On(dark), theme.Background.On(dark)); got < minContrast {
			t.Errorf("%s: axes have a contrast of %.2f", name, got)
		}
		for _, l := range looksOf(everyHue) {
			if got := contrast(l.color.On(dark), theme.Background.On(dark)); got < minContrast {
				t.Errorf("%s: %s has a contrast of %.2f", name, l.name, got)
			}
		}
	}
}

// everyHue begins with the four stores that must differ by minStores.
var everyHue = seriesOf([]string{"etcd", "zookeeper", "raftembed", "memory", "consul", "nats", "kine", "redis", "postgres", "a"})

func looksOf(series []Series, stores ...string) []look {
	return Figure{Series: series, Stores: stores}.looks()
}

func huesOf(series []Series, stores ...string) (hues []slide.Ink) {
	for _, l := range looksOf(series, stores...) {
		hues = append(hues, l.color)
	}
	return hues
}

func TestColoursAreColourBlindSafe(t *testing.T) {
	for name, dark := range backgrounds {
		all := looksOf(everyHue)
		closest := math.Inf(1)
		for i, a := range all {
			want := float64(minHues)
			if i < 4 {
				want = minStores
			}
			for _, b := range all[:i] {
				d, of := apartFor(a.color.On(dark), b.color.On(dark))
				closest = min(closest, d)
				if d < want {
					t.Errorf("%s: %s and %s differ by %.1f for %s", name, a.name, b.name, d, of)
				}
			}
		}
		t.Logf("%s: the closest hues differ by %.1f", name, closest)
	}
}

func TestAStoreHasOneHueInADocument(t *testing.T) {
	stores := []string{"etcd/new", "etcd/old", "zookeeper", "zookeeper/tuned", "a", "consul/b", "nats"}
	series := seriesOf(stores)
	together := huesOf(series)
	for i, hue := range together {
		alone := Figure{Series: series[i : i+1], Stores: stores}.looks()[0].color
		if alone != hue || slices.Contains(together[:i], hue) {
			t.Errorf("%s has %v alone, and the stores have %v", stores[i], alone, together)
		}
	}
}

func TestAStoreHasOneHueInEveryChart(t *testing.T) {
	stores := []string{"consul", "etcd", "kine", "memory", "nats", "postgres", "raftembed", "redis", "zookeeper"}
	var all []Series
	for _, store := range stores {
		all = append(all, Series{Store: store})
	}
	together := huesOf(append([]Series{{Store: "unheard-of"}}, all...))[1:]
	for i, hue := range together {
		if slices.Contains(together[:i], hue) {
			t.Errorf("%s has the hue of another store", stores[i])
		}
		if alone := huesOf(all[i : i+1])[0]; alone != hue {
			t.Errorf("%s has another hue alone than among others", stores[i])
		}
	}
}

func TestUnknownStoresGetUnusedHues(t *testing.T) {
	hues := huesOf([]Series{{Store: "a"}, {Store: "redis"}, {Store: "b"}, {Store: "a"}})
	if hues[0] != hues[3] || hues[0] == hues[1] || hues[0] == hues[2] || hues[1] == hues[2] {
		t.Error("three stores have not three hues")
	}
	if turned := huesOf([]Series{{Store: "b"}, {Store: "a"}, {Store: "redis"}}); turned[1] != hues[0] {
		t.Error("a hue follows from the order")
	}
}

// drawnDashes returns the dashes of each series' strokes, in its panels and in the key.
func drawnDashes(t *testing.T, f Figure) map[int][]string {
	t.Helper()
	var light, dark bytes.Buffer
	if err := f.RenderLive(&light, &dark, Slide); err != nil {
		t.Fatal(err)
	}
	var svg struct {
		Groups []struct {
			Series int `xml:"data-series,attr"`
			Paths  []struct {
				Stroke string `xml:"stroke,attr"`
				Dashes string `xml:"stroke-dasharray,attr"`
			} `xml:"g>path"`
		} `xml:"g"`
	}
	if err := xml.Unmarshal(light.Bytes(), &svg); err != nil {
		t.Fatal(err)
	}
	dashes := map[int][]string{}
	for _, g := range svg.Groups {
		for _, path := range g.Paths {
			if path.Stroke != "" {
				dashes[g.Series] = append(dashes[g.Series], path.Dashes)
			}
		}
	}
	return dashes
}

func TestLawLinesDifferWithoutColourAndTheKeyShowsHow(t *testing.T) {
	for n := 2; n <= 20; n++ {
		var values Estimates
		var points [][]Point
		for i := range n {
			e := WithRange(stats.Estimate{Value: float64(1 + i), N: 1})
			values = append(values, []stats.Estimate{e, e})
			points = append(points, []Point{{X: 1, Y: e.Value}, {X: 2, Y: e.Value}})
		}
		for _, mark := range []Mark{Lines{Estimates: values}, Trends{Estimates: values}, Curves{Series: points}, Points{Series: points, Joined: true}} {
			f := storesFigure(n)
			f.Panels = []Panel{{Row: "row", Column: "column", X: &Axis{Places: []float64{1, 2}}, Marks: []Mark{mark}}}
			ofRun := f
			ofRun.Series = slices.Clone(f.Series)
			ofRun.Series[0].Hue = 1
			trellis := f
			trellis.Trellises = []Trellis{{Rows: []string{"row"}, Columns: []string{"column"}}}
			for name, f := range map[string]Figure{"stores": f, "a run": ofRun, "a trellis": trellis} {
				distinct := map[string]bool{}
				for series, dashes := range drawnDashes(t, f) {
					if len(dashes) != 2 || dashes[0] != dashes[1] {
						t.Fatalf("%s, %d of %T: the line and the key of series %d have the dashes %q", name, n, mark, series, dashes)
					}
					distinct[dashes[0]] = true
				}
				if len(distinct) != n {
					t.Errorf("%s: %d of %T have %d kinds of dashes", name, n, mark, len(distinct))
				}
			}
		}
	}
}

func TestTheLinesOfAPanelHaveTheirOwnMarkers(t *testing.T) {
	f := hardCases()["six-lines"]
	distinct := map[draw.GlyphDrawer]bool{}
	for _, l := range f.looks() {
		distinct[l.marker] = true
	}
	if len(distinct) != maxInPanel {
		t.Errorf("%d lines have %d markers", len(f.Series), len(distinct))
	}
}

func TestStoresAreNotNearlyBlack(t *testing.T) {
	const minLightness = 30
	for _, look := range looksOf(everyHue) {
		if got := visions["normal"].seen(look.color).l; got < minLightness {
			t.Errorf("%s has a lightness of %.0f", look.name, got)
		}
	}
}
