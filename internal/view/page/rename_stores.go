package page

import (
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/summary"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/view/terminal"
)

// renameStores names the stores in each section. A review's own sections precede the appendix.
func (p *Page) renameStores(c *conclusion.Comparison) {
	rename := terminal.RenamerOf(c)
	for i, s := range p.Sections {
		if c.Review != nil && s.opens {
			p.Sections[i] = s.renamed(terminal.RenamerOfReview(c.Review))
		} else {
			p.Sections[i] = s.renamed(rename)
		}
	}
}

func (s Section) renamed(rename document.Renamer) Section {
	group := func(g tables.Group) tables.Group {
		return tables.Group{Name: rename.Text(g.Name), Notes: document.Map(g.Notes, rename.Note)}
	}
	s.Title = rename.Text(s.Title)
	s.Text = rename.Each(s.Text)
	s.Groups = document.Map(s.Groups, group)
	s.Tables = document.Map(s.Tables, func(t tables.Named) tables.Named { return t.Renamed(rename) })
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

func (c Conclusion) renamed(rename document.Renamer) *Conclusion {
	c.Overall = rename.Text(c.Overall)
	c.Basis = rename.Text(c.Basis)
	c.Others = rename.Each(c.Others)
	c.Notes = rename.Text(c.Notes)
	c.Advice = rename.Text(c.Advice)
	c.Ranking = c.Ranking.Renamed(rename)
	c.Findings = document.Map(c.Findings, func(f Finding) Finding {
		f.Text = rename.Text(f.Text)
		f.Aside = rename.Text(f.Aside)
		return f
	})
	c.Alerts = document.Map(c.Alerts, func(a Alert) Alert {
		a.Text = rename.Note(a.Text)
		return a
	})
	c.Suggestions = document.Map(c.Suggestions, func(s summary.Suggestion) summary.Suggestion {
		s.Text = rename.Text(s.Text)
		return s
	})
	return &c
}
