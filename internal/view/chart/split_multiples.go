package chart

import (
	"slices"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// multiplied splits a figure that has too many series into small multiples, for a page that cannot have parts.
func (f Figure) multiplied() Figure {
	if f.fitsPanel() {
		return f
	}
	by, _, cut := groupSeries(f.Series, nil)
	if cut {
		return f
	}
	return f.multiples(by)
}

// multiples makes a small multiple for each value of the words at the given indexes.
func (f Figure) multiples(by []int) Figure {
	var titles []string    // one per multiple
	var members [][]int    // the series of each multiple
	var left []Series      // the series without these words
	entries := numbering{} // of `left`, by name
	at := make([]int, len(f.Series))
	for i, s := range f.Series {
		words, rest := s.split(by)
		title := format.JoinNames(words...)
		multiple := slices.Index(titles, title)
		if multiple < 0 {
			multiple = len(titles)
			titles, members = append(titles, title), append(members, nil)
		}
		members[multiple] = append(members[multiple], i)
		at[i] = entries.number(rest.Name())
		if at[i] == len(left) {
			left = append(left, rest)
		}
	}
	if f.Columns == 0 && len(f.Panels) > 1 {
		f.Columns = len(f.Panels) // a row for each multiple
	}
	panels := f.Panels
	f.Panels, f.Series = nil, left
	for m, title := range titles {
		if title == "" {
			title = "others" // series that do not have the word
		}
		for _, p := range panels {
			other := p.withSeries(members[m])
			other.Title = format.JoinNames(p.Title, title)
			other.series = chosen(at, members[m])
			f.Panels = append(f.Panels, other)
		}
	}
	return f
}

// split separates a series name into the words at the given indexes and the rest.
func (s Series) split(by []int) (words []string, rest Series) {
	s.Words = slices.Clone(s.Words)
	for i, word := range s.Words {
		if slices.Contains(by, i) && word != "" {
			words = append(words, word)
			s.Words[i] = ""
		}
	}
	return words, s
}

// dividing returns the indexes of the words that vary between series, except the store.
func dividing(series []Series) []int {
	var words []int
	if len(series) == 0 {
		return nil
	}
	for i, word := range series[0].Words {
		differs := func(s Series) bool { return s.Words[i] != word }
		if slices.ContainsFunc(series, differs) && (i > 0 || !beginWithStore(series)) {
			words = append(words, i)
		}
	}
	return words
}

// beginWithStore reports whether the series of each store have the same first word.
func beginWithStore(series []Series) bool {
	first := map[string]string{}
	for _, s := range series {
		first[s.Store] = s.Words[0]
	}
	return !slices.ContainsFunc(series, func(s Series) bool { return s.Words[0] != first[s.Store] })
}

// numbering numbers names from 0, in the order in which they first appear.
type numbering map[string]int

func (n numbering) number(name string) int {
	i, known := n[name]
	if !known {
		i = len(n)
		n[name] = i
	}
	return i
}

// apart splits the series names into their common words and the remainder of each.
func apart(series []Series) (common, names []string) {
	var constant []int // the words that all series have in common
	if len(series) > 1 {
		for i, word := range series[0].Words {
			if !slices.ContainsFunc(series, func(s Series) bool { return s.Words[i] != word }) {
				constant = append(constant, i)
			}
		}
	}
	for _, s := range series {
		common, s = s.split(constant)
		names = append(names, s.Name())
	}
	return common, names
}

// labels is like [apart], but labels a figure's only series by its first word.
func (f Figure) labels() (common, names []string) {
	if len(f.Series) != 1 {
		return apart(f.Series)
	}
	words := moreslices.Filter(f.Series[0].Words, func(word string) bool { return word != "" })
	if len(words) == 0 {
		return nil, []string{""}
	}
	return words[1:], words[:1]
}
