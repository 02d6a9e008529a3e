package document

import (
	"slices"
	"strings"
)

func totalWidth(widths []int) int {
	total := -gap
	for _, w := range widths {
		total += w + gap
	}
	return total
}

// fit makes a table no wider than a screen. It wraps the cells of text columns. If that is not
// enough, the remaining columns continue in a further table, which repeats the key columns.
func (t Table) fit(width int) Block {
	t.screen = width
	widths := t.Widths(nil)
	if totalWidth(widths) <= width {
		return t
	}
	narrowest := t.minWidths(widths)
	keys := max(t.Keys, 1)
	if totalWidth(narrowest) <= width || len(t.Columns) <= keys {
		return t.wrapped(width)
	}
	var parts Document
	for from := keys; from < len(t.Columns); {
		to := from + 1
		for to < len(t.Columns) && totalWidth(slices.Concat(widths[:keys], narrowest[from:to+1])) <= width {
			to++
		}
		parts.Add(t.columns(keys, from, to).wrapped(width))
		from = to
	}
	return parts
}

// minWidths returns the widths to which the columns can shrink. Numbers are never wrapped.
func (t Table) minWidths(widths []int) []int {
	const readable = 16
	narrowest := slices.Clone(widths)
	for i, c := range t.Columns {
		if c.Right {
			continue
		}
		narrowest[i] = min(widths[i], readable)
		texts := []string{c.Name}
		for _, row := range t.Rows {
			texts = append(texts, cellAt(row, i))
		}
		for _, text := range texts {
			for _, word := range words(plain(text)) {
				narrowest[i] = max(narrowest[i], min(widthOf(word), widths[i]))
			}
		}
	}
	return narrowest
}

func cellAt(row []string, column int) string {
	if column >= len(row) {
		return ""
	}
	return row[column]
}

// wrapped narrows the widest text columns until the table fits, or none can shrink further.
func (t Table) wrapped(width int) Table {
	widths := t.Widths(nil)
	narrowest := t.minWidths(widths)
	for totalWidth(widths) > width {
		widest := -1
		for i, w := range widths {
			if w > narrowest[i] && (widest < 0 || w > widths[widest]) {
				widest = i
			}
		}
		if widest < 0 {
			break
		}
		widths[widest]--
	}
	out := t.columns(0, 0, len(t.Columns))
	for i, w := range widths {
		out.Columns[i].Name = breakLines(plain(out.Columns[i].Name), w, "")
		for _, row := range out.Rows {
			row[i] = strings.TrimRight(breakLines(plain(row[i]), w, ""), "\n")
		}
	}
	return out
}

// columns returns a copy of the first `keys` columns, and of those in a range.
func (t Table) columns(keys, from, to int) Table {
	out := Table{Columns: slices.Concat(t.Columns[:keys], t.Columns[from:to]), Titles: t.Titles, NoRule: t.NoRule, screen: t.screen}
	for _, row := range t.Rows {
		full := make([]string, len(t.Columns))
		copy(full, row)
		out.Rows = append(out.Rows, slices.Concat(full[:keys], full[from:to]))
	}
	return out
}
