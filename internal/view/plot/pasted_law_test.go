package plot

import (
	"bytes"
	"encoding/xml"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// svgElement is an element of an SVG file.
type svgElement struct {
	XMLName    xml.Name
	Attributes []xml.Attr   `xml:",any,attr"`
	Children   []svgElement `xml:",any"`
}

func (e svgElement) attribute(name string) string {
	for _, a := range e.Attributes {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

func renderedSVG(t *testing.T, f chart.Figure, theme chart.Theme) (file []byte, root svgElement) {
	t.Helper()
	var b bytes.Buffer
	if err := f.Render(&b, chart.SVG, theme); err != nil {
		t.Fatal(err)
	}
	if err := xml.Unmarshal(b.Bytes(), &root); err != nil {
		t.Fatal(err)
	}
	return b.Bytes(), root
}

// DOMPurify 3.5 keeps these by default, among others.
var (
	keptElements   = strings.Fields("svg title desc metadata g path text")
	keptAttributes = strings.Fields("xmlns role width height viewBox transform d style fill x y font-family font-size font-weight textLength lengthAdjust")
)

// checkKept fails the test unless a sanitiser keeps all that an element draws, and its text is visible.
func checkKept(t *testing.T, e svgElement) {
	t.Helper()
	name := e.XMLName.Local
	if !slices.Contains(keptElements, name) {
		t.Fatalf("a sanitiser may remove <%s>", name)
	}
	for _, a := range e.Attributes {
		if !slices.Contains(keptAttributes, a.Name.Local) {
			t.Fatalf("a sanitiser may remove %s from <%s>", a.Name.Local, name)
		}
	}
	if name == "text" && !strings.HasPrefix(e.attribute("fill"), "#") {
		t.Fatalf("a text has no colour: %v", e.Attributes)
	}
	if name == "metadata" { // it draws nothing
		return
	}
	for _, child := range e.Children {
		checkKept(t, child)
	}
}

func TestLawEveryKindSurvivesBeingPasted(t *testing.T) {
	const columnWidth, minSize = 85 / 25.4 * 72, 7 // in points
	for name, f := range everyKind(t) {
		t.Run(name, func(t *testing.T) {
			_, wide := renderedSVG(t, f, chart.Slide)
			checkKept(t, wide)
			file, column := renderedSVG(t, f, chart.ColumnPreset)
			checkKept(t, column)
			width, err := strconv.ParseFloat(strings.Fields(column.attribute("viewBox"))[2], 64)
			if err != nil {
				t.Fatal(err)
			}
			for _, text := range slidetest.Texts(t, name, file) {
				size := text.Size * columnWidth / width
				if size < minSize || text.X < 0 || text.X+text.Length > width {
					t.Errorf("in a column, %+v has %.1f points, and must end by %v", text, size, width)
				}
			}
		})
	}
}
