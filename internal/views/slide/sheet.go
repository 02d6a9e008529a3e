package slide

import (
	"hash/fnv"
	"image/color"
	"slices"

	stdfont "golang.org/x/image/font"
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/values/storename"
)

// Pen has what the file format and the theme decide.
type Pen struct {
	Style      draw.TextStyle // only its handler is used
	Background color.Color
	Dark       bool
	// Wrap breaks a text into lines that the file format can draw.
	Wrap func(style draw.TextStyle, text string, width vg.Length) []string
}

// ink is a colour on a light and on a dark background.
type ink [2]uint32

var (
	black = ink{0x1a1a1a, 0xe8e8e8}
	grey  = ink{0x595959, 0xb4b4b4}
	red   = ink{0xc01818, 0xff8a80}
	white = ink{0xffffff, 0x161a20}
	faint = ink{0xdfdfdf, 0x343a44}
	tint  = ink{0xeef3fb, 0x222a36}
)

// Inks are the colours of everything but the stores.
type Inks struct{ Black, Grey, Red, White, Faint, Tint color.RGBA }

// InksOn returns the inks for a light or a dark background.
func InksOn(dark bool) Inks {
	return Inks{black.on(dark), grey.on(dark), red.on(dark), white.on(dark), faint.on(dark), tint.on(dark)}
}

// hues has no red, which is for results that must not be trusted. The first two are only for their own stores.
var hues = []ink{
	{0x2563c9, 0x6ea1f5}, {0xd9730d, 0xf5a343}, {0x108060, 0x4dd5aa}, {0x8a3ab0, 0xd398f0}, {0x8f7400, 0xd6bc4a},
	{0x0b8fa8, 0x5fd0e6}, {0x7a4a2b, 0xc9a183}, {0x525559, 0xa3a5a8}, {0x1b2f6b, 0xc3cdf2}, {0x5c8a0f, 0xa6d45a},
}

// hueOwners lists the stores that have the first hues.
var hueOwners = []string{"etcd", "zookeeper", "raftembed", "consul", "nats", "kine", "redis", "memory"}

// huesOf gives each store its own hue, as long as one is left. The order of the stores does not matter.
func huesOf(stores []string) map[string]ink {
	const reserved = 2
	chosen := map[string]ink{}
	taken := map[ink]bool{}
	for i, store := range hueOwners {
		chosen[store] = hues[i]
		taken[hues[i]] = slices.Contains(stores, store)
	}
	for _, store := range slices.Sorted(slices.Values(stores)) {
		_, known := chosen[store]
		if known {
			continue
		}
		owned, known := chosen[storename.Driver(store)] // as by etcd/staging, if it is the only etcd
		if known && !taken[owned] {
			chosen[store] = owned
			taken[owned] = true
			continue
		}
		hash := fnv.New32a()
		hash.Write([]byte(store))
		others := hues[reserved:]
		first := int(hash.Sum32() % uint32(len(others)))
		others = slices.Concat(others[first:], others[:first])
		free := slices.IndexFunc(others, func(hue ink) bool { return !taken[hue] })
		chosen[store] = others[max(free, 0)]
		taken[chosen[store]] = true
	}
	return chosen
}

// The sizes of type, in the coordinates of a slide.
const (
	TitleSize   = 32
	HeadingSize = 22
	TextSize    = 20
	TickSize    = 18
	SmallSize   = 16
)

// face is a style of text.
type face struct {
	size float64
	bold bool
	ink  ink
}

var (
	title   = face{TitleSize, true, black}
	heading = face{HeadingSize, true, black}
	strong  = face{TextSize, true, black}
	plain   = face{TextSize, false, black}
	soft    = face{TextSize, false, grey}
	warning = face{TickSize, true, red}
	tick    = face{TickSize, false, grey}
	small   = face{SmallSize, false, grey}
)

func (f face) in(colour ink) face {
	f.ink = colour
	return f
}

