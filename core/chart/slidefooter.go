package chart

import (
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/core/format"
)

// textLine collects texts for as long as they fit one line.
type textLine struct {
	style draw.TextStyle
	width vg.Length
	text  string
}

// add appends the first of the alternatives that fits, and reports whether one did.
func (l *textLine) add(alternatives ...string) bool {
	for _, text := range alternatives {
		if l.text != "" {
			text = l.text + separator + text
		}
		line, fits := oneLine(l.style, text, l.width)
		if fits {
			l.text = line
			return true
		}
	}
	return false
}

// slideFooter lays out the lines that [Figure.SlideFooter] describes. The facts share their second line
// with the other texts. Outside the slide preset, they get it to themselves if one would be omitted.
func (f Figure) slideFooter(theme Theme, width vg.Length) footer {
	first, overflow := fillLine(theme, width, f.SlideFooter)
	c := f.closingLine(theme, width, overflow)
	c.above = []string{first}
	isOmitted := func(fact string) bool { return !strings.Contains(c.notes, fact) }
	if theme.shrinks || !slices.ContainsFunc(overflow, isOmitted) {
		return c
	}
	second, overflow := fillLine(theme, width, overflow)
	c = f.closingLine(theme, width, overflow)
	c.above = slices.DeleteFunc([]string{first, second}, func(line string) bool { return line == "" })
	return c
}

// fillLine returns a line with the texts that fit, and the other texts.
func fillLine(theme Theme, width vg.Length, texts []string) (_ string, overflow []string) {
	line := textLine{style: theme.Caption, width: width}
	for _, text := range texts {
		if !line.add(text) {
			overflow = append(overflow, text)
		}
	}
	return line.text, overflow
}

// closingLine is like [Figure.lastSlideLine], and states the number of omitted texts.
func (f Figure) closingLine(theme Theme, width vg.Length, overflow []string) footer {
	c, omitted := f.lastSlideLine(theme, width, overflow)
	if omitted > 0 {
		const manyNotes = 99
		reserved := theme.Caption.Width(referToReport(manyNotes)) + 2*theme.Caption.Font.Size
		c, omitted = f.lastSlideLine(theme, max(width-reserved, width/2), overflow)
	}
	if omitted > 0 {
		c.notes = strings.TrimPrefix(c.notes+separator+referToReport(omitted), separator)
	}
	return c
}

func referToReport(notes int) string { return format.Count(notes, "more note") + " in the report" }

// lastSlideLine lays out the first warning and the texts that fit after it, and counts the other texts.
func (f Figure) lastSlideLine(theme Theme, width vg.Length, facts []string) (c footer, omitted int) {
	c.warning, c.warningStyle = f.warning(theme.Warning, width)
	line := textLine{style: theme.Caption, width: width - c.indent()}
	for _, text := range slices.Concat(f.Missing, facts, f.Notes) {
		if !line.add(clauses(strings.TrimSuffix(text, "."))...) {
			omitted++
		}
	}
	shown := 0
	for _, text := range f.Caveats { // a minor caveat must not take the place of a more important one
		if !line.add(clauses(warningCode.ReplaceAllString(text, ""))...) {
			break
		}
		shown++
	}
	omitted += len(f.Caveats) - shown
	if omitted == 0 && len(f.Caption) > 0 {
		line.add(f.Caption[0])
	}
	c.notes = line.text
	return c, omitted
}

// withOneLineBelowTitle keeps the findings that fit one line, or else the sentences of the subtitle that do. The
// first is never cut. The rest moves to the footer, where a subtitle's first sentence is a fact because it names the conditions.
func (f Figure) withOneLineBelowTitle(theme Theme, width vg.Length) Figure {
	const leastScale = 0.85
	var subtitle []string
	for sentence := range strings.SplitSeq(strings.TrimSuffix(strings.TrimSpace(f.Subtitle), "."), ". ") {
		if sentence != "" {
			subtitle = append(subtitle, sentence+".")
		}
	}
	fitting := func(style draw.TextStyle, texts []string) (n int) {
		n = min(len(texts), 1)
		for n < len(texts) && leastScale*style.Width(written(style, strings.Join(texts[:n+1], " "))) <= width {
			n++
		}
		return n
	}
	found := fitting(findingStyle(theme), f.Findings)
	said := 0
	if found == 0 {
		said = fitting(theme.Subtitle, subtitle)
	}
	f.Notes = slices.Concat(f.Findings[found:], subtitle[said:], f.Notes)
	if found > 0 && len(subtitle) > 0 {
		f.Notes = slices.Delete(f.Notes, len(f.Findings)-found, len(f.Findings)-found+1)
		f.SlideFooter = slices.Insert(slices.Clone(f.SlideFooter), 1, strings.TrimSuffix(subtitle[0], "."))
	}
	f.Findings = f.Findings[:found]
	f.ListFindings = false
	f.Subtitle = strings.Join(subtitle[:said], " ")
	return f
}
