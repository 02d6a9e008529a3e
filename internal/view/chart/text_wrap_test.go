package chart

import (
	"bytes"
	"encoding/xml"
	"strings"
	"testing"
	"unicode/utf8"

	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"

	"github.com/benchctl/benchctl/internal/text/format"
)

// countingHandler counts the bytes of text that are measured.
type countingHandler struct {
	text.Handler
	bytes *int
}

func (h countingHandler) Box(line string, f font.Font) (width, height, depth vg.Length) {
	*h.bytes += len(line)
	return h.Handler.Box(line, f)
}

func TestLongNamesAreMeasuredInLinearTime(t *testing.T) {
	const length, width = 5000, 300
	name := strings.Repeat("n", length)
	for what, layOut := range map[string]func(Theme){
		"elided":  func(theme Theme) { elided(theme.Label, name, width) },
		"wrapped": func(theme Theme) { wrapped(theme.Label, name, width, 4) },
		"label":   func(theme Theme) { wrapName(theme.Label, name, width) },
	} {
		theme, measured := Page, 0
		theme.Label.Handler = countingHandler{theme.Label.Handler, &measured}
		if layOut(theme); measured < length || measured > 10*length {
			t.Errorf("%s: measured %d bytes for a name of %d", what, measured, length)
		}
	}
	short := elided(Page.Label, name, width)
	if Page.Label.Width(short) > width || Page.Label.Width(short+"n") <= width {
		t.Errorf("%q is not the longest text that fits", short)
	}
}

func TestChartsEscapeInvalidText(t *testing.T) {
	long := strings.Repeat("\xe9", 200)
	f := Figure{
		Title: "a\x1b\u202e caf\xe9", Subtitle: "\xf0", Series: seriesOf([]string{"a" + long, "b" + long}),
		Panels: []Panel{{Groups: []string{"\xff"}, Marks: []Mark{Bars{Estimates: Estimates{{estimate(1, 0.1)}, {estimate(2, 0.1)}}}}}},
	}
	var svg, pdf bytes.Buffer
	if err := f.Render(&pdf, PDF, Page); err != nil {
		t.Fatal(err)
	}
	if err := f.Render(&svg, SVG, Page); err != nil {
		t.Fatal(err)
	}
	var parsed struct {
		Title string `xml:"title"`
	}
	if err := xml.Unmarshal(svg.Bytes(), &parsed); err != nil || parsed.Title != `a\x1b\u202e caf\xe9` {
		t.Errorf("the title is %q: %v", parsed.Title, err)
	}
	if !utf8.Valid(svg.Bytes()) || bytes.ContainsFunc(svg.Bytes(), format.Steers) {
		t.Error("the SVG has invalid UTF-8 or control characters")
	}
}