func (f face) font(scale float64) font.Font {
	chosen := font.Font{Typeface: "Liberation", Variant: "Sans", Size: vg.Length(f.size * scale)}
	if f.bold {
		chosen.Weight = stdfont.WeightBold
	}
	return chosen
}

// sheet draws in the coordinates of a slide. Without a canvas, it only measures.
type sheet struct {
	Pen
	canvas        *draw.Canvas
	width, height float64
	scale         float64
	hues          map[string]ink
}

func newSheet(pen Pen, stores []string, c *draw.Canvas) *sheet {
	s := &sheet{Pen: pen, canvas: c, width: width, height: height, scale: 1, hues: huesOf(stores)}
	if c != nil {
		size := c.Size()
		s.scale = min(size.X.Points()/width, size.Y.Points()/height)
		s.width = size.X.Points() / s.scale
		s.height = size.Y.Points() / s.scale
	}
	return s
}

func (s *sheet) colour(of ink) color.Color { return of.on(s.Dark) }

func (i ink) on(dark bool) color.RGBA {
	hex := i[0]
	if dark {
		hex = i[1]
	}
	return color.RGBA{R: uint8(hex >> 16), G: uint8(hex >> 8), B: uint8(hex), A: 0xff}
}

func (s *sheet) at(x, y float64) vg.Point {
	return vg.Point{X: s.canvas.Min.X + vg.Length(x*s.scale), Y: s.canvas.Max.Y - vg.Length(y*s.scale)}
}

func (s *sheet) style(f face, scale float64) draw.TextStyle {
	return draw.TextStyle{Color: s.colour(f.ink), Font: f.font(scale), Handler: s.Style.Handler}
}

// wrap allows for the rounding of a width that was measured from the same text.
func (s *sheet) wrap(f face, text string, room float64) []string {
	const tolerance = 2
	return s.Wrap(s.style(f, 1), text, vg.Length(room+tolerance))
}

const unlimited = 1e6

func (s *sheet) widthOf(f face, texts ...string) (widest float64) {
	for _, text := range texts {
		for _, line := range s.wrap(f, text, unlimited) {
			widest = max(widest, s.style(f, 1).Width(line).Points())
		}
	}
	return widest
}

func titleWidth(text string) float64 {
	return draw.TextStyle{Font: title.font(1), Handler: plot.DefaultTextHandler}.Width(text).Points()
}

// write draws one line of text, whose baseline starts at a point.
func (s *sheet) write(f face, x, y float64, text string) {
	if s.canvas == nil {
		return
	}
	style := s.style(f, s.scale)
	for _, line := range s.wrap(f, text, unlimited) {
		s.canvas.SetColor(style.Color)
		s.canvas.FillString(font.DefaultCache.Lookup(style.Font, style.Font.Size), s.at(x, y), line)
	}
}

func (s *sheet) writeBefore(f face, x, y float64, text string) {
	s.write(f, x-s.widthOf(f, text), y, text)
}

// writeAround draws some lines, whose middle is at y.
func (s *sheet) writeAround(f face, x, y float64, lines ...string) {
	for i, line := range lines {
		s.write(f, x, y+0.35*f.size+lineHeight*(float64(i)-float64(len(lines)-1)/2), line)
	}
}

func (s *sheet) fill(b box, with color.Color) {
	s.canvas.FillPolygon(with, []vg.Point{s.at(b.left, b.top), s.at(b.right, b.top), s.at(b.right, b.bottom), s.at(b.left, b.bottom)})
}

func (s *sheet) stroke(with ink, thickness float64, dashes []float64, points ...vg.Point) {
	style := draw.LineStyle{Color: s.colour(with), Width: vg.Length(thickness * s.scale)}
	for _, dash := range dashes {
		style.Dashes = append(style.Dashes, vg.Length(dash*s.scale))
	}
	s.canvas.StrokeLines(style, points)
}

// rule draws a thin line across a box.
func (s *sheet) rule(across box, y float64) {
	s.stroke(faint, 1.5, nil, s.at(across.left, y), s.at(across.right, y))
}

var dashed = []float64{7, 5}
