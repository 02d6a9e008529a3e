package plot

import (
	"cmp"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// withNames gives the stores of some runs their [storename.Names] in a finished figure.
func withNames(f chart.Figure, runs []*comparison.Run) chart.Figure {
	names := storename.Of(runs)
	renameNote := names.Renamer()
	for _, texts := range []*[]string{&f.Notes, &f.Caption, &f.Missing, &f.Warnings, &f.Cautions, &f.Caveats, &f.SlideFooter} {
		*texts = document.Map(*texts, renameNote)
	}
	wordings := map[string]string{}
	for text, short := range f.Wordings {
		wordings[renameNote(text)] = renameNote(short)
	}
	f.Wordings = wordings
	if names.OnlySpelling() { // package chart corrects that as it draws
		return f
	}
	rename := document.Renamer{Text: names.ProseRenamer()}
	f.Title = rename.Text(f.Title)
	f.Subtitle = rename.Text(f.Subtitle)
	f.Conditions = document.Map(f.Conditions, renameNote)
	f.Essentials = document.Map(f.Essentials, renameNote)
	f.XLabel = rename.Text(f.XLabel)
	f.Table = document.Map(f.Table, rename.Each)
	f.Tables = document.Map(f.Tables, func(v chart.Values) chart.Values {
		v.Title = rename.Text(v.Title)
		v.Columns = rename.Each(v.Columns)
		v.Rows = document.Map(v.Rows, rename.Each)
		return v
	})
	f.Panels = document.Map(f.Panels, func(p chart.Panel) chart.Panel { return renamePanel(p, rename) })
	f.Trellises = document.Map(f.Trellises, func(t chart.Trellis) chart.Trellis {
		t.Title = rename.Text(t.Title)
		return t
	})
	original := map[string]string{}
	f.Series = renameSeries(f.Series, func(word string) string {
		name := rename.Text(names.Series(word))
		original[name] = word
		return name
	})
	find := f.Finding
	if find != nil {
		f.Finding = func(shown chart.Figure) string { // it identifies the series by their original words
			shown.Series = renameSeries(shown.Series, func(word string) string { return cmp.Or(original[word], word) })
			return rename.Text(find(shown))
		}
	}
	return f
}

func renameSeries(all []chart.Series, change func(string) string) []chart.Series {
	return document.Map(all, func(s chart.Series) chart.Series {
		s.Words = document.Map(s.Words, change)
		return s
	})
}

func renamePanel(p chart.Panel, rename document.Renamer) chart.Panel {
	p.Title = rename.Text(p.Title)
	p.YLabel = rename.Text(p.YLabel)
	p.Rows = rename.Each(p.Rows)
	p.Groups = rename.Each(p.Groups)
	p.Marks = document.Map(p.Marks, func(mark chart.Mark) chart.Mark {
		switch m := mark.(type) {
		case chart.Bars:
			m.Leads = rename.Each(m.Leads)
			m.Texts = document.Map(m.Texts, rename.Each)
			m.Captions = document.Map(m.Captions, rename.Each)
			m.LeadsTitle = rename.Text(m.LeadsTitle)
			return m
		case chart.Points:
			m.Key = rename.Each(m.Key)
			return m
		case chart.Parity:
			m.Above = rename.Text(m.Above)
			m.Below = rename.Text(m.Below)
			return m
		case chart.Rules:
			m.X = document.Map(m.X, func(rule chart.Rule) chart.Rule {
				rule.Label = rename.Text(rule.Label)
				return rule
			})
			return m
		}
		return mark
	})
	return p
}

// slideTitle is like [slide.Title], and measures the titles with the names that they will have.
func slideTitle(l *conclusion.Workload, titles ...string) string {
	return slide.Title(document.Map(titles, storename.Of(l.Runs).ProseRenamer())...)
}
