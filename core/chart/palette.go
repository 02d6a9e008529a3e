package chart

import (
	"hash/fnv"
	"image/color"
	"maps"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/values/storename"
)

// palette holds the series colours for one background: a hue for each store, in three
// shades. Each colour has a contrast ratio of at least 3 with the background. A test
// checks that the colours are distinguishable, including with common colour-vision
// deficiencies.
type palette struct {
	stores map[string]shades // stores with a dedicated hue
	others []shades          // for the stores in [named], unknown stores, and Series.Hue
	heat   []color.RGBA      // from low to high counts
	ratios []color.RGBA      // from below 1 to above 1, neutral in the middle
	shade  color.RGBA        // the background of Spans
	band   color.RGBA        // the background while a fault is active
	after  color.RGBA        // the background during recovery
}

// shades are the shades of one hue, the highest contrast first.
type shades [3]color.RGBA

// The hues are based on Okabe and Ito ("Color Universal Design", 2008), without yellow. A
// search adjusted each hue until, for every type of colour vision, it was distinct from
// the background, from its own shades and from the other hues. The hues therefore differ
// in lightness too. The stores that are compared most often (etcd, nats, raftembed and
// zookeeper) are the furthest apart.
var (
	onLight = palette{
		stores: map[string]shades{
			"etcd":      {rgb(0x16274b), rgb(0x2d36cc), rgb(0x837fcb)},
			"zookeeper": {rgb(0x391504), rgb(0x9b1602), rgb(0xd8491c)},
			"raftembed": {rgb(0x1d432e), rgb(0x108060), rgb(0x02a966)},
			"memory":    {rgb(0x1e2021), rgb(0x525559), rgb(0x898e90)},
		},
		others: []shades{
			{rgb(0x350f39), rgb(0x940c7b), rgb(0xd558fd)},
			{rgb(0x4e3e09), rgb(0xb98d00), rgb(0x836d2c)},
			{rgb(0x704852), rgb(0xfe517c), rgb(0xae1a2d)},
		},
		heat:   []color.RGBA{rgb(0xd6e6f5), rgb(0x6fa8dc), rgb(0x1f5fa8), rgb(0x061a33)},
		ratios: []color.RGBA{rgb(0xb35806), rgb(0xfdb863), rgb(0xf2f2f2), rgb(0xb2abd2), rgb(0x542788)},
		shade:  rgb(0xf0f0f0),
		band:   rgb(0xfbdcd3),
		after:  rgb(0xfdeeea),
	}
	onDark = palette{
		stores: map[string]shades{
			"etcd":      {rgb(0xa3c4e4), rgb(0x6378c7), rgb(0x646883)},
			"zookeeper": {rgb(0xf6cec2), rgb(0xffa725), rgb(0xd54d17)},
			"raftembed": {rgb(0xd7ffee), rgb(0x4dd5aa), rgb(0x279740)},
			"memory":    {rgb(0xd4d5d8), rgb(0x939294), rgb(0x6c6d6f)},
		},
		others: []shades{
			{rgb(0xffe5ff), rgb(0xf899f0), rgb(0xcf55fc)},
			{rgb(0xcfbe9b), rgb(0x937937), rgb(0xc89600)},
			{rgb(0xe98ba8), rgb(0xf43273), rgb(0xa34e4b)},
		},
		heat:   []color.RGBA{rgb(0x24384f), rgb(0x2f6fb0), rgb(0x7fb8ea), rgb(0xeaf5ff)},
		ratios: []color.RGBA{rgb(0xfdb863), rgb(0x9a5a1c), rgb(0x30343a), rgb(0x65559c), rgb(0xc9c0f0)},
		shade:  rgb(0x20262e),
		band:   rgb(0x52261f),
		after:  rgb(0x362220),
	}
)

func rgb(hex uint32) color.RGBA {
	return color.RGBA{uint8(hex >> 16), uint8(hex >> 8), uint8(hex), 0xff}
}

// named maps further stores to a fixed index in palette.others.
var named = map[string]int{"consul": 0, "nats": 1, "redis": 2, "kine": 2}

// yieldsTo maps a store to the store whose hue it shares. If a chart has both stores, the
// map's key is treated as an unknown store.
var yieldsTo = map[string]string{"kine": "redis"}

