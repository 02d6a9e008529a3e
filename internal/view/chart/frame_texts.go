package chart

import (
	"slices"
	"strings"

	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// This file sorts the texts of a figure into words and marks. It chooses them for the width of a slide, so
// every theme draws the same sentences.

// The limits, in lines of a slide.
const (
	footerLines  = 2
	warningLines = 4
	missingLines = 2
)

// WithWords returns the figure with other words, or with none if they are zero. They are drawn in full, and the
// marks stay. Call it before [Figure.Pictures], because the words decide how much room the drawing has.
func (f Figure) WithWords(words Words) Figure {
	f.Provenance.Words = &words
	if words.Title != nil {
		f.Title = words.Title.String()
	}
	return f
}

// Draft holds the sentences that a figure's picture has unless other words replace its own.
type Draft struct {
	Red    []string // above the drawing
	Notes  []string // the marks below it
	Footer []string
}

// Draft returns the sentences of the figure's own frame.
func (f Figure) Draft() Draft {
	f.Provenance.Words = nil
	kept := f.marks()
	return Draft{Red: kept.red, Notes: kept.notes, Footer: f.footer(f.ownSubtitle(), kept)}
}

func (f Figure) ownSubtitle() string {
	return strings.Join([]string{f.sharedWords(), f.firstTrellis().Subtitle, f.Subtitle, f.describeScales()}, " ")
}

// frame returns what surrounds a figure's drawing.
func (f Figure) frame() frame {
	all := frame{marks: f.marks(), number: f.number}
	if f.inDeck() {
		all.number = format.Integer(f.Provenance.InDeck.Number)
	}
	if f.Provenance.Words != nil {
		all.Words = *f.Provenance.Words
		all.Warnings = nil
		for _, text := range f.Provenance.Words.Warnings {
			if !slices.Contains(all.marks.red, text.String()) {
				all.Warnings = append(all.Warnings, text)
			}
		}
		return all
	}
	all.Title = SlidePreset.limited(SlidePreset.Title, f.Title)
	all.Subtitle = []slide.Text{SlidePreset.limited(SlidePreset.Subtitle, f.ownSubtitle())}
	all.Footer = []slide.Text{slide.Plain(strings.Join(f.footer(f.ownSubtitle(), all.marks), " "))}
	return all
}

// limited cuts a text that would leave no room for the drawing.
func (t Theme) limited(style draw.TextStyle, text string) slide.Text {
	lines := t.flow(style, []string{text})
	if len(lines) < maxTextLines {
		return slide.Plain(strings.TrimSpace(strings.ReplaceAll(text, "\n", " ")))
	}
	return slide.Plain(strings.Join(lines, " "))
}

func (f Figure) inDeck() bool { return f.Provenance.InDeck.Number > 0 }

// hasPlainCautions reports whether the cautions are notes. A chart that an author adds to a deck keeps them red.
func (f Figure) hasPlainCautions() bool {
	return f.Provenance.InDeck.Drafted || f.inDeck() && f.Provenance.Words == nil
}

// states reports whether the subtitle repeats a sentence, so that it need not be drawn twice.
func (w Words) states(sentence string) bool {
	wanted := strings.ToLower(strings.TrimSuffix(sentence, "."))
	return slices.ContainsFunc(w.Subtitle, func(text slide.Text) bool { return strings.Contains(strings.ToLower(text.String()), wanted) })
}

// marks returns the sentences that stay with the drawing. A draft keeps its red for the warnings that invalidate a result.
func (f Figure) marks() marks {
	var red, cautions []string
	for _, text := range f.Warnings {
		if f.hasPlainCautions() && slices.Contains(f.Cautions, text) {
			cautions = append(cautions, text)
		} else {
			red = append(red, text)
		}
	}
	red = limitWarnings(SlidePreset.Warning, f.wordWarnings(red))
	notes := limitWarnings(SlidePreset.Caption, f.wordWarnings(cautions))
	for _, text := range f.Caveats {
		notes = append(notes, f.Wordings[text])
	}
	notes = append(notes, f.word(f.Essentials, withFullStop)...)
	if f.Provenance.Words != nil {
		notes = append(notes, format.JoinNames(f.heading...), f.sharedWords(), f.firstTrellis().Shows)
		for _, text := range f.SubtitleMarks {
			if !f.Provenance.Words.states(text) {
				notes = append(notes, text)
			}
		}
		notes = append(notes, f.describeScales(), format.If(f.unaligned, scalesDiffer))
	}
	notes = append(notes, f.Notes...)
	if slices.ContainsFunc(f.Panels, func(p Panel) bool { return !p.hasRows() && p.beyond(p.scale(maxTicks)) }) {
		notes = append(notes, "An arrow points beyond the axis")
	}
	missing := f.word(f.Missing, format.Capitalize)
	if linesOf(SlidePreset.Caption, missing) > missingLines {
		missing = append(fit(SlidePreset.Caption, 1, missing, nil), "The file's description lists all that is not drawn.")
	}
	return marks{red, sentences(append(notes, missing...), red)}
}

// RedLine returns the sentences of all warnings.
func (f Figure) RedLine() []string { return f.wordWarnings(f.Warnings) }

func (f Figure) wordWarnings(warnings []string) []string {
	return f.word(warnings, func(text string) string { return "Warning: " + text })
}

// word returns the sentences that are drawn for some texts.
func (f Figure) word(texts []string, withoutWording func(string) string) (worded []string) {
	for _, text := range texts {
		short, has := f.Wordings[text]
		if !has {
			short = withoutWording(text)
		}
		worded = append(worded, short)
	}
	return sentences(worded, nil)
}

// sentences returns each text once and with a full stop, unless it is empty or already said.
func sentences(texts, said []string) (all []string) {
	for _, text := range texts {
		sentence := withFullStop(text)
		if text != "" && !slices.Contains(all, sentence) && !slices.Contains(said, sentence) {
			all = append(all, sentence)
		}
	}
	return all
}

// limitWarnings counts the warnings that would displace the drawing. The first always stays.
func limitWarnings(style draw.TextStyle, all []string) []string {
	room := max(warningLines, linesOf(style, all[:min(len(all), 1)]))
	shown := fit(style, room, all, nil)
	if len(shown) < len(all) {
		return append(shown, "The file's description has "+format.Count(len(all)-len(shown), "more warning")+".")
	}
	return shown
}

// footer returns the conditions that fit, after the details for which there is still room.
func (f Figure) footer(subtitle string, kept marks) []string {
	said := slices.Concat(kept.red, kept.notes, f.Essentials)
	if f.inDeck() {
		isInSubtitle := func(text string) bool { return strings.Contains(subtitle, text) }
		return slices.DeleteFunc(sentences(f.Provenance.InDeck.Footer, said), isInSubtitle)
	}
	conditions := fit(SlidePreset.Caption, footerLines, sentences(f.Conditions, said), nil)
	room := max(f.footerRoom(kept), linesOf(SlidePreset.Caption, conditions))
	details := fit(SlidePreset.Caption, room, sentences(f.SlideFooter, slices.Concat(said, conditions)), conditions)
	return append(details, conditions...)
}

// footerRoom returns the lines that dispensable sentences may fill. They share them with the marks below the drawing.
func (f Figure) footerRoom(kept marks) int {
	room := footerLines - linesOf(SlidePreset.Caption, kept.notes)
	if f.Brief == nil && !f.inDeck() { // a chart that is no slide can spare a line
		room++
	}
	return min(room, footerLines)
}

// FitsFooter reports whether the footer has room for some sentences.
func (f Figure) FitsFooter(footer []string) bool {
	return linesOf(SlidePreset.Caption, footer) <= f.footerRoom(f.marks())
}

// fit returns those candidates that fit maxLines lines if the sentences of `end` follow them. The result excludes `end`.
func fit(style draw.TextStyle, maxLines int, candidates, end []string) (kept []string) {
	for _, text := range candidates {
		if linesOf(style, slices.Concat(kept, []string{text}, end)) <= maxLines {
			kept = append(kept, text)
		}
	}
	return kept
}

func linesOf(style draw.TextStyle, sentences []string) int {
	return len(SlidePreset.flow(style, sentences))
}

// statesConditions reports whether benchctl built the figure. Its texts then cover all that its series have in common.
func (f Figure) statesConditions() bool { return f.Provenance.Kind != "" }

// sharedWords returns a sentence with the words that the labels omit because all series have them, or "".
func (f Figure) sharedWords() string {
	hasLineLabels := func(p Panel) bool { return !p.hasRows() && p.Rows == nil }
	if (f.statesConditions() && !f.limited) || !slices.ContainsFunc(f.Panels, hasLineLabels) {
		return ""
	}
	common, _ := f.labels()
	stated := slices.Concat(f.stated, f.heading)
	words := format.JoinNames(slices.DeleteFunc(common, func(word string) bool { return slices.Contains(stated, word) })...)
	if words == "" {
		return ""
	}
	return withFullStop(words)
}

func withFullStop(text string) string { return strings.TrimSuffix(text, ".") + "." }
