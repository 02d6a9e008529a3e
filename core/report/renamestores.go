package report

import (
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/reviewfacts"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/document"
)

// This file gives the stores their [storename.Names] in a finished document or section.

func newRenamer(names storename.Names) document.Renamer {
	return document.Renamer{Note: names.Renamer(), Text: names.ProseRenamer()}
}

// guaranteesOf returns a line on the guarantees of each store.
func guaranteesOf(c *conclusion.Comparison) []string {
	return document.Map(c.Guarantees, namesOf(c).Series)
}

func renamerOf(c *conclusion.Comparison) document.Renamer { return newRenamer(namesOf(c)) }

// namesOf names the stores of a comparison, which may be nil.
func namesOf(c *conclusion.Comparison) storename.Names {
	var runs []*comparison.Run
	for i := 0; c != nil && i < len(c.Workloads); i++ {
		runs = append(runs, c.Workloads[i].Selected().Runs...)
	}
	return storename.Of(runs)
}

// renamerOfReview disregards the experiments that a review leaves out.
func renamerOfReview(r *conclusion.Review) document.Renamer { return newRenamer(reviewfacts.Names(r)) }

func (h History) renamer() document.Renamer {
	var runs []*comparison.Run
	for _, s := range h.Series {
		for _, p := range s.Points {
			runs = append(runs, comparison.RunsAt(p)...)
		}
	}
	return newRenamer(storename.Of(runs))
}

func (s Scorecard) names() storename.Names {
	if s.review != nil {
		return reviewfacts.Names(s.review)
	}
	var runs []*comparison.Run
	for _, row := range s.Rows {
		if row.Workload != nil {
			runs = append(runs, row.Workload.Runs...)
		}
	}
	return storename.Of(runs)
}

// renameStores names the stores in each section. A review's own sections precede the appendix.
func (p *Page) renameStores(c *conclusion.Comparison) {
	rename := renamerOf(c)
	for i, s := range p.Sections {
		if c.Review != nil && s.opens {
			p.Sections[i] = s.renamed(renamerOfReview(c.Review))
		} else {
			p.Sections[i] = s.renamed(rename)
		}
	}
}

func (s Section) renamed(rename document.Renamer) Section {
	group := func(g Group) Group { return Group{rename.Text(g.Name), document.Map(g.Notes, rename.Note)} }
	s.Title = rename.Text(s.Title)
	s.Text = rename.Each(s.Text)
	s.Groups = document.Map(s.Groups, group)
	s.Tables = document.Map(s.Tables, func(t Named) Named { return t.renamed(rename) })
	if s.Conclusion != nil {
		s.Conclusion = s.Conclusion.renamed(rename)
	}
	if s.verdict != nil {
		panel := *s.verdict
		panel.Lines = rename.Each(panel.Lines)
		panel.Findings = document.Map(panel.Findings, group)
		s.verdict = &panel
	}
	return s
}

func (t Named) renamed(rename document.Renamer) Named {
	t.Name = rename.Text(t.Name)
	t.Columns = document.Map(t.Columns, func(c Column) Column { return Column{rename.Text(c.Name), c.Right} })
	t.Rows = document.Map(t.Rows, rename.Each)
	return t
}

func (c Conclusion) renamed(rename document.Renamer) *Conclusion {
	c.Overall = rename.Text(c.Overall)
	c.Basis = rename.Text(c.Basis)
	c.Others = rename.Each(c.Others)
	c.Notes = rename.Text(c.Notes)
	c.Advice = rename.Text(c.Advice)
	c.Ranking = c.Ranking.renamed(rename)
	c.Findings = document.Map(c.Findings, func(f Finding) Finding {
		f.Text = rename.Text(f.Text)
		f.Aside = rename.Text(f.Aside)
		return f
	})
	c.Alerts = document.Map(c.Alerts, func(a Alert) Alert {
		a.Text = rename.Note(a.Text)
		return a
	})
	c.Suggestions = document.Map(c.Suggestions, func(s comparison.Suggestion) comparison.Suggestion {
		s.Text = rename.Text(s.Text)
		return s
	})
	return &c
}