// hues returns each series' hue. A known store has the same hue in every chart. An unknown
// store gets an unused hue as long as one is left. The result does not depend on the order
// of the series.
func (p palette) hues(series []Series) []shades {
	found := map[string]shades{}
	var unknown []string
	for _, s := range series {
		owner, shares := yieldsTo[s.Store]
		yields := shares && slices.ContainsFunc(series, func(o Series) bool { return o.Store == owner })
		if hue, known := p.of(s.Store); known && !yields {
			found[s.Store] = hue
		} else {
			unknown = append(unknown, s.Store)
		}
	}
	slices.Sort(unknown)
	taken := slices.Collect(maps.Values(found))
	for _, store := range slices.Compact(unknown) {
		if found[store] = p.free(store, taken); !slices.Contains(taken, found[store]) {
			taken = append(taken, found[store])
		}
	}
	hues := make([]shades, len(series))
	for i, s := range series {
		switch {
		case s.Hue == Grey:
			hues[i] = p.stores["memory"]
		case s.Hue > 0:
			hues[i] = p.others[(s.Hue-1)%len(p.others)]
		default:
			hues[i] = found[s.Store]
		}
	}
	return hues
}

// of returns a known store's fixed hue.
func (p palette) of(store string) (hue shades, known bool) {
	if i, known := named[store]; known {
		return p.others[i], true
	}
	hue, known = p.stores[store]
	return hue, known
}

// free picks a hue from p.others for a store, preferring one that is not taken.
func (p palette) free(store string, taken []shades) shades {
	h := fnv.New32a()
	h.Write([]byte(store))
	first := int(h.Sum32() % uint32(len(p.others)))
	for i := range p.others {
		if hue := p.others[(first+i)%len(p.others)]; !slices.Contains(taken, hue) {
			return hue
		}
	}
	return p.others[first]
}

// look is the visual style of a series.
type look struct {
	color   color.RGBA
	pattern pattern
	marker  draw.GlyphDrawer
	open    bool // the marker is hollow
	entry   int  // index in the legend
	name    string
}

// pattern is a bar's fill pattern and a line's dash pattern.
type pattern int

const (
	solid   pattern = iota
	hollow          // dashed, for lines
	striped         // dotted, for lines
	patterns
)

func (p pattern) dashes() []vg.Length {
	return [patterns][]vg.Length{nil, {7, 3.5}, {2, 2.5}}[p]
}

var markers = []draw.GlyphDrawer{
	draw.CircleGlyph{}, draw.BoxGlyph{}, draw.PyramidGlyph{}, diamond{}, funnel{}, plus{},
}

// point draws the series marker.
func (l look) point(c draw.Canvas, backdrop color.Color, at vg.Point, radius vg.Length) {
	c.DrawGlyphNoClip(draw.GlyphStyle{Color: l.color, Radius: radius, Shape: l.marker}, at)
	if l.open {
		c.DrawGlyphNoClip(draw.GlyphStyle{Color: backdrop, Radius: radius * 0.5, Shape: l.marker}, at)
	}
}

// paleIf returns the look with its colour blended into the background, if `pale` is set.
func (l look) paleIf(pale bool, theme Theme) look {
	if !pale {
		return l
	}
	const kept = 0.35
	r, g, b, _ := theme.Background.RGBA()
	blend := func(own uint8, background uint32) uint8 {
		return uint8(kept*float64(own) + (1-kept)*float64(background>>8))
	}
	l.color = color.RGBA{R: blend(l.color.R, r), G: blend(l.color.G, g), B: blend(l.color.B, b), A: l.color.A}
	return l
}

// looks assigns styles to series. The hue identifies the store. Shade and pattern
// distinguish the series of one store, and markers vary across all series.
func (p palette) looks(series []Series) []look {
	in := map[shades][]int{} // series by hue, which several stores may share
	for i, hue := range p.hues(series) {
		in[hue] = append(in[hue], i)
	}
	usable := []int{0, 1, 2}
	crowded := func(members []int) bool { return len(members) > 2*int(patterns) }
	if len(in) > 1 && !slices.ContainsFunc(slices.Collect(maps.Values(in)), crowded) {
		usable = usable[1:] // the first shades of all hues look alike: nearly black, or nearly white
	}
	grades := gradesOf(series, usable)
	looks := make([]look, len(series))
	for hue, members := range in {
		of := chosen(grades, members)
		if !distinct(of) {
			of = ranked(len(members), usable)
		}
		for n, i := range members {
			looks[i] = look{hue[of[n].shade], of[n].pattern, markers[i%len(markers)], i/len(markers)%2 == 1, i, storename.Label(series[i].Name())}
		}
	}
	return looks
}

