package chart

import (
	"hash/fnv"
	"image/color"
	"maps"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// palette are the colours of series on one ground: a hue for each store, in three
// shades. All have a contrast of 3 to the ground. Their distances, for people
// with any of the common colour-vision deficiencies too, are held by a test.
type palette struct {
	stores map[string]shades // that have colours of their own
	others []shades          // of named ones, of stores that nobody knows, and of what belongs to no store
	heat   []color.RGBA      // from few to many
	shade  color.RGBA        // of parts of a panel
	band   color.RGBA        // of those in which something was wrong
	after  color.RGBA        // of those in which that was not quite over
}

// shades of a hue, the strongest on its ground first.
type shades [3]color.RGBA

// The hues are about those of Okabe and Ito ("Color Universal Design", 2008) without
// yellow. A search moved them until each stood clear of its ground, of its own
// shades and of the other hues, for every vision: so hues differ in lightness too.
var (
	onLight = palette{
		stores: map[string]shades{
			"etcd":      {rgb(0x002a47), rgb(0x0053b1), rgb(0x008dde)},
			"zookeeper": {rgb(0x37160d), rgb(0x792e00), rgb(0xd54d00)},
			"raftembed": {rgb(0x004532), rgb(0x207b47), rgb(0x659e7c)},
			"memory":    {rgb(0x221f20), rgb(0x5c595a), rgb(0x8e8d8d)},
		},
		others: []shades{
			{rgb(0x34132f), rgb(0x6d3f70), rgb(0xa887a3)},
			{rgb(0x543c00), rgb(0xc08424), rgb(0x846c3c)},
			{rgb(0x903054), rgb(0xfc5478), rgb(0xb40030)},
		},
		heat:  []color.RGBA{rgb(0xd6e6f5), rgb(0x6fa8dc), rgb(0x1f5fa8), rgb(0x061a33)},
		shade: rgb(0xf0f0f0),
		band:  rgb(0xfbdcd3),
		after: rgb(0xfdeeea),
	}
	onDark = palette{
		stores: map[string]shades{
			"etcd":      {rgb(0x5fccff), rgb(0x0090f2), rgb(0x006db1)},
			"zookeeper": {rgb(0xffccb0), rgb(0xdf915f), rgb(0x9b7066)},
			"raftembed": {rgb(0xd7fadb), rgb(0x94c0a1), rgb(0x22947f)},
			"memory":    {rgb(0xd6d5d5), rgb(0x949292), rgb(0x6f6c6c)},
		},
		others: []shades{
			{rgb(0xffecf4), rgb(0xd6aecf), rgb(0xc370ba)},
			{rgb(0xd8be66), rgb(0xa48500), rgb(0x7c6248)},
			{rgb(0xe090a8), rgb(0xd85870), rgb(0xd00830)},
		},
		heat:  []color.RGBA{rgb(0x24384f), rgb(0x2f6fb0), rgb(0x7fb8ea), rgb(0xeaf5ff)},
		shade: rgb(0x20262e),
		band:  rgb(0x52261f),
		after: rgb(0x362220),
	}
)

func rgb(hex uint32) color.RGBA {
	return color.RGBA{uint8(hex >> 16), uint8(hex >> 8), uint8(hex), 0xff}
}

// named are the stores that keep one of the other hues in every chart.
var named = map[string]int{"nats": 0, "consul": 1, "redis": 2}

// hues returns for each series the shades that it has one of. A store keeps its hue in
// every chart. One that nobody knows has another hue than those beside it, as long as
// there is one, in whatever order they stand.
func (p palette) hues(series []Series) []shades {
	found := map[string]shades{}
	var unknown []string
	for _, s := range series {
		if hue, known := p.of(s.Store); known {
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

// of returns the shades of the hue that a store has in every chart.
func (p palette) of(store string) (hue shades, known bool) {
	if i, known := named[store]; known {
		return p.others[i], true
	}
	hue, known = p.stores[store]
	return hue, known
}

// free returns the shades of one of the other hues that is not taken, or else of any.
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

// look is how a series is told from the others.
type look struct {
	color   color.RGBA
	pattern pattern
	marker  draw.GlyphDrawer
	open    bool // the marker has the ground's colour inside
	entry   int  // of the legend
	name    string
}

// pattern is what a bar is filled with, and how a line is broken.
type pattern int

const (
	solid   pattern = iota
	hollow          // a line is dashed
	striped         // a line is dotted
	patterns
)

func (p pattern) dashes() []vg.Length {
	return [patterns][]vg.Length{nil, {7, 3.5}, {2, 2.5}}[p]
}

var markers = []draw.GlyphDrawer{
	draw.CircleGlyph{}, draw.BoxGlyph{}, draw.PyramidGlyph{}, diamond{}, funnel{}, plus{},
}

// point draws the marker of a look.
func (l look) point(c draw.Canvas, ground color.Color, at vg.Point, radius vg.Length) {
	c.DrawGlyphNoClip(draw.GlyphStyle{Color: l.color, Radius: radius, Shape: l.marker}, at)
	if l.open {
		c.DrawGlyphNoClip(draw.GlyphStyle{Color: ground, Radius: radius * 0.5, Shape: l.marker}, at)
	}
}

// looks are those of the series of a figure: the colour is the store's, its shade
// and pattern tell the store's series apart, and the marker tells all.
func (p palette) looks(series []Series) []look {
	in := map[shades][]int{} // series, by hue: several stores may have the same
	for i, hue := range p.hues(series) {
		in[hue] = append(in[hue], i)
	}
	grades := gradesOf(series)
	looks := make([]look, len(series))
	for hue, members := range in {
		of := chosen(grades, members)
		if !distinct(of) {
			of = ranked(len(members))
		}
		for n, i := range members {
			looks[i] = look{hue[of[n].shade], of[n].pattern, markers[i%len(markers)], i/len(markers)%2 == 1, i, series[i].Name()}
		}
	}
	return looks
}

// grade is what tells a series from others of one hue.
type grade struct {
	shade   int
	pattern pattern
}

// ranked are the grades of so many series of one hue, in their order.
func ranked(of int) []grade {
	grades := make([]grade, of)
	for i := range grades {
		grades[i] = grade{i % len(shades{}), pattern(i/len(shades{})) % patterns}
		switch of {
		case 1:
			grades[i].shade = 1
		case 2:
			grades[i].shade = 2 * i
		}
	}
	return grades
}

// gradesOf have one shade for each value of one word of the names, and one pattern for
// each of the others, in all stores alike. Nil: the values are too many, or there are no
// two words.
func gradesOf(series []Series) []grade {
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
	if shaded < patterned {
		shaded, patterned, by = patterned, shaded, 0
	}
	if shaded > len(shades{}) || patterned > int(patterns) {
		return nil
	}
	grades := make([]grade, len(series))
	for i := range grades {
		grades[i] = grade{at[i][by], pattern(at[i][1-by])}
		if shaded == 2 {
			grades[i].shade *= 2
		}
	}
	return grades
}

// distinct reports whether there are grades and no two of them are the same.
func distinct(grades []grade) bool {
	seen := map[grade]bool{}
	for _, g := range grades {
		seen[g] = true
	}
	return len(grades) > 1 && len(seen) == len(grades)
}

// diamond is a filled square on its corner.
type diamond struct{}

func (diamond) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	r := style.Radius * 1.25
	c.FillPolygon(style.Color, []vg.Point{{X: at.X, Y: at.Y + r}, {X: at.X + r, Y: at.Y}, {X: at.X, Y: at.Y - r}, {X: at.X - r, Y: at.Y}})
}

// funnel is a filled triangle on its point, as large as draw.PyramidGlyph.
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
