package chart

import (
	"bytes"
	"io"
	"log"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"unicode"

	"codeberg.org/go-fonts/dejavu/dejavusans"

	otfont "github.com/go-text/typesetting/font"
	"github.com/go-text/typesetting/fontscan"
	"github.com/go-text/typesetting/language"
	"github.com/go-text/typesetting/shaping"
	stdfont "golang.org/x/image/font"
	"golang.org/x/image/font/sfnt"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"

	"github.com/benchctl/benchctl/internal/text/format"
)

// fonts holds the state of text shaping, which is not safe for concurrent use. It stays
// empty while the bundled font can draw all text.
var fonts struct {
	mu        sync.Mutex
	bundled   map[*sfnt.Font]*otfont.Face
	system    *fontscan.FontMap
	segmenter shaping.Segmenter
	shaper    shaping.HarfbuzzShaper
}

// WriteFont writes the TrueType file of the bundled font, with which the text of a chart is measured.
func WriteFont(w io.Writer, bold bool) error {
	style := Slide.Label
	if bold {
		style = Slide.Title
	}
	_, err := font.DefaultCache.Lookup(style.Font, style.Font.Size).Face.WriteSourceTo(nil, w)
	return err
}

// bundledHas reports whether the bundled font has a glyph for a character.
func bundledHas(face font.Face, r rune) bool {
	if r <= '~' {
		return true
	}
	glyph, err := face.Face.GlyphIndex(nil, r)
	return err == nil && glyph != 0
}

// needsShaping reports whether a text needs more than the bundled font's glyphs from left to right.
func needsShaping(face font.Face, text string) bool {
	return format.Printable(text) < len(text) && strings.ContainsFunc(text, func(r rune) bool { return !bundledHas(face, r) || rightToLeft(r) })
}

// drawable reports whether the bundled font or an installed one can draw a character.
func drawable(face font.Face, r rune) bool {
	if bundledHas(face, r) || unicode.In(r, unicode.Join_Control, unicode.Variation_Selector) {
		return true
	}
	fonts.mu.Lock()
	defer fonts.mu.Unlock()
	return installed(face, r) != nil
}

// MissingGlyphs returns the characters of the figure's words, rows and series that no installed font has.
// PNG and PDF files show them as escape sequences.
func (f Figure) MissingGlyphs() (missing string) {
	var all strings.Builder
	all.WriteString(f.Title + f.Subtitle + strings.Join(f.authored(), ""))
	for _, s := range f.Series {
		all.WriteString(s.Name())
	}
	face := font.DefaultCache.Lookup(Slide.Title.Font, Slide.Title.Font.Size)
	for _, r := range format.Plain(all.String()) {
		if !unicode.IsSpace(r) && !drawable(face, r) && !strings.ContainsRune(missing, r) {
			missing += string(r)
		}
	}
	return missing
}

// fallback chooses the bundled font for the characters that it has, and else an installed font.
type fallback struct{ face font.Face }

// ResolveFace implements shaping.Fontmap.
func (f fallback) ResolveFace(r rune) *otfont.Face {
	if !bundledHas(f.face, r) {
		if face := installed(f.face, r); face != nil {
			return face
		}
	}
	if fonts.bundled[f.face.Face] == nil {
		var source bytes.Buffer
		_, _ = f.face.Face.WriteSourceTo(nil, &source) // a failure makes the next step fail
		face, err := otfont.ParseTTF(bytes.NewReader(source.Bytes()))
		if err != nil {
			panic(err) // the font is part of the program
		}
		if fonts.bundled == nil {
			fonts.bundled = map[*sfnt.Font]*otfont.Face{}
		}
		fonts.bundled[f.face.Face] = face
	}
	return fonts.bundled[f.face.Face]
}

// installed returns a font of this machine that has an outline for a character, or nil. It
// prefers fonts that resemble `like`. The caller must hold fonts.mu.
func installed(like font.Face, r rune) *otfont.Face {
	if fonts.system == nil {
		fonts.system = systemFonts()
	}
	aspect := otfont.Aspect{Weight: otfont.WeightNormal}
	if like.Font.Weight == stdfont.WeightBold {
		aspect.Weight = otfont.WeightBold
	}
	fonts.system.SetQuery(fontscan.Query{Families: []string{fontscan.SansSerif}, Aspect: aspect})
	fonts.system.SetScript(language.LookupScript(r))
	face := fonts.system.ResolveFace(r)
	if face == nil {
		return nil
	}
	glyph, has := face.NominalGlyph(r)
	if _, outlined := face.GlyphDataOutline(glyph); !has || !outlined { // colour emoji are bitmaps
		return nil
	}
	return face
}

// systemFonts indexes the installed fonts.
func systemFonts() *fontscan.FontMap {
	all := fontscan.NewFontMap(log.New(io.Discard, "", 0))
	// The bundled font lacks symbols such as ★, which a review must show on any machine.
	defer func() { _ = all.AddFont(bytes.NewReader(dejavusans.TTF), "symbols", "") }() // the font is part of the program
	// The library fails unless it can save its index.
	dir, err := cacheDir()
	if err != nil {
		if dir, err = os.MkdirTemp("", "benchctl-fonts-"); err != nil {
			return all
		}
		defer os.RemoveAll(dir)
	}
	_ = all.UseSystemFonts(dir) // without fonts, characters are escaped
	return all
}

// cacheDir returns a writable directory that outlives the process.
func cacheDir() (string, error) {
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir = filepath.Join(dir, "benchctl", "fonts")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	probe, err := os.MkdirTemp(dir, "")
	if err != nil {
		return "", err
	}
	return dir, os.Remove(probe)
}

// scriptHandler measures single lines in any script. The canvases draw them.
type scriptHandler struct {
	text.Handler
	escapes bool // the output cannot leave characters to the viewer's fonts
}

// Box implements text.Handler.
func (h scriptHandler) Box(line string, f font.Font) (width, height, depth vg.Length) {
	face := h.Cache().Lookup(f, f.Size)
	extents := face.Extents()
	return textWidth(face.Font, line), extents.Ascent, extents.Descent
}

// escaping returns the theme for a format that must hold every glyph itself.
func (t Theme) escaping() Theme {
	for _, style := range []*text.Style{&t.Title, &t.Subtitle, &t.Panel, &t.Label, &t.Value, &t.Caption, &t.Warning} {
		if h, ok := style.Handler.(scriptHandler); ok {
			style.Handler = scriptHandler{h.Handler, true}
		}
	}
	return t
}
