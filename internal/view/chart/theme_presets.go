package chart

import (
	stdfont "golang.org/x/image/font"
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/view/slide"
)

// Theme sets a figure's size in points, its colours and its fonts.
type Theme struct {
	Width, Height vg.Length
	Grows         bool // the height grows to fit the panels
	DPI           int  // for PNG output
	Margin, Gap   vg.Length

	Title, Subtitle, Panel, Label, Value, Caption, Warning draw.TextStyle

	Background, Grid, Axis slide.Ink

	zoom    vg.Length // the size of a slide's point on the page
	sized   bool      // the size was set explicitly and must not change
	shrinks bool      // tiny text is better than an error
	narrow  bool      // see Phone
	live    bool      // see Figure.RenderLive
	dark    bool
}

// Slide is a 16:9 theme that is readable from the back of a room. It grows taller only if the
// panels would otherwise be illegible.
var Slide = newTheme(960, 540, 0.75)

// Page is a theme for documents. It is narrower, has smaller fonts, and grows as tall as needed.
var Page = growing(newTheme(640, 400, documentZoom))

// SlidePreset fills a 16:9 slide exactly. If the figure does not fit, its text shrinks.
var SlidePreset = shrinking(newTheme(slide.Width, slide.Height, 1))

// ColumnPreset fits a column of a document. In one of 85 mm, its smallest text has 7.5 points.
var ColumnPreset = Phone

// Phone has one column, and grows as tall as needed. In a column of 358 pixels, its smallest text has 11.
var Phone = func() Theme {
	t := growing(newTheme(512, 0, 1))
	t.narrow = true
	t.Margin = 4
	t.Title.Font.Size = 26
	return t
}()

// documentZoom gives the footer a size of 8 points.
const documentZoom = 0.5

func shrinking(t Theme) Theme {
	t.sized = true
	t.shrinks = true
	return t
}

func growing(t Theme) Theme {
	t.Grows = true
	return t
}

// Dark returns the theme with a dark background.
func (t Theme) Dark() Theme {
	t.dark = true
	return t
}

// Sized returns the theme with a fixed size, to which a figure is scaled as a whole.
func (t Theme) Sized(width, height float64) Theme {
	t.Width, t.Height = vg.Length(width), vg.Length(height)
	t.Grows = false
	t.shrinks = false
	t.narrow = false
	t.sized = true
	return t
}

// unzoomed returns the theme in the coordinates of a slide, for a page that shows them at some zoom.
func (t Theme) unzoomed(zoom vg.Length) Theme {
	for _, style := range []*draw.TextStyle{&t.Title, &t.Subtitle, &t.Panel, &t.Label, &t.Value, &t.Caption, &t.Warning} {
		style.Font.Size /= t.zoom
	}
	t.Margin /= t.zoom
	t.Gap /= t.zoom
	t.Width /= zoom
	t.Height /= zoom
	t.zoom = zoom
	return t
}

// tick returns the style of the values along a y axis.
func (t Theme) tick() draw.TextStyle {
	t.Value.Color = t.Subtitle.Color
	return t.Value
}

func newTheme(width, height, zoom vg.Length) Theme {
	style := func(size vg.Length, weight stdfont.Weight, ink slide.Ink) draw.TextStyle {
		return draw.TextStyle{Color: ink, Font: sans(size*zoom, weight), Handler: scriptHandler{Handler: plot.DefaultTextHandler}}
	}
	inks := slide.Inks
	return Theme{
		Width: width, Height: height, DPI: 72 * pixelsPerPoint, Margin: slide.Margin * zoom, Gap: 32 * zoom,
		Title:      style(slide.TitleSize, stdfont.WeightBold, inks.Black),
		Subtitle:   style(slide.TextSize, stdfont.WeightNormal, inks.Grey),
		Panel:      style(slide.HeadingSize, stdfont.WeightBold, inks.Black),
		Label:      style(slide.TextSize, stdfont.WeightNormal, inks.Black),
		Value:      style(slide.TickSize, stdfont.WeightNormal, inks.Black),
		Caption:    style(slide.SmallSize, stdfont.WeightNormal, inks.Grey),
		Warning:    style(slide.TickSize, stdfont.WeightBold, inks.Red),
		Background: inks.White, Grid: inks.Faint, Axis: inks.Grey, zoom: zoom,
	}
}

func sans(size vg.Length, weight stdfont.Weight) font.Font {
	return font.Font{Typeface: "Liberation", Variant: "Sans", Size: size, Weight: weight}
}
