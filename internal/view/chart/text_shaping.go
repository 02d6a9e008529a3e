package chart

import (
	"regexp"
	"slices"
	"sync"
	"unicode"

	"github.com/go-text/typesetting/bidi"
	"github.com/go-text/typesetting/di"
	"github.com/go-text/typesetting/font/opentype"
	"github.com/go-text/typesetting/shaping"
	stdfont "golang.org/x/image/font"
	"golang.org/x/image/font/sfnt"
	"golang.org/x/image/math/fixed"
	classes "golang.org/x/text/unicode/bidi"
	"golang.org/x/text/width"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"

	"github.com/benchctl/benchctl/internal/model/memo"
	"github.com/benchctl/benchctl/internal/text/format"
)

// em is the size at which text is shaped. The results are scaled to the font's size.
const em = 1000

// shaped is a line of text as runs of glyphs, from left to right.
type shaped []shaping.Output

// shape chooses, joins and orders the glyphs of a line. The line runs from left to right,
// because the sentences around the names are English. The caller must hold fonts.mu.
func shape(face font.Face, text string) shaped {
	var line shaped
	for _, phrase := range phrases(text) {
		runes := []rune(phrase)
		for _, s := range visualOrder(runes) {
			in := shaping.Input{Text: runes, RunStart: s.Start, RunEnd: s.End, Size: fixed.I(em), Direction: di.DirectionLTR}
			if !s.IsLeftToRight() {
				in.Direction = di.DirectionRTL
			}
			first := len(line)
			for _, run := range fonts.segmenter.Split(in, fallback{face}) {
				out := fonts.shaper.ShapeNoExtents(run)
				for i, g := range out.Glyphs {
					if g.GlyphID == 0 { // only SVG keeps such a character, for the viewer's fonts
						out.Glyphs[i].Advance = likelyWidth(runes[g.TextIndex()])
					}
				}
				out.RecomputeAdvance()
				line = append(line, out)
			}
			if !s.IsLeftToRight() {
				slices.Reverse(line[first:])
			}
		}
	}
	return line
}

// likelyWidth estimates the width of a character that no font on this machine has.
func likelyWidth(r rune) fixed.Int26_6 {
	switch kind := width.LookupRune(r).Kind(); {
	case unicode.Is(unicode.Mn, r):
		return 0
	case kind == width.EastAsianWide || kind == width.EastAsianFullwidth:
		return fixed.I(em)
	}
	return fixed.I(em * 6 / 10)
}

func classOf(r rune) classes.Class {
	properties, _ := classes.LookupRune(r)
	return properties.Class()
}

func rightToLeft(r rune) bool {
	class := classOf(r)
	return class == classes.R || class == classes.AL
}

// phrases splits a line before each separator that follows right-to-left text. Otherwise the
// bidirectional algorithm would reverse a list of names, and move the 3 of "NAME, 3 nodes"
// in front of the name.
func phrases(text string) []string {
	var all []string
	start, reversed := 0, false
	for i, r := range text {
		switch {
		case rightToLeft(r):
			reversed = true
		case classOf(r) == classes.L:
			reversed = false
		case reversed && phraseEnd.MatchString(text[i:]):
			all = append(all, text[start:i])
			start = i
			reversed = false
		}
	}
	return append(all, text[start:])
}

var phraseEnd = regexp.MustCompile(`^(?:[,;:] | [·=–] )`)

// visualOrder returns the stretches of one direction in a left-to-right line, from left to right.
func visualOrder(text []rune) []bidi.Run {
	var paragraph bidi.Paragraph
	var order []bidi.Run
	runs := paragraph.Segment(text, bidi.LeftToRight)
	embedded := 0 // where the current right-to-left sequence begins in order
	for i := range runs.NumRuns() {
		run := runs.Run(i)
		if run.Level > 0 {
			part := run
			if run.IsLeftToRight() { // a number, which the library joins with the text that follows
				part.End = run.Start + numberLength(text[run.Start:run.End])
			}
			order = slices.Insert(order, embedded, part)
			run.Start, run.Level = part.End, 0
		}
		if run.Start < run.End {
			order = append(order, run)
			embedded = len(order)
		}
	}
	return order
}

// numberLength returns the length of the number at the start of a text, with its signs and
// inner separators.
func numberLength(text []rune) int {
	digit := func(i int) bool {
		return i < len(text) && (classOf(text[i]) == classes.EN || classOf(text[i]) == classes.AN)
	}
	for i, r := range text {
		switch class := classOf(r); {
		case digit(i), class == classes.ET, class == classes.NSM, class == classes.BN:
		case (class == classes.CS || class == classes.ES) && digit(i+1):
		default:
			return i
		}
	}
	return len(text)
}

