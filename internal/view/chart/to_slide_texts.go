package chart

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// frame lays out the texts around a figure's panels.
func (f Figure) frame(theme Theme) slide.Frame {
	s := slide.Slide{Title: f.Title, Number: f.number, Facts: f.facts(), KeepDetails: f.Brief == nil && f.drawsRanges()}
	inDeck := f.Provenance.InDeck
	if inDeck.Number > 0 {
		s.Number = format.Integer(inDeck.Number)
		s.Facts = slices.DeleteFunc(s.Facts, func(fact slide.Fact) bool { return fact.Role > slide.Warning })
		for i := range s.Facts {
			for _, text := range inDeck.Moved {
				s.Facts[i].Text = strings.Replace(s.Facts[i].Text, text, "", 1)
			}
		}
		for _, text := range inDeck.Footer {
			s.Facts = append(s.Facts, slide.Fact{Role: slide.Note, Text: text})
		}
	}
	return s.Frame(theme.pen(), theme.Width)
}

// Footnotes returns the sentences that a deck has in its small print, except the conditions. It moves the
// cautions and the end of a long subtitle there. The details are dispensable.
func (f Figure) Footnotes() (moved, notes, details []string) {
	s := slide.Slide{Facts: f.facts()}
	f.Warnings = slices.DeleteFunc(slices.Clone(f.Warnings), func(text string) bool { return !slices.Contains(f.Cautions, text) })
	return append(f.RedLine(), s.Overflow(SlidePreset.pen())...), s.Notes(), s.Texts(slide.Detail)
}

// RedLine returns the sentences that are drawn in red.
func (f Figure) RedLine() []string { return slide.Slide{Facts: f.facts()}.Texts(slide.Warning) }

// FitsFooter reports whether some sentences fit the footer of a slide in a deck.
func FitsFooter(sentences []string) bool { return slide.FitsFooter(SlidePreset.pen(), sentences) }

// drawsRanges reports whether whiskers show the range of the runs, which the footer must then explain.
func (f Figure) drawsRanges() bool {
	isRanged := func(p Panel) bool {
		bars, _ := firstMark[Bars](p)
		lines, _ := firstMark[Lines](p)
		return bars.Ranges || lines.Ranges
	}
	return !f.Single() && slices.ContainsFunc(f.Panels, isRanged)
}

// facts returns the sentences of the subtitle, the red line and the footer.
func (f Figure) facts() (facts []slide.Fact) {
	add := func(role slide.Role, texts ...string) {
		for _, text := range texts {
			if text != "" && role != slide.Subject {
				text = withFullStop(text)
			}
			facts = append(facts, slide.Fact{Role: role, Text: text})
		}
	}
	add(slide.Subject, f.sharedWords())
	if len(f.Trellises) > 0 {
		add(slide.Subject, f.Trellises[0].Subtitle)
	}
	add(slide.Subject, f.Subtitle, f.describeScales())
	for _, text := range f.Warnings {
		add(slide.Warning, f.wording(text, "Warning: "+text))
	}
	for _, text := range f.Caveats {
		add(slide.Note, f.wording(text, ""))
	}
	add(slide.Note, f.Notes...)
	if slices.ContainsFunc(f.Panels, func(p Panel) bool { return !p.hasRows() && p.beyond(p.scale(mostTicks)) }) {
		add(slide.Note, "An arrow points beyond the axis")
	}
	for _, text := range f.Missing {
		add(slide.Note, f.wording(text, text))
	}
	add(slide.Detail, f.SlideFooter...)
	if !f.statesConditions() && len(f.SlideFooter) == 0 {
		add(slide.Detail, slices.Concat(f.Caveats, f.Caption)...)
	}
	add(slide.Condition, f.Conditions...)
	return facts
}

// wording returns the sentence that is drawn for a text.
func (f Figure) wording(text, otherwise string) string {
	short, has := f.Wordings[text]
	if !has {
		return otherwise
	}
	return short
}

// statesConditions reports whether benchctl built the figure. Its texts then cover all that its series have in common.
func (f Figure) statesConditions() bool { return f.Provenance.Kind != "" }

// sharedWords returns a sentence with the words that the labels omit because all series have them, or "".
func (f Figure) sharedWords() string {
	if f.statesConditions() && !f.limited || !slices.ContainsFunc(f.Panels, func(p Panel) bool { return !p.hasRows() && p.Rows == nil }) {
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
