package answer

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/document"
)

// The ranks of the blocks that a short terminal may cut: see [document.Optional].
const (
	RankHeadline = iota
	RankFindings
	RankMainTable
	RankFurtherFindings
	RankNextStep
	RankTable
)

// Document returns the answer for a terminal or for Markdown. A short terminal reduces the later sections to their
// headline and their alerts, and then cuts the tables.
func (a Answer) Document() document.Document {
	doc := document.Document{a.Verdict, alerts(a.Alerts)}
	var last document.Block
	for i, s := range a.Sections {
		doc.Add(last)
		last = s.document(len(a.Sections) == 1, func(b document.Block) document.Block {
			return document.Optional{Rank: RankMainTable, Full: b, Cut: true}
		})
		if i > 0 {
			whole := s.document(false, func(b document.Block) document.Block { return b })
			last = document.Optional{Rank: RankTable, Full: whole, Short: document.Compact{document.Paragraph(s.Headline), alerts(s.Alerts)}}
		}
	}
	ending := document.Compact{document.Document{last, a.Appendix}}
	prose := a.Omitted // the first label continues it, which usually saves a line
	for _, c := range a.Next {
		label := strings.Join(append(slices.Clone(prose), c.Label), " ")
		ending = append(ending, document.Paragraph(label), document.Command(c.Line))
		prose = nil
	}
	ending = append(ending, document.Paragraph(strings.Join(prose, " ")))
	return append(doc, ending)
}

func (s Section) document(alone bool, fit func(tables document.Block) document.Block) document.Block {
	var tables document.Document
	for _, t := range s.Tables {
		tables.Add(t.Block())
	}
	var notes document.List
	for _, n := range s.Warnings {
		notes = append(notes, document.Warnings(n.String())...)
	}
	if s.Further != "" {
		notes = append(notes, document.Facts(s.Further)...)
	}
	return document.Document{
		s.opening(alone),
		fit(append(tables, s.Appendix)),
		document.Compact{notes, document.ByWidth(s.footer)},
	}
}

// opening returns what precedes the tables. A section that is alone begins with its finding, and only the notice that
// this is invalid comes earlier. Among several sections, the heading must first say which workload is meant.
func (s Section) opening(alone bool) document.Block {
	conditions := document.Document{document.Caption{Title: s.Heading}, s.differs()}
	invalid := moreslices.Filter(s.Alerts, func(n Note) bool { return n.Invalid })
	others := moreslices.Filter(s.Alerts, func(n Note) bool { return !n.Invalid })
	finding := document.Compact{alerts(invalid), document.Sentences(s.Finding), alerts(others)}
	if alone && len(s.Finding) > 0 {
		return document.Document{finding, conditions}
	}
	return document.Document{conditions, finding}
}

// footer explains only the columns and intervals that fit the width.
func (s Section) footer(width int) document.Block {
	if width == 0 || s.FooterOf == nil {
		return document.Paragraph(s.Footer)
	}
	return document.Paragraph(s.FooterOf(moreslices.Map(s.Tables, func(t ValueTable) ValueTable { return t.shownIn(width) })))
}

func (n Note) String() string { return strings.TrimSpace(n.Mark + " " + n.Text) }

func alerts(notes []Note) (block document.Compact) {
	for _, n := range notes {
		block = append(block, document.Alert{Text: n.String()})
	}
	return block
}

// DiffersTable returns the table of [Section.Differs], with a column for each side.
func (s Section) DiffersTable() document.Table {
	t := document.Table{Keys: 1 + len(s.Sides), NoRule: true}
	for _, name := range slices.Concat([]string{"differs"}, s.Sides) {
		t.Columns = append(t.Columns, document.Column{Name: name})
	}
	for _, setting := range s.Differs {
		t.Rows = append(t.Rows, append([]string{setting.Name}, setting.Values...))
	}
	return t
}

// differs gives each side a row if their columns are too wide, as the tables of results do.
func (s Section) differs() document.Block {
	if len(s.Differs) == 0 {
		return nil
	}
	rows := document.Table{Columns: []document.Column{{Name: "differs"}, {}}, Titles: map[int]string{}, Keys: 2, NoRule: true}
	for _, setting := range s.Differs {
		rows.Titles[len(rows.Rows)] = setting.Name + ":"
		for i, side := range s.Sides {
			rows.Rows = append(rows.Rows, []string{side, setting.Values[i]})
		}
	}
	return document.Layouts{s.DiffersTable(), rows, withShortPaths(rows)}
}

// withShortPaths keeps only the end of a long path, because a line cannot wrap inside it.
func withShortPaths(t document.Table) document.Table {
	const longest = 56
	t.Rows = slices.Clone(t.Rows)
	for i, row := range t.Rows {
		value := []rune(row[1])
		if len(value) > longest && strings.HasPrefix(row[1], "/") && !strings.Contains(row[1], " ") {
			t.Rows[i] = []string{row[0], "…" + string(value[len(value)-longest+1:])}
		}
	}
	return t
}
