package chart

import (
	"image/color"

	stdfont "golang.org/x/image/font"
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Theme sets a figure's size in points, its colours and its fonts.
type Theme struct {
	Width, Height vg.Length
	Grows         bool // the height grows to fit the panels
	DPI           int  // for PNG output
	Margin, Gap   vg.Length

	Title, Subtitle, Panel, Label, Value, Caption, Warning draw.TextStyle

	Background, Grid, Axis color.Color

	// Text keeps SVG text as text, for pages that embed the font (Liberation Sans, regular and
	// bold). Otherwise glyphs are drawn as outlines, which look the same everywhere.
	Text bool

	// Live selects an interactive SVG for embedding in a page. The SVG's elements are
	// tagged with their series and values. It has no provenance, and it has no inline
	// styles because a page may forbid them. Glyphs, if not nil, tracks the glyphs that
	// the page already defines, so that they are not defined again.
	Live   bool
	Glyphs map[string]bool

	palette palette
	scale   vg.Length // the font scale
	least   vg.Length // the height before growing
	sized   bool      // the size was set explicitly and must not change
	shrinks bool      // the fonts shrink until the panels fit
	dark    bool
	escapes bool // see escaping

	wideBars bool // see Figure.SlideFooter
}

// Slide is a 16:9 theme that is readable from the back of a room. It grows taller only if the
// panels would otherwise be illegible.
var Slide = newTheme(960, 540, 1, light)

// Page is a theme for documents. It is narrower, has smaller fonts, and grows as tall as needed.
var Page = growing(newTheme(640, 400, 0.8, light))

// SlidePreset fills a 16:9 slide exactly, with text that is large enough for a projector. If
// the panels do not fit, the text shrinks.
var SlidePreset = shrinking(newTheme(1280, 720, 1.5, light))

// ColumnPreset fits a column of a document, and grows as tall as needed.
var ColumnPreset = growing(newTheme(480, 320, 0.7, light))

func shrinking(t Theme) Theme {
	t.sized, t.shrinks = true, true
	return t.restyled(t.scale)
}

func growing(t Theme) Theme {
	t.Grows = true
	return t
}

// Dark returns the theme with a dark background.
func (t Theme) Dark() Theme {
	t.dark = true
	return t.restyled(t.scale)
}

// restyled returns the theme with its styles rebuilt for a font scale.
func (t Theme) restyled(scale vg.Length) Theme {
	on := light
	if t.dark {
		on = dark
	}
	u := newTheme(t.Width, t.Height, scale, on)
	u.DPI, u.Text, u.Live, u.Glyphs = t.DPI, t.Text, t.Live, t.Glyphs
	u.Grows, u.least, u.sized, u.shrinks, u.dark = t.Grows, t.least, t.sized, t.shrinks, t.dark
	if t.shrinks { // a slide has margins of its own
		u.Margin, u.Gap = 24*scale, 20*scale
	}
	if t.escapes {
		return u.escaping()
	}
	return u
}

// Sized returns the theme with a fixed size. Font sizes do not change.
func (t Theme) Sized(width, height float64) Theme {
	t.Width, t.Height = vg.Length(width), vg.Length(height)
	t.least, t.Grows, t.sized = t.Height, false, true
	return t
}

// colours is a light or dark colour scheme.
type colours struct {
	background, ink, soft, warning, grid, axis color.Color
	palette                                    palette
}

var (
	light = colours{
		background: color.White, ink: color.Gray{0x22}, soft: color.Gray{0x55}, warning: color.RGBA{0x9a, 0x34, 0x00, 0xff},
		grid: color.Gray{0xdd}, axis: color.Gray{0x66}, palette: onLight,
	}
	dark = colours{
		background: color.RGBA{0x16, 0x1a, 0x20, 0xff}, ink: color.Gray{0xe8}, soft: color.Gray{0xb4}, warning: color.RGBA{0xff, 0xb0, 0x70, 0xff},
		grid: color.RGBA{0x34, 0x3a, 0x44, 0xff}, axis: color.Gray{0x9a}, palette: onDark,
	}
)

func newTheme(width, height, scale vg.Length, on colours) Theme {
	style := func(size vg.Length, c color.Color, weight stdfont.Weight) draw.TextStyle {
		return draw.TextStyle{
			Color:   c,
			Font:    font.Font{Typeface: "Liberation", Variant: "Sans", Size: size * scale, Weight: weight},
			Handler: scriptHandler{Handler: plot.DefaultTextHandler},
		}
	}
	return Theme{
		Width: width, Height: height, DPI: 144, Margin: 36 * scale, Gap: 28 * scale,
		Title:      style(24, on.ink, stdfont.WeightBold),
		Subtitle:   style(14.5, on.soft, stdfont.WeightNormal),
		Panel:      style(14.5, on.ink, stdfont.WeightBold),
		Label:      style(13, on.ink, stdfont.WeightNormal),
		Value:      style(11.5, on.ink, stdfont.WeightNormal),
		Caption:    style(10.5, on.soft, stdfont.WeightNormal),
		Warning:    style(10.5, on.warning, stdfont.WeightBold),
		Background: on.background, Grid: on.grid, Axis: on.axis,
		palette: on.palette, scale: scale, least: height,
	}
}
