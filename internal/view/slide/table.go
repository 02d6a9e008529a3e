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
	Load        string // in grey below the group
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
)

// tableType holds the size of a table's texts, and the height of their lines.
type tableType struct{ text, line, padding float64 }

// A table takes the dense type only if that saves it from a second page.
var (
	usualType = tableType{text: TextSize, line: lineHeight, padding: 7}
	denseType = tableType{text: TickSize, line: loadLine, padding: 5}
)

// loadLine is the height of a line of [Row.Load].
const loadLine = 20

// tableLayout holds the lines of each cell. The first row has the headings, and the first two columns
// have the group and the name.
type tableLayout struct {
	Table
	tableType
	widths []float64
	lines  [][][]string
	loads  [][]string // the lines of [Row.Load], for each row that starts a group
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

func (y tableLayout) faceAt(row, column int) face {
	if row == 0 {
		return heading
	}
	return face{size: y.text, bold: column == 0, ink: black}
}

func (y tableLayout) loadFace() face { return face{size: TickSize, ink: grey} }

// layOut returns the lowest of a few layouts, and reports whether its cells stay legible.
func (t Table) layOut(on *sheet, room float64, size tableType) (best tableLayout, fits bool) {
	natural, longestWord := tableLayout{Table: t, tableType: size}.measureColumns(on)
	for i, labelShares := range [][2]float64{{1, 2.2}, {2, 1.5}, {2, 2}, {2.7, 1.5}, {3.4, 1.5}, {3.4, 2.2}} {
		y := tableLayout{Table: t, tableType: size}
		legible := y.setWidths(natural, longestWord, room, labelShares)
		y.wrap(on)
		if i == 0 || legible && (!fits || y.height() < best.height()) {
			best = y
			fits = legible
		}
	}
	return best, fits
}

// measureColumns returns the width that each column needs for its whole texts, and for its longest word.
func (y tableLayout) measureColumns(on *sheet) (natural, longestWord []float64) {
	texts := y.texts()
	natural = make([]float64, len(texts[0]))
	longestWord = make([]float64, len(natural))
	for r, row := range texts {
		for c, text := range row {
			if text != "" {
				natural[c] = max(natural[c], on.widthOf(y.faceAt(r, c), text)+cellGap)
				longestWord[c] = max(longestWord[c], on.widthOf(y.faceAt(r, c), strings.FieldsFunc(text, endsWord)...)+cellGap+gap)
			}
		}
	}
	return natural, longestWord
}

// setWidths narrows the widest columns until the table fits. The group and the name may be as wide as several cells.
func (y *tableLayout) setWidths(natural, longestWord []float64, room float64, labelShares [2]float64) (fits bool) {
	y.widths = make([]float64, len(natural))
	total := room + 1
	for limit := room; total > room && limit >= narrowestCell; limit -= 4 {
		total = 0
		for c := range natural {
			most := limit
			if c < len(labelShares) {
				most *= labelShares[c]
			}
			y.widths[c] = min(natural[c], max(most, min(longestWord[c], room/3)))
			total += y.widths[c]
		}
	}
	first := 1
	if slices.ContainsFunc(y.Rows, func(r Row) bool { return r.Load != "" }) {
		first = 0
	}
	for c := first; c < len(natural); c++ {
		y.widths[c] += (room - total) / float64(len(natural)-first)
	}
	return total <= room
}

// wrap breaks the texts into lines. A load also takes the column of the names, if these end above it.
func (y *tableLayout) wrap(on *sheet) {
	for r, row := range y.texts() {
		var cells [][]string
		for c, text := range row {
			cells = append(cells, wrapCell(on, y.faceAt(r, c), text, y.widths[c]-cellGap))
		}
		y.lines = append(y.lines, cells)
		y.loads = append(y.loads, nil)
		if r == 0 || !y.startsGroup(r) || y.Rows[r-1].Load == "" {
			continue
		}
		room := y.widths[0] - cellGap
		if (r == len(y.Rows) || y.startsGroup(r+1)) && len(cells[1]) <= len(cells[0]) {
			room += y.widths[1]
		}
		y.loads[r] = on.wrap(y.loadFace(), y.Rows[r-1].Load, room)
	}
}

func (y tableLayout) height() (total float64) {
	for r := range y.lines {
		total += y.heightOf(r, false)
	}
	return total
}

func endsWord(r rune) bool { return r == ' ' || r == '/' || r == '-' }

// wrapCell prefers to break a line before a closing remark in parentheses.
func wrapCell(on *sheet, f face, text string, room float64) []string {
	lines := on.wrap(f, text, room)
	value, remark, found := strings.Cut(text, " (")
	if !found || !strings.HasSuffix(text, ")") {
		return lines
	}
	apart := slices.Concat(on.wrap(f, value, room), on.wrap(f, "("+remark, room))
	if len(apart) == len(lines) {
		return apart
	}
	return lines
}

// heightOf returns the height of a row. The last row of a group or a page grows until the group's heading fits.
func (y tableLayout) heightOf(row int, endsPage bool) float64 {
	height := y.heightOfCells(row)
	if row == 0 || !endsPage && row < len(y.Rows) && !y.startsGroup(row+1) {
		return height
	}
	above := 0.0
	for !y.startsGroup(row) {
		row--
		above += y.heightOfCells(row)
	}
	return max(height, y.line*float64(len(y.lines[row][0]))+loadLine*float64(len(y.loads[row]))+y.padding-above)
}

func (y tableLayout) heightOfCells(row int) float64 {
	lines := 1
	for _, cell := range y.lines[row][1:] {
		lines = max(lines, len(cell))
	}
	return y.lineOf(row)*float64(lines) + y.padding
}

// lineOf returns the height of a row's lines. The headings keep their size in a dense table.
func (y tableLayout) lineOf(row int) float64 {
	if row == 0 {
		return lineHeight
	}
	return y.line
}

func (y tableLayout) startsGroup(row int) bool {
	return row == 1 || y.Rows[row-1].Group != y.Rows[row-2].Group || y.Rows[row-1].Load != y.Rows[row-2].Load
}

// pages divides the columns and then the rows that do not fit.
func (t Table) pages(on *sheet, area box) []Page {
	y, fits := t.layOut(on, area.width(), usualType)
	if fits && y.height() > area.height() {
		dense, _ := t.layOut(on, area.width(), denseType)
		if dense.height() <= area.height() {
			return dense.page(on)
		}
	}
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
		return y.page(on)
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

func (y tableLayout) page(on *sheet) []Page {
	return []Page{on.page(Slide{Table: &y.Table}, y.height()+y.padding*float64(len(y.lines)), y.draw)}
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
	padding := min((area.height()-y.height())/float64(len(y.lines)), mostPadding)
	tops := []float64{area.top}
	for r := range y.lines {
		tops = append(tops, tops[r]+y.heightOf(r, false)+padding)
		if r > 0 && y.Rows[r-1].Highlighted {
			on.fill(box{left: area.left - gap, top: tops[r] - 0.5, right: area.right, bottom: tops[r+1]}, tint)
		}
	}
	for r, cells := range y.lines {
		if r > 0 && y.startsGroup(r) {
			on.rule(area, tops[r])
		}
		top := tops[r] + (y.padding+padding)/2
		for i, line := range y.loads[r] {
			on.writeAround(y.loadFace(), area.left, top+y.line*float64(len(cells[0]))+loadLine*(float64(i)+0.5), line)
		}
		x := area.left
		for c, lines := range cells {
			f := y.faceAt(r, c)
			switch {
			case c == 0 && (r == 0 || !y.startsGroup(r)):
				lines = nil
			case c > 1 && r == 0 && y.Columns[c-2].Store != "":
				f = f.in(on.hues[y.Columns[c-2].Store])
			case c > 1 && r > 0 && y.Rows[r-1].Cells[c-2].Distrusted:
				f = face{size: y.text, bold: true, ink: red}
			}
			for i, line := range lines {
				on.writeAround(f, x, top+y.lineOf(r)*(float64(i)+0.5), line)
			}
			x += y.widths[c]
		}
	}
}
