package chart

import (
	"bytes"
	"encoding/xml"
	"slices"
	"strings"
	"testing"

	"gonum.org/v1/plot/font"
)

func figureOf(names ...string) Figure {
	var estimates Estimates
	for range names {
		estimates = append(estimates, Estimates{{estimate(1, 0.1)}}...)
	}
	return Figure{Title: "t", Series: seriesOf(names), Panels: []Panel{{Groups: []string{"get"}, Marks: []Mark{Bars{Estimates: estimates}}}}}
}

func TestEveryScriptIsDrawn(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	const unassigned = "a\u0378"
	names := []string{"שלום עולם", "数据库", "قاعدة", "क्लस्टर", "🚀", unassigned}
	var svg bytes.Buffer
	if err := figureOf(names...).Render(&svg, SVG, Page); err != nil {
		t.Fatal(err)
	}
	var parsed struct {
		Texts []struct {
			Fill string `xml:"fill,attr"`
			Text string `xml:",chardata"`
		} `xml:"g>text"`
	}
	if err := xml.Unmarshal(svg.Bytes(), &parsed); err != nil {
		t.Fatal(err)
	}
	var visible []string
	for _, text := range parsed.Texts {
		if text.Fill != "" && slices.Contains(names, text.Text) {
			visible = append(visible, text.Text)
		}
	}
	if !slices.Equal(visible, names) {
		t.Errorf("the SVG shows %q as text", visible)
	}
	for _, format := range []Format{PNG, PDF} {
		var a, b bytes.Buffer
		if err := figureOf(names...).Render(&a, format, Page); err != nil {
			t.Fatal(err)
		}
		if err := figureOf(slices.Repeat([]string{"a"}, len(names))...).Render(&b, format, Page); err != nil || a.Len() <= b.Len() {
			t.Errorf("%s: %d bytes with the names and %d without: %v", format, a.Len(), b.Len(), err)
		}
	}
	if got := written(SlidePreset.escaping().unzoomed(1).Label, "שלום "+unassigned); got != `שלום a\u0378` {
		t.Errorf("a character without a font is written %q", got)
	}
}

// The bundled font has Hebrew, so this test needs no installed font.
func TestGlyphsAreInVisualOrder(t *testing.T) {
	face := font.DefaultCache.Lookup(Page.Label.Font, 10)
	fonts.mu.Lock()
	defer fonts.mu.Unlock()
	for text, want := range map[string]string{ // capitals stand for Hebrew letters
		"AB CD":              "DC BA",
		"AB is 1.2× as fast": "BA is 1.2× as fast",
		"AB, 3 nodes":        "BA, 3 nodes",
		"AB, CD":             "BA, DC",
		"x AB 12 CD y":       "x DC 12 BA y",
		"AB 3.5 is fast":     "3.5 BA is fast",
		"AB (CD) E":          "E (DC) BA",
	} {
		hebrew := func(text string) string {
			return strings.Map(func(r rune) rune {
				if 'A' <= r && r <= 'Z' {
					return r - 'A' + '\u05d0'
				}
				return r
			}, text)
		}
		var got, glyphs []uint32
		for _, run := range shape(face, hebrew(text)) {
			for _, g := range run.Glyphs {
				got = append(got, uint32(g.GlyphID))
			}
		}
		for _, r := range hebrew(want) {
			glyph, _ := face.Face.GlyphIndex(nil, r)
			glyphs = append(glyphs, uint32(glyph))
		}
		if !slices.Equal(got, glyphs) {
			t.Errorf("%s has the glyphs %v, want %v for %s", text, got, glyphs, want)
		}
	}
}

func TestTheTableOfWidthsAgreesWithTheFont(t *testing.T) {
	for _, in := range []font.Font{Slide.Title.Font, Page.Caption.Font} {
		face := font.DefaultCache.Lookup(in, in.Size)
		for a := ' '; a <= '~'; a++ {
			for b := ' '; b <= '~'; b++ {
				text := string([]rune{a, b, a})
				if got, want := textWidth(in, text), face.Width(text); got != want {
					t.Fatalf("%q is %v wide, want %v", text, got, want)
				}
			}
		}
	}
}