// grade is the shade and pattern that distinguish series of the same hue.
type grade struct {
	shade   int
	pattern pattern
}

// ranked assigns grades in order to the given number of series of one hue.
func ranked(of int, usable []int) []grade {
	usable = spreadShades(usable, of)
	grades := make([]grade, of)
	for i := range grades {
		grades[i] = grade{usable[i%len(usable)], pattern(i/len(usable)) % patterns}
	}
	return grades
}

// spreadShades picks the usable shades that best distinguish a number of series.
func spreadShades(usable []int, series int) []int {
	switch series {
	case 1:
		return []int{1}
	case 2:
		return []int{usable[0], usable[len(usable)-1]}
	}
	return usable
}

// gradesOf chooses a shade and a pattern for each series, consistently across stores. The
// first varying word of the series name determines one of the two, and the remaining words
// determine the other. It returns nil if fewer than two words vary or if the words have
// too many values.
func gradesOf(series []Series, usable []int) []grade {
	words := dividing(series)
	if len(words) < 2 {
		return nil
	}
	firsts, others := numbering{}, numbering{}
	at := make([][2]int, len(series))
	for i, s := range series {
		at[i] = [2]int{firsts.number(s.Words[words[0]]), others.number(joined(chosen(s.Words, words[1:])))}
	}
	shaded, patterned, by := len(others), len(firsts), 1
	if shaded > len(usable) || shaded < patterned && patterned <= len(usable) {
		shaded, patterned, by = patterned, shaded, 0
	}
	if shaded > len(usable) || patterned > int(patterns) {
		return nil
	}
	grades := make([]grade, len(series))
	for i := range grades {
		grades[i] = grade{spreadShades(usable, shaded)[at[i][by]], pattern(at[i][1-by])}
	}
	return grades
}

// distinct reports whether there are at least two grades and all are different.
func distinct(grades []grade) bool {
	seen := map[grade]bool{}
	for _, g := range grades {
		seen[g] = true
	}
	return len(grades) > 1 && len(seen) == len(grades)
}

// diamond is a filled square rotated by 45 degrees.
type diamond struct{}

func (diamond) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	r := style.Radius * 1.25
	c.FillPolygon(style.Color, []vg.Point{{X: at.X, Y: at.Y + r}, {X: at.X + r, Y: at.Y}, {X: at.X, Y: at.Y - r}, {X: at.X - r, Y: at.Y}})
}

// funnel is a filled downward triangle, the same size as draw.PyramidGlyph.
type funnel struct{}

func (funnel) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	r := style.Radius * 1.25
	side, top := r*vg.Length(math.Cos(math.Pi/6)), r/2
	c.FillPolygon(style.Color, []vg.Point{{X: at.X, Y: at.Y - r}, {X: at.X + side, Y: at.Y + top}, {X: at.X - side, Y: at.Y + top}})
}

// plus is a filled cross of thick bars.
type plus struct{}

func (plus) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	long, half := style.Radius*1.2, style.Radius*0.5
	var outline []vg.Point
	for _, corner := range [][2]vg.Length{
		{-half, long}, {half, long}, {half, half}, {long, half}, {long, -half}, {half, -half},
		{half, -long}, {-half, -long}, {-half, -half}, {-long, -half}, {-long, half}, {-half, half},
	} {
		outline = append(outline, vg.Point{X: at.X + corner[0], Y: at.Y + corner[1]})
	}
	c.FillPolygon(style.Color, outline)
}

func fill(c draw.Canvas, r vg.Rectangle, with color.Color) {
	c.FillPolygon(with, []vg.Point{r.Min, {X: r.Max.X, Y: r.Min.Y}, r.Max, {X: r.Min.X, Y: r.Max.Y}})
}
