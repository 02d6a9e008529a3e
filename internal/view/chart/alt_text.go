package chart

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/format"
)

// maxSaid is the maximum number of values in a description, which is read aloud by screen
// readers.
const maxSaid = 120

// longestRepeated limits the lists in the description of a later picture, which may name all series of the chart.
const longestRepeated = 2000

// description returns the figure's alternative text.
func (f Figure) description() string {
	var said []string
	add := func(before string, texts ...string) {
		text := strings.Join(texts, "; ")
		if f.Provenance.Picture > 1 && len(text) > longestRepeated {
			text = strings.ToValidUTF8(text[:longestRepeated], "") + "… (the first part has the rest)"
		}
		if text != "" {
			said = append(said, before+withFullStop(text))
		}
	}
	for _, t := range f.Trellises {
		add("", t.Title)
		add("", t.Subtitle)
		for _, note := range t.Key {
			add(cmp.Or(note.Letter, "Shaded")+": ", note.Text)
		}
	}
	for _, p := range f.Panels {
		if len(f.Trellises) > 0 { // a long history has too many values to list them with these
			add(p.Title+": ", p.Findings...)
		}
	}
	for _, text := range f.authored() {
		add("", text)
	}
	if f.Provenance.Words == nil || !f.Provenance.Words.states(f.Subtitle) {
		add("", f.Subtitle)
	}
	add("", strings.Join(sentences(slices.Concat(f.Essentials, f.Conditions, f.SlideFooter), nil), " "))
	for _, row := range f.Table {
		add("", strings.Trim(strings.Join(row, ", "), ", "))
	}
	var panels, names []string
	labels := numbering{}
	for _, p := range f.Panels {
		label := p.named()
		if labels.number(label) == len(panels) { // only a new label gets the next number
			panels = append(panels, label)
		}
	}
	for _, s := range f.Series {
		names = append(names, s.Name())
	}
	add("Panels: ", panels...)
	add("Series: ", names...)
	said = append(said, f.values()...)
	add("", strings.Join(sentences(f.Notes, nil), " "))
	add("", f.Caption...)
	add("", f.Missing...)
	add("Warnings: ", f.Warnings...)
	add("Caveats: ", f.Caveats...)
	return strings.Join(said, "\n")
}

// authored returns the paragraphs, rows and items that an author has written.
func (f Figure) authored() (texts []string) {
	if w := f.Provenance.Words; w != nil {
		for _, text := range slices.Concat(w.Subtitle, w.Warnings, w.Footer) {
			texts = append(texts, text.String())
		}
	}
	if f.Rows != nil {
		texts = append(texts, f.Rows.Texts()...)
	}
	return texts
}

// named returns the panel's name for use in text.
func (p Panel) named() string { return strings.Trim(p.Title+", "+p.YLabel, ", ") }

// values returns a sentence for each estimate in the figure, or nil if there are too many.
func (f Figure) values() []string {
	var said []string
	for _, p := range f.Panels {
		leads := p.bars().Leads
		if leads == nil && p.bars().LeadsTitle != "" {
			leads = []string{p.bars().LeadsTitle}
		}
		for _, entry := range slices.Concat(p.Findings, leads, p.key()) {
			said = append(said, format.JoinNames(p.Title, entry)+".")
		}
		for _, m := range p.Marks {
			of, ok := m.(interface{ estimates() Estimates })
			if !ok {
				continue
			}
			for i, values := range of.estimates() {
				for place, e := range values {
					if e.N == 0 {
						continue
					}
					if len(said) == maxSaid {
						return nil
					}
					text := format.JoinNames(p.named(), f.Series[p.entry(i)].Name(), p.Place(place)) + ": " + p.Y.Unit.median(e)
					if e.Known() {
						text += fmt.Sprintf(" (%s to %s)", p.Y.Unit.measured(e.Low), p.Y.Unit.measured(e.High))
					}
					if marked, is := m.(interface{ alerts() Alerts }); is {
						text = format.JoinNames(text, marked.alerts().at(i, place))
					}
					if bars, _ := m.(Bars); bars.Captions != nil {
						text = format.JoinNames(text, bars.Captions[i][place])
					}
					said = append(said, text+".")
				}
			}
		}
	}
	return said
}

// Place returns the label of an x position.
func (p Panel) Place(i int) string {
	switch {
	case p.X == nil:
		return p.Groups[i]
	case p.X.Names == nil:
		return p.X.Unit.exact(p.X.Places[i])
	}
	return p.X.Names[i]
}
