package chart

import (
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/slide"
)

// frame lays out the texts around a figure's panels.
func (f Figure) frame(theme Theme) slide.Frame {
	s := slide.Slide{Title: f.Title, Subtitle: f.subtitle(), Number: f.number, Method: f.method(), Testbed: f.Conditions}
	if len(f.Warnings) > 0 {
		more := phrase.If(len(f.Warnings) > 1, " The report has more warnings.")
		for _, text := range wordingsOf(f.Warnings[0]) {
			s.Warning = append(s.Warning, "Warning: "+withFullStop(text)+more)
		}
		s.Warning = append(s.Warning, "The report has "+format.Count(len(f.Warnings), "warning")+" about these results.")
	}
	return s.Frame(theme.pen(), theme.Width)
}

// subtitle includes the findings. Labels omit the words that all series share, so it also has those that no other text states.
func (f Figure) subtitle() string {
	texts := append(slices.Clone(f.Findings), f.Subtitle)
	stated := strings.Join(slices.Concat(texts, []string{f.Title}, f.Conditions), " ")
	common, _ := f.labels()
	unstated := slices.DeleteFunc(strings.Split(common, ", "), func(word string) bool { return mentions(stated, word) })
	if len(unstated) > 0 && slices.ContainsFunc(f.Panels, func(p Panel) bool { return !p.hasRows() && p.Rows == nil }) {
		texts = slices.Insert(texts, 0, withFullStop(joined(unstated)))
	}
	return strings.Join(texts, " ")
}

// method returns the sentences of the footer, the most important first.
func (f Figure) method() []string {
	sentences := slices.Clone(f.SlideFooter)
	if len(sentences) == 0 {
		for _, text := range slices.Concat(f.Missing, f.Notes, f.Caveats, f.Caption) {
			sentences = append(sentences, withFullStop(warningCode.ReplaceAllString(text, "")))
		}
	}
	isClipped := func(p Panel) bool { return !p.hasRows() && p.beyond(p.scale(mostTicks)) }
	if !strings.Contains(strings.Join(sentences, " "), "arrow") && slices.ContainsFunc(f.Panels, isClipped) {
		sentences = slices.Insert(sentences, min(len(sentences), 2), "An arrow points beyond the axis.")
	}
	return sentences
}

func withFullStop(text string) string { return strings.TrimSuffix(text, ".") + "." }

// mentions reports whether a text has the words of a name, in a row.
func mentions(text, name string) bool {
	words := func(s string) string {
		isGap := func(r rune) bool { return strings.ContainsRune(" ,.:;?'()=", r) }
		return " " + strings.Join(strings.FieldsFunc(strings.ToLower(s), isGap), " ") + " "
	}
	return name == "" || strings.Contains(words(text), words(name))
}

// warningCode matches the severity and code of a warning. They appear in the chart's
// description but not in the footer.
var warningCode = regexp.MustCompile(` \[(?:[a-z]+: )?([a-z 0-9-]+)\]$`)

// wordingsOf returns a warning for readers, and then ever fewer of its clauses.
func wordingsOf(warning string) []string {
	return clauses(storename.LabelAll(warningCode.ReplaceAllString(warning, "")))
}

// clauses returns a text and then its shorter prefixes, the longest first. A prefix ends
// at the end of a sentence, at a semicolon, or before a final code in brackets. It never
// ends inside parentheses.
func clauses(text string) []string {
	const longest = 600 // no footer holds more bytes
	var all []string
	depth := 0
	for i, r := range text[:min(len(text), longest)] {
		switch r {
		case '(':
			depth++
		case ')':
			depth--
		case '[':
			if depth <= 0 && i > 0 && strings.IndexByte(text[i:], ']') == len(text)-i-1 {
				all = append(all, strings.TrimSpace(text[:i]))
			}
		case ';', '.':
			if depth <= 0 && strings.HasPrefix(text[i+1:], " ") && !strings.HasSuffix(text[:i], "et al") {
				all = append(all, text[:i])
			}
		}
	}
	all = append(all, text)
	slices.Reverse(all)
	return all
}