// inPoints converts a shaped distance to a font's size.
func inPoints(distance fixed.Int26_6, face font.Face) vg.Length {
	return vg.Length(distance) / 64 / em * face.Font.Size
}

// textWidth returns the width of a line in any script.
func textWidth(in font.Font, text string) vg.Length {
	if format.Printable(text) < len(text) || in.Variant == "Mono" || in.Style != stdfont.StyleNormal {
		return widths.Get(textInFont{in, text}, func() vg.Length { return measureText(font.DefaultCache.Lookup(in, in.Size), text) })
	}
	m := asciiMetrics[in.Weight]()
	var total int
	var before byte
	for i := range len(text) {
		total += int(m.steps[before][text[i]])
		before = text[i]
	}
	return vg.Length(total) * (in.Size / m.perEm)
}

// metrics measures printable ASCII as [font.Face.Width] does, but without searching the font's tables.
type metrics struct {
	perEm vg.Length
	steps ['~' + 1]['~' + 1]int16 // the kerning and the advance, by the previous character, or 0, and the character
}

var asciiMetrics = map[stdfont.Weight]func() *metrics{
	stdfont.WeightNormal: sync.OnceValue(func() *metrics { return newMetrics(stdfont.WeightNormal) }),
	stdfont.WeightBold:   sync.OnceValue(func() *metrics { return newMetrics(stdfont.WeightBold) }),
}

func newMetrics(weight stdfont.Weight) *metrics {
	face := font.DefaultCache.Lookup(sans(0, weight), 0).Face
	units := fixed.Int26_6(face.UnitsPerEm())
	m := &metrics{perEm: vg.Length(units)}
	var buffer sfnt.Buffer
	for r := ' '; r <= '~'; r++ {
		index, _ := face.GlyphIndex(&buffer, r) // the bundled font has them all
		advance, _ := face.GlyphAdvance(&buffer, index, units, stdfont.HintingNone)
		m.steps[0][r] = int16(advance)
		for before := ' '; before <= '~'; before++ {
			previous, _ := face.GlyphIndex(&buffer, before)
			kern, _ := face.Kern(&buffer, previous, index, units, stdfont.HintingNone) // most pairs have none
			m.steps[before][r] = int16(kern + advance)
		}
	}
	return m
}

type textInFont struct {
	font font.Font
	text string
}

// widths saves time because a layout measures each text many times.
var widths memo.Table[textInFont, vg.Length]

func measureText(face font.Face, text string) vg.Length {
	if !needsShaping(face, text) {
		return face.Width(text)
	}
	fonts.mu.Lock()
	defer fonts.mu.Unlock()
	var total vg.Length
	for _, run := range shape(face, text) {
		total += inPoints(run.Advance, face)
	}
	return total
}

// fillShaped draws a line in any script as glyph outlines.
func fillShaped(c vg.Canvas, face font.Face, at vg.Point, text string) {
	fonts.mu.Lock()
	defer fonts.mu.Unlock()
	for _, run := range shape(face, text) {
		unit := face.Font.Size / vg.Length(run.Face.Upem())
		for _, g := range run.Glyphs {
			if outline, ok := run.Face.GlyphDataOutline(g.GlyphID); ok && len(outline.Segments) > 0 {
				c.Fill(pathOf(outline.Segments, at.Add(vg.Point{X: inPoints(g.XOffset, face), Y: inPoints(g.YOffset, face)}), unit))
			}
			at.X += inPoints(g.Advance, face)
		}
	}
}

// pathOf places an outline whose coordinates are multiples of `unit`.
func pathOf(outline []opentype.Segment, origin vg.Point, unit vg.Length) vg.Path {
	path := make(vg.Path, 0, len(outline)+4) // with room for closing some contours
	for _, s := range outline {
		point := func(i int) vg.Point {
			return origin.Add(vg.Point{X: vg.Length(s.Args[i].X) * unit, Y: vg.Length(s.Args[i].Y) * unit})
		}
		switch s.Op {
		case opentype.SegmentOpMoveTo:
			if len(path) > 0 {
				path.Close()
			}
			path.Move(point(0))
		case opentype.SegmentOpLineTo:
			path.Line(point(0))
		case opentype.SegmentOpQuadTo: // PDF has only cubic curves
			from := path[len(path)-1].Pos
			path.CubeTo(from.Add(point(0).Sub(from).Scale(2.0/3)), point(1).Add(point(0).Sub(point(1)).Scale(2.0/3)), point(1))
		case opentype.SegmentOpCubeTo:
			path.CubeTo(point(0), point(1), point(2))
		}
	}
	path.Close()
	return path
}
