package report

import (
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/reviewed"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/document"
)

// This file gives the stores their [storename.Names] in a finished document or section.

// renamerOf names the stores of a comparison, which may be nil.
func renamerOf(c *comparison.Comparison) document.Renamer {
	var runs []*comparison.Run
	for i := 0; c != nil && i < len(c.Workloads); i++ {
		runs = append(runs, c.Workloads[i].Selected().Runs...)
	}
	return storename.Of(runs).Renamer()
}

// renamerOfReview disregards the experiments that a review leaves out.
func renamerOfReview(r *comparison.Review) document.Renamer { return reviewed.Names(r).Renamer() }

func (h History) renamer() document.Renamer {
	var runs []*comparison.Run
	for _, s := range h.Series {
		for _, p := range s.Points {
			runs = append(runs, p.Runs...)
		}
	}
	return storename.Of(runs).Renamer()
}

func (s Scorecard) names() storename.Names {
	if s.review != nil {
		return reviewed.Names(s.review)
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
func (p *Page) renameStores(c *comparison.Comparison) {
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
	group := func(g Group) Group { return Group{rename(g.Name), rename.Each(g.Notes)} }
	s.Title = rename(s.Title)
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
	t.Name = rename(t.Name)
	t.Columns = document.Map(t.Columns, func(c Column) Column { return Column{rename(c.Name), c.Right} })
	t.Rows = document.Map(t.Rows, rename.Each)
	return t
}

func (c Conclusion) renamed(rename document.Renamer) *Conclusion {
	c.Overall = rename(c.Overall)
	c.Basis = rename(c.Basis)
	c.Others = rename.Each(c.Others)
	c.Notes = rename(c.Notes)
	c.Advice = rename(c.Advice)
	c.Ranking = c.Ranking.renamed(rename)
	c.Findings = document.Map(c.Findings, func(f Finding) Finding {
		f.Text = rename(f.Text)
		f.Aside = rename(f.Aside)
		return f
	})
	c.Alerts = document.Map(c.Alerts, func(a Alert) Alert {
		a.Text = rename(a.Text)
		return a
	})
	c.Suggestions = document.Map(c.Suggestions, func(s comparison.Suggestion) comparison.Suggestion {
		s.Text = rename(s.Text)
		return s
	})
	return &c
}
