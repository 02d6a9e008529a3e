package document

// Renamer changes the names in the texts of a document.
type Renamer struct {
	Note func(text string) string // for warnings and other items of lists
	Text func(text string) string // for the rest
}

// Each returns renamed copies of some texts.
func (r Renamer) Each(texts []string) []string { return Map(texts, r.Text) }

// Map returns a changed copy of each element. A nil slice stays nil.
func Map[S ~[]E, E any](all S, change func(E) E) S {
	changed := all[:0:0]
	for _, one := range all {
		changed = append(changed, change(one))
	}
	return changed
}

// Document returns a renamed copy of some blocks. Commands, code and addresses stay as they are.
func (r Renamer) Document(blocks ...Block) Document { return Map(blocks, r.block) }

func (r Renamer) block(block Block) Block {
	switch b := block.(type) {
	case Document:
		return Map(b, r.block)
	case Compact:
		return Map(b, r.block)
	case Layouts:
		return Map(b, r.block)
	case ByWidth:
		return ByWidth(func(width int) Block { return r.block(b(width)) })
	case Alternative:
		return Alternative{r.block(b.Text), r.block(b.Markdown)}
	case Optional:
		b.Full = r.block(b.Full)
		b.Short = r.block(b.Short)
		return b
	case Title:
		return Title{b.Level, r.Text(b.Text)}
	case Headline:
		return Headline(r.Text(string(b)))
	case Paragraph:
		return Paragraph(r.Text(string(b)))
	case Literal:
		return Literal(r.Text(string(b)))
	case Sentences:
		return Map(b, r.Text)
	case Numbered:
		return Map(b, r.Text)
	case Caption:
		return Caption{r.Text(b.Title), r.Text(b.Rest)}
	case Alert:
		return Alert{b.Label, r.Note(b.Text)}
	case Topics:
		return Map(b, func(t Topic) Topic { return Topic{t.Name, r.Text(t.Text)} })
	case List:
		return Map(b, func(item Item) Item {
			item.Text = r.Note(item.Text)
			return item
		})
	case GroupedTable:
		b.Rows = Map(b.Rows, func(row GroupedRow) GroupedRow { return GroupedRow{row.Group, r.Text(row.Name), r.Each(row.Cells)} })
		b.Columns = r.Each(b.Columns)
		return b
	case Table:
		b.Columns = Map(b.Columns, func(c Column) Column { return Column{r.Text(c.Name), c.Right} })
		b.Rows = Map(b.Rows, r.Each)
		return b
	}
	return block
}
