package chart

import (
	"bytes"
	"fmt"
	"image/color"
	"io"
	"math"
	"strings"
	"time"
	"unicode/utf16"

	"codeberg.org/go-pdf/fpdf"
	stdfont "golang.org/x/image/font"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// pdfCanvas draws on an fpdf page. It replaces vgpdf, which embeds only one font, supports only
// Windows-1252 text and writes no metadata. pdfCanvas embeds subsets of the fonts, and
// its text is searchable.
type pdfCanvas struct {
	vg.Canvas // nil, because a figure is drawn without transforms
	doc       *fpdf.Fpdf
	theme     Theme
	known     map[string]bool // the fonts embedded so far
}

func newPDF(theme Theme) *pdfCanvas {
	size := fpdf.SizeType{Wd: theme.Width.Points(), Ht: theme.Height.Points()}
	doc := fpdf.NewCustom(&fpdf.InitType{UnitStr: "pt", Size: size})
	// Equal figures give equal files. By default, fpdf writes the fonts in a random order, and the
	// current time. It cannot omit the dates.
	doc.SetCatalogSort(true)
	doc.SetCreationDate(time.Unix(0, 0).UTC())
	doc.SetModificationDate(time.Unix(0, 0).UTC())
	doc.SetMargins(0, 0, 0)
	doc.SetAutoPageBreak(false, 0)
	doc.AddPageFormat("P", size)
	c := &pdfCanvas{doc: doc, theme: theme, known: map[string]bool{}}
	vg.Initialize(c)
	return c
}

// SetLineWidth sets the width of lines.
func (c *pdfCanvas) SetLineWidth(w vg.Length) { c.doc.SetLineWidth(w.Points()) }

// SetLineDash sets the dash pattern of lines.
func (c *pdfCanvas) SetLineDash(dashes []vg.Length, offset vg.Length) {
	lengths := moreslices.Map(dashes, vg.Length.Points)
	c.doc.SetDashPattern(lengths, offset.Points())
}

// SetColor sets the colour for subsequent drawing.
func (c *pdfCanvas) SetColor(with color.Color) {
	plain := color.NRGBAModel.Convert(with).(color.NRGBA)
	r := int(plain.R)
	g := int(plain.G)
	b := int(plain.B)
	c.doc.SetDrawColor(r, g, b)
	c.doc.SetFillColor(r, g, b)
	c.doc.SetTextColor(r, g, b)
}

// Stroke draws a line along a path.
func (c *pdfCanvas) Stroke(path vg.Path) { c.path(path, "D") }

// Fill fills a path.
func (c *pdfCanvas) Fill(path vg.Path) { c.path(path, "F") }

// at converts a point to page coordinates, in which y increases downwards.
func (c *pdfCanvas) at(p vg.Point) (x, y float64) {
	return p.X.Points(), (c.theme.Height - p.Y).Points()
}

func (c *pdfCanvas) path(path vg.Path, style string) {
	for _, part := range path {
		x, y := c.at(part.Pos)
		switch part.Type {
		case vg.MoveComp:
			c.doc.MoveTo(x, y)
		case vg.LineComp:
			c.doc.LineTo(x, y)
		case vg.ArcComp:
			const degree = 180 / math.Pi
			r := part.Radius.Points()
			c.doc.ArcTo(x, y, r, r, 0, part.Start*degree, (part.Start+part.Angle)*degree)
		case vg.CurveComp:
			x1, y1 := c.at(part.Control[0])
			x2, y2 := c.at(part.Control[1])
			c.doc.CurveBezierCubicTo(x1, y1, x2, y2, x, y)
		case vg.CloseComp:
			c.doc.ClosePath()
		}
	}
	c.doc.DrawPath(style)
}

// FillString draws text.
func (c *pdfCanvas) FillString(face font.Face, at vg.Point, text string) {
	style := ""
	if face.Font.Weight == stdfont.WeightBold {
		style = "B"
	}
	if face.Font.Style == stdfont.StyleItalic {
		style += "I"
	}
	family := strings.ToLower(string(face.Font.Variant))
	if !c.known[family+style] {
		var source bytes.Buffer
		if _, err := face.Face.WriteSourceTo(nil, &source); err != nil {
			c.doc.SetError(err)
			return
		}
		c.doc.AddUTF8FontFromBytes(family, style, source.Bytes())
		c.known[family+style] = true
	}
	c.doc.SetFont(family, style, face.Font.Size.Points())
	x, y := c.at(at)
	if !needsShaping(face, text) {
		c.doc.Text(x, y, text)
		return
	}
	// Shaped text is drawn as outlines. Invisible dots cover it and carry the characters, so
	// that it can be searched and copied.
	fillShaped(c, face, at, text)
	var actual strings.Builder
	actual.WriteString("FEFF")
	for _, unit := range utf16.Encode([]rune(text)) {
		fmt.Fprintf(&actual, "%04X", unit)
	}
	c.doc.RawWriteStr("/Span <</ActualText <" + actual.String() + ">>> BDC 3 Tr")
	c.doc.Text(x, y, strings.Repeat(".", max(1, int(textWidth(face.Font, text)/face.Width(".")))))
	c.doc.RawWriteStr("0 Tr EMC")
}

// write adds the figure's metadata and writes the PDF.
func (c *pdfCanvas) write(w io.Writer, f Figure) error {
	provenance, err := f.Provenance.xml()
	if err != nil {
		return err
	}
	c.doc.SetTitle(format.Plain(f.Title), true)
	c.doc.SetSubject(format.Plain(f.description()), true)
	c.doc.SetCreator("benchctl", true)
	c.doc.SetLang("en")
	c.doc.SetXmpMetadata(fmt.Appendf(nil, `<?xpacket begin="" id="W5M0MpCehiHzreSzNTczkc9d"?>
<x:xmpmeta xmlns:x="adobe:ns:meta/"><rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#">`+
		`<rdf:Description rdf:about="">%s</rdf:Description></rdf:RDF></x:xmpmeta>
<?xpacket end="r"?>`, provenance))
	return c.doc.Output(w)
}
