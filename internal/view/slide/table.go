package slide

import (
	"slices"
	"strings"
)

// Table has a column for each store.
type Table struct {
	Columns []Column
	Rows    []Row
}

// Column is the heading of a column.
type Column struct{ Label, Store string }

// Row is a row of a table. Rows of one group are adjacent.
type Row struct {
	Group, Name string
	Highlighted bool
	Cells       []Cell
}

// Cell is a cell of a table.
type Cell struct {
	Text       string
	Distrusted bool
}

const (
	cellGap       = 22
	narrowestCell = 128
	cellPadding   = 7
)

// tableLayout holds the lines of each cell. The first row has the headings, and the first two columns
// have the group and the name.
type tableLayout struct {
	Table
	widths []float64
	lines  [][][]string
}

func (t Table) texts() [][]string {
	texts := [][]string{{"", ""}}
	for _, c := range t.Columns {
		texts[0] = append(texts[0], c.Label)
	}
	for _, r := range t.Rows {
		row := []string{r.Group, r.Name}
		for _, c := range r.Cells {
			row = append(row, c.Text)
		}
		texts = append(texts, row)
	}
	return texts
}

func faceAt(row, column int) face {
	switch {
	case row == 0:
		return heading
	case column == 0:
		return strong
	}
	return plain
}

// layOut wraps the widest cells until the table fits. It reports whether they stay legible.
func (t Table) layOut(on *sheet, room float64) (y tableLayout, fits bool) {
	texts := t.texts()
	natural := make([]float64, len(texts[0]))
	longestWord := make([]float64, len(natural))
	for r, row := range texts {
		for c, text := range row {
			if text != "" {
				natural[c] = max(natural[c], on.widthOf(faceAt(r, c), text)+cellGap)
				longestWord[c] = max(longestWord[c], on.widthOf(faceAt(r, c), strings.FieldsFunc(text, endsWord)...)+cellGap+gap)
			}
		}
	}
	y = tableLayout{Table: t, widths: make([]float64, len(natural))}
	total := room + 1
	for limit := room; total > room && limit >= narrowestCell; limit -= 4 {
		total = 0
		for c := range natural {
			y.widths[c] = min(natural[c], max(limit, min(longestWord[c], room/3)))
			if c == 1 {
				y.widths[c] = min(natural[c], 2.2*limit)
			}
			total += y.widths[c]
		}
	}
	for c := 1; c < len(natural); c++ {
		y.widths[c] += (room - total) / float64(len(natural)-1)
	}
	for r, row := range texts {
		var cells [][]string
		for c, text := range row {
			cells = append(cells, wrapCell(on, faceAt(r, c), text, y.widths[c]-cellGap))
		}
		y.lines = append(y.lines, cells)
	}
	return y, total <= room
}

func endsWord(r rune) bool { return r == ' ' || r == '/' || r == '-' }

// wrapCell prefers to break a line before a closing remark in parentheses.
func wrapCell(on *sheet, f face, text string, room float64) []string {
	lines := on.wrap(f, text, room)
	value, remark, found := strings.Cut(text, " (")
	apart := slices.Concat(on.wrap(f, value, room), on.wrap(f, "("+remark, room))
	if found && strings.HasSuffix(text, ")") && len(apart) == len(lines) {
		return apart
	}
	return lines
}

// heightOf returns the height of a row. The name of a group may reach into the next row of that group.
func (y tableLayout) heightOf(row int, endsPage bool) float64 {
	cells := y.lines[row]
	alone := row > 0 && (endsPage || row == len(y.Rows) || y.Rows[row].Group != y.Rows[row-1].Group) && y.startsGroup(row)
	lines := 1
	for c, cell := range cells {
		if c > 0 || alone {
			lines = max(lines, len(cell))
		}
	}
	if row > 0 && y.startsGroup(row) {
		lines = max(lines, len(cells[0])-1)
	}
	return float64(lineHeight*lines) + cellPadding
}

func (y tableLayout) startsGroup(row int) bool {
	return row == 1 || y.Rows[row-1].Group != y.Rows[row-2].Group
}

// pages divides the columns and then the rows that do not fit.
func (t Table) pages(on *sheet, area box) (bodies []body) {
	y, fits := t.layOut(on, area.width())
	if !fits && len(t.Columns) > 1 {
		half := (len(t.Columns) + 1) / 2
		return slices.Concat(t.withColumns(0, half).pages(on, area), t.withColumns(half, len(t.Columns)).pages(on, area))
	}
	rows := 0
	for used := y.heightOf(0, false); rows < len(t.Rows); rows++ {
		if rows > 0 && used+y.heightOf(rows+1, true) > area.height() {
			break
		}
		used += y.heightOf(rows+1, false)
	}
	if rows == len(t.Rows) {
		return []body{y.draw}
	}
	groupStart := rows
	for groupStart > 0 && !y.startsGroup(groupStart+1) {
		groupStart--
	}
	if groupStart > 0 {
		rows = groupStart
	}
	return slices.Concat(Table{t.Columns, t.Rows[:rows]}.pages(on, area), Table{t.Columns, t.Rows[rows:]}.pages(on, area))
}

func (t Table) withColumns(from, to int) Table {
	part := Table{Columns: t.Columns[from:to], Rows: slices.Clone(t.Rows)}
	for i, row := range part.Rows {
		part.Rows[i].Cells = row.Cells[from:to]
	}
	return part
}

func (y tableLayout) draw(on *sheet, area box) {
	const mostPadding = 14
	spare := area.height()
	for r := range y.lines {
		spare -= y.heightOf(r, false)
	}
	padding := min(spare/float64(len(y.lines)), mostPadding)
	tops := []float64{area.top}
	for r := range y.lines {
		tops = append(tops, tops[r]+y.heightOf(r, false)+padding)
		if r > 0 && y.Rows[r-1].Highlighted {
			on.fill(box{left: area.left - gap, top: tops[r] - 0.5, right: area.right, bottom: tops[r+1]}, on.colour(tint))
		}
	}
	for r, cells := range y.lines {
		if r > 0 && y.startsGroup(r) {
			on.rule(area, tops[r])
		}
		x := area.left
		for c, lines := range cells {
			f := faceAt(r, c)
			switch {
			case c == 0 && (r == 0 || !y.startsGroup(r)):
				lines = nil
			case c > 1 && r == 0 && y.Columns[c-2].Store != "":
				f = f.in(on.hues[y.Columns[c-2].Store])
			case c > 1 && r > 0 && y.Rows[r-1].Cells[c-2].Distrusted:
				f = strong.in(red)
			}
			on.writeAround(f, x, tops[r]+(cellPadding+padding+float64(lineHeight*len(lines)))/2, lines...)
			x += y.widths[c]
		}
	}
}
