// Package slidetest checks that a rendered slide can be shown as it is.
package slidetest

import (
	"encoding/xml"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Text is a line of text on a slide.
type Text struct {
	X      float64 `xml:"x,attr"`
	Y      float64 `xml:"y,attr"` // of the baseline, from the top
	Size   float64 `xml:"font-size,attr"`
	Length float64 `xml:"textLength,attr"`
	Fill   string  `xml:"fill,attr"`
	Text   string  `xml:",chardata"`
}

func (t Text) overlaps(other Text) bool {
	const ascent, descent = 0.73, 0.2
	beside := t.X+t.Length <= other.X || other.X+other.Length <= t.X
	apart := t.Y+descent*t.Size <= other.Y-ascent*other.Size || other.Y+descent*other.Size <= t.Y-ascent*t.Size
	return !beside && !apart
}

var (
	// Percentiles, versions and names are no results. A version with two parts counts only after a name in parentheses.
	notANumber = regexp.MustCompile(`\bp\d+(\.\d+)?\b|\d+\.\d+\.\d+|\([A-Za-z][\w-]* \d+\.\d+\)|[A-Za-z][\w/-]*\d[\w/-]*`)
	number     = regexp.MustCompile(`\d[\d,.]*`)
	jargon     = regexp.MustCompile(`(?i)no clear leader|\bmembers\b|nats-server|NaN|\bInf\b|…(?:$|[^)])`) // "…)" ends a hash
)

// Texts returns the lines of text in an SVG, and fails the test if there are none.
func Texts(t testing.TB, name string, svg []byte) []Text {
	t.Helper()
	var document struct {
		Texts []Text `xml:"g>text"`
	}
	err := xml.Unmarshal(svg, &document)
	if err != nil || len(document.Texts) == 0 {
		t.Fatalf("%s has no texts: %v", name, err)
	}
	return document.Texts
}

// The limits of the small print, in lines. Only very long names and the failover of a sizing need more than four.
const (
	maxFooter     = 2
	maxSmallPrint = 6 // the footer and the marks
)

// footerFill is the colour that tells the footer from the marks above it.
const footerFill = "#595959"

// Check fails the test unless an SVG in the slide preset keeps the rules of a slide. It returns the texts, of which the first is the title.
func Check(t testing.TB, name string, svg []byte) (texts []string) {
	t.Helper()
	texts = checkLayout(t, name, svg, 1, maxFooter)
	checkTitle(t, name, texts[0])
	return texts
}

// CheckFinding is like [Check] for the table of a review. Its title is the whole finding, whose lines it joins, and
// its footer includes the marks.
func CheckFinding(t testing.TB, name string, svg []byte) (texts []string) {
	t.Helper()
	return checkLayout(t, name, svg, 3, maxSmallPrint)
}

func checkLayout(t testing.TB, name string, svg []byte, maxTitleLines, maxFooterLines int) (texts []string) {
	t.Helper()
	const width, height, margin, titleSize, footerSize = 1280, 720, 48, 32, 16
	all := Texts(t, name, svg)
	footer, smallPrint := 0, 0
	for i, text := range all {
		continuesTitle := i > 0 && i < maxTitleLines && text.Size == titleSize
		if continuesTitle {
			texts[0] += " " + text.Text
		} else {
			texts = append(texts, text.Text)
		}
		switch {
		case (text.Size == titleSize) != (i == 0 || continuesTitle):
			t.Errorf("%s: the title is not in the first %d lines: %+v", name, maxTitleLines, text)
		case !slices.Contains([]float64{footerSize, 18, 20, 22, titleSize}, text.Size):
			t.Errorf("%s: %+v has a size of its own", name, text)
		case text.X < margin-1 || text.X+text.Length > width-margin+3 || text.Y < text.Size || text.Y > height-footerSize:
			t.Errorf("%s: %+v crosses the margin", name, text)
		case jargon.MatchString(text.Text):
			t.Errorf("%s has %q", name, text.Text)
		}
		other := slices.IndexFunc(all[:i], text.overlaps)
		if other >= 0 {
			t.Errorf("%s: %+v overlaps %+v", name, text, all[other])
		}
		if text.Size == footerSize && text.X <= margin+1 {
			smallPrint++
			if text.Fill == footerFill {
				footer++
			}
			if slices.ContainsFunc(all, func(other Text) bool { return other.Size > footerSize && other.Y > text.Y }) {
				t.Errorf("%s has small print above the data: %+v", name, text)
			}
		}
	}
	if footer > maxFooterLines || smallPrint > maxSmallPrint {
		t.Errorf("%s has a footer of %d lines, and %d lines of marks", name, footer, smallPrint-footer)
	}
	return texts
}

func checkTitle(t testing.TB, name, title string) {
	t.Helper()
	claim := titledSetup.ReplaceAllString(title, "")
	if len(number.FindAllString(notANumber.ReplaceAllString(claim, ""), -1)) > 2 {
		t.Errorf("%s: the title %q has more than two numbers", name, title)
	}
}

// Contains reports whether some text has a part.
func Contains(texts []string, part string) bool {
	return strings.Contains(strings.Join(texts, " "), part)
}

// titledSetup matches the words with which a title names its setup. Their counts are no results.
var titledSetup = regexp.MustCompile(` in (at least )?\d+ of \d+ setups|^(On|With|For|In) .*, `)
