package deck

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// This file divides the small print of a deck between the footers and the method.

// The method's rows, after one for each store.
const (
	testBedRow = "Test bed"
	notesRow   = "Notes"
)

// remark is a sentence of the small print.
type remark struct {
	row  string // of the method; empty if a store's row says the same
	text string
}

// smallPrint holds the remarks of a deck, each with its slides.
type smallPrint struct {
	remarks []remark
	slides  map[remark][]*deckSlide
	stores  []string // their rows
}

func (p *smallPrint) add(s *deckSlide, r remark) {
	if p.slides[r] == nil {
		p.remarks = append(p.remarks, r)
	}
	if !slices.Contains(p.slides[r], s) {
		p.slides[r] = append(p.slides[r], s)
	}
}

// divideSmallPrint fills the footers and the method's slide. A remark that concerns only one slide goes into its footer
// if it fits. The method gets all other remarks. The marks of a slide do not move.
func divideSmallPrint(deck []*deckSlide) {
	method := slices.IndexFunc(deck, func(s *deckSlide) bool { return s.name == methodName })
	p := smallPrint{slides: map[remark][]*deckSlide{}}
	own := map[*deckSlide][]remark{}
	for _, s := range deck {
		own[s] = s.footnotes()
		for _, r := range own[s] {
			p.add(s, r)
		}
		p.addConditions(s)
	}
	for i, s := range deck {
		inDeck := &s.figure.Provenance.InDeck
		*inDeck = chart.InDeck{Number: i + 1}
		if i == 0 {
			inDeck.Footer = s.opening()
		}
		for _, r := range own[s] {
			footer := append(slices.Clone(inDeck.Footer), r.text)
			goesToMethod := method >= 0 && (len(p.slides[r]) > 1 || len(strings.Fields(strings.Join(footer, " "))) > maxFooterWords)
			if !goesToMethod && !slices.Contains(inDeck.Footer, r.text) && s.figure.FitsFooter(footer) {
				inDeck.Footer = footer
				p.slides[r] = slices.DeleteFunc(p.slides[r], func(other *deckSlide) bool { return other == s })
			}
		}
	}
	if method >= 0 {
		f := &deck[method].figure
		f.Title = "How was this measured?"
		f.Subtitle = "A store's row names each setting that is not its server's default."
		f.Table = p.table()
	}
}

// maxFooterWords keeps a draft short.
const maxFooterWords = 16

// fitsOneSlide reports whether a figure has one page with the footer of a deck.
func fitsOneSlide(f chart.Figure) bool {
	f.Provenance.InDeck = chart.InDeck{Number: 1, Footer: []string{"This stands for a footer of one line."}}
	return len(f.Pictures()) == 1
}

// opening returns the read mode and the value size, which the first slide of a deck states.
func (s *deckSlide) opening() []string {
	if s.experiment == 0 {
		return nil
	}
	further := []condition.Kind{condition.Reads}
	if s.workloads[0].AboutSizing() { // other charts have it in their subtitle
		further = append(further, condition.Values)
	}
	stated := condition.Of(s.workloads[0])
	return stated.Essential(further...).Without(stated.Essential()).Sentences()
}

// footnotes returns the sentences that a slide's footer may have, the most important first.
func (s *deckSlide) footnotes() (remarks []remark) {
	details := slices.Clone(s.figure.SlideFooter)
	if s.experiment == 0 && s.name != decisionName { // the method has the conditions of the others
		details = slices.Concat(s.figure.Conditions, details)
	}
	for _, w := range s.workloads {
		stated := condition.Of(w)
		for _, text := range stated.Without(stated.Essential()).Texts(condition.Settings, condition.Members, condition.Tuning) {
			remarks = append(remarks, remark{text: text + "."})
		}
		load := stated.Texts(condition.Load)
		if w.AboutSizing() { // its subtitle names the workload
			load = stated.Texts(condition.Mix, condition.Values)
		}
		if len(load) > 0 {
			details = slices.Insert(details, 0, "Workload: "+strings.Join(load, ", ")+".")
		}
	}
	for _, text := range details {
		if text != "" {
			remarks = append(remarks, remark{row: notesRow, text: text})
		}
	}
	return remarks
}

// addConditions adds the stores and the test bed of a slide.
func (p *smallPrint) addConditions(s *deckSlide) {
	for _, w := range s.workloads {
		stated := condition.Of(w)
		for _, store := range stated.Only(condition.Version) {
			if !slices.Contains(p.stores, store.Text) {
				p.stores = append(p.stores, store.Text)
			}
			p.add(s, remark{row: store.Text})
			for _, text := range describeStore(w, stated, store.Store) {
				p.add(s, remark{row: store.Text, text: text})
			}
		}
		p.add(s, remark{row: testBedRow})
		for _, text := range stated.Texts(condition.Origin, condition.Placement, condition.Period, condition.Memory, condition.Clients) {
			p.add(s, remark{row: testBedRow, text: text})
		}
		for _, f := range stated.Only(condition.Reads) {
			if f.Store == "" {
				p.add(s, remark{row: notesRow, text: format.Capitalize(f.Text) + "."})
			}
		}
	}
}

// describeStore returns the settings of a store, and what a reader must know about it.
func describeStore(w *concluded.Workload, stated condition.Statement, store string) []string {
	texts := condition.Departures(w, store)
	for _, f := range stated.Only(condition.Settings, condition.Members, condition.Writes, condition.Reads, condition.Failover) {
		if f.Store == store {
			texts = append(texts, f.Text)
		}
	}
	return texts
}

// table has a row for each store, for the test bed, and for the notes on the same slides.
func (p *smallPrint) table() [][]string {
	table := [][]string{{"", ""}}
	for _, row := range append(slices.Clone(p.stores), testBedRow) {
		var sentences []string
		scopes, texts := p.byScope(row)
		for _, scope := range scopes {
			sentences = append(sentences, format.If(scope != "", scope+": ")+strings.Join(texts[scope], "; ")+".")
		}
		text := strings.Join(sentences, " ")
		if row != testBedRow { // it may begin with the name of a setting
			table = append(table, []string{row, text})
		} else if text != "" {
			table = append(table, []string{row, format.Capitalize(text)})
		}
	}
	scopes, texts := p.byScope(notesRow)
	for _, scope := range scopes {
		table = append(table, []string{cmp.Or(scope, notesRow), strings.Join(texts[scope], " ")})
	}
	return table
}

// byScope groups the texts of a row by the names of their slides. Those that hold for all come first.
func (p *smallPrint) byScope(row string) (scopes []string, texts map[string][]string) {
	texts = map[string][]string{}
	for _, r := range p.remarks {
		if r.row == row && r.text != "" && len(p.slides[r]) > 0 {
			scope := p.nameSlides(r)
			texts[scope] = append(texts[scope], r.text)
		}
	}
	return slices.Sorted(maps.Keys(texts)), texts
}

// nameSlides names the slides of a remark, or returns "" if it holds for all that its row concerns. Numbers
// would be wrong as soon as the author moved a slide.
func (p *smallPrint) nameSlides(r remark) string {
	all := p.slides[remark{row: r.row}]
	if r.row == notesRow {
		all = p.slides[remark{row: testBedRow}]
	}
	lacks := func(s *deckSlide) bool { return !slices.Contains(p.slides[r], s) }
	if len(all) > 0 && !slices.ContainsFunc(all, lacks) {
		return ""
	}
	var names []string
	for _, s := range p.slides[r] {
		names = append(names, s.name)
	}
	return "For " + finding.List(names)
}
