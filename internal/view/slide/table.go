package slide

import (
	"slices"
	"strings"
)

// Table has a column for each store.
type Table struct {
	Corner  Text // the heading of the rows' names
	Columns []Column
	Rows    []Row
}

// Column is the heading of a column.
type Column struct {
	Label Text
	Store string // determines the colour
}

// Row is a row of a table. Rows of one group are adjacent.
type Row struct {
	Group, Name Text
	Load        Text // in grey below the group
	Cells       []Cell
}

// SharesGroup reports whether two rows have the same heading.
func (r Row) SharesGroup(other Row) bool {
	return slices.Equal(r.Group, other.Group) && slices.Equal(r.Load, other.Load)
}

// Cell is a cell of a table.
type Cell struct {
	Text       Text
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
	lines  [][][]Line
	loads  [][]Line // the lines of [Row.Load], for each row that starts a group
}

func (t Table) texts() [][]Text {
	texts := [][]Text{{nil, t.Corner}}
	for _, c := range t.Columns {
		texts[0] = append(texts[0], c.Label)
	}
	for _, r := range t.Rows {
		row := []Text{r.Group, r.Name}
		for _, c := range r.Cells {
			row = append(row, c.Text)
		}
		texts = append(texts, row)
	}
	return texts
}

func (y tableLayout) faceAt(row, column int) face {
	switch {
	case row == 0:
		return heading
	case column > 1 && y.Rows[row-1].Cells[column-2].Distrusted:
		return face{size: y.text, bold: true, ink: red}
	}
	return face{size: y.text, bold: column == 0 || column == 1 && y.Rows[row-1].Group == nil, ink: black}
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
			f := y.faceAt(r, c)
			for _, line := range on.flow(f, text, unlimited) {
				natural[c] = max(natural[c], line.Width.Points()+cellGap)
				longestWord[c] = max(longestWord[c], on.widthOf(f, strings.FieldsFunc(line.Text.String(), endsWord)...)+cellGap+gap)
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
			maximum := limit
			if c < len(labelShares) {
				maximum *= labelShares[c]
			}
			y.widths[c] = min(natural[c], max(maximum, min(longestWord[c], room/3)))
			total += y.widths[c]
		}
	}
	first := 1
	if slices.ContainsFunc(y.Rows, func(r Row) bool { return r.Load != nil }) {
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
		var cells [][]Line
		for c, text := range row {
			cells = append(cells, wrapCell(on, y.faceAt(r, c), text, y.widths[c]-cellGap))
		}
		y.lines = append(y.lines, cells)
		y.loads = append(y.loads, nil)
		if r == 0 || !y.startsGroup(r) || y.Rows[r-1].Load == nil {
			continue
		}
		room := y.widths[0] - cellGap
		if (r == len(y.Rows) || y.startsGroup(r+1)) && len(cells[1]) <= len(cells[0]) {
			room += y.widths[1]
		}
		y.loads[r] = on.flow(y.loadFace(), y.Rows[r-1].Load, room)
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
func wrapCell(on *sheet, f face, text Text, room float64) []Line {
	lines := on.flow(f, text, room)
	if len(lines) < 2 || len(text) > 1 || !strings.HasSuffix(text[0].Text, ")") {
		return lines
	}
	apart := on.flow(f, Text{text[0].WithText(strings.Replace(text[0].Text, " (", "\n(", 1))}, room)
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

// startsGroup reports whether a rule precedes a row. A row without a group is a group of its own.
func (y tableLayout) startsGroup(row int) bool {
	return row == 1 || y.Rows[row-1].Group == nil || !y.Rows[row-1].SharesGroup(y.Rows[row-2])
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
	if len(t.Rows) > 0 && y.heightOf(0, false)+y.heightOfCells(1) > area.height() {
		head, rest, isDivided := y.divideFirstRow(area.height() - y.heightOf(0, false))
		if isDivided {
			return slices.Concat(t.withRows(head).pages(on, area), t.withRows(slices.Concat([]Row{rest}, t.Rows[1:])...).pages(on, area))
		}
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
	return slices.Concat(t.withRows(t.Rows[:rows]...).pages(on, area), t.withRows(t.Rows[rows:]...).pages(on, area))
}

// divideFirstRow returns the lines of the first row that fit a height, and the others. A name that fits is in both.
func (y tableLayout) divideFirstRow(height float64) (head, rest Row, isDivided bool) {
	n := max(int((height-y.padding)/y.line), 1)
	divide := func(lines []Line) (Text, Text) {
		isDivided = isDivided || len(lines) > n
		return joinLines(lines[:min(n, len(lines))]), joinLines(lines[min(n, len(lines)):])
	}
	head, rest = y.Rows[0], y.Rows[0]
	head.Cells = slices.Clone(head.Cells)
	rest.Cells = slices.Clone(rest.Cells)
	for c := range head.Cells {
		head.Cells[c].Text, rest.Cells[c].Text = divide(y.lines[1][c+2])
	}
	if name := y.lines[1][1]; len(name) > n {
		head.Name, rest.Name = divide(name)
	}
	return head, rest, isDivided
}

func (t Table) withRows(rows ...Row) Table {
	t.Rows = rows
	return t
}

func (y tableLayout) page(on *sheet) []Page {
	return []Page{on.page(Slide{Table: &y.Table}, y.height()+y.padding*float64(len(y.lines)), y.draw)}
}

func (t Table) withColumns(from, to int) Table {
	part := Table{Corner: t.Corner, Columns: t.Columns[from:to], Rows: slices.Clone(t.Rows)}
	for i, row := range part.Rows {
		part.Rows[i].Cells = row.Cells[from:to]
	}
	return part
}

func (y tableLayout) draw(on *sheet, area box) {
	const maxPadding = 26
	padding := min((area.height()-y.height())/float64(len(y.lines)), maxPadding)
	tops := []float64{area.top}
	for r := range y.lines {
		tops = append(tops, tops[r]+y.heightOf(r, false)+padding)
	}
	for r, cells := range y.lines {
		if r > 0 && y.startsGroup(r) {
			on.rule(area, tops[r])
		}
		top := tops[r] + (y.padding+padding)/2
		for i, line := range y.loads[r] {
			on.writeLine(y.loadFace(), area.left, top+y.line*float64(len(cells[0]))+loadLine*(float64(i)+0.5), line)
		}
		x := area.left
		for c, lines := range cells {
			f := y.faceAt(r, c)
			switch {
			case c == 0 && (r == 0 || !y.startsGroup(r)):
				lines = nil
			case c > 1 && r == 0 && y.Columns[c-2].Store != "":
				f = f.in(on.hues[y.Columns[c-2].Store])
			}
			for i, line := range lines {
				on.writeLine(f, x, top+y.lineOf(r)*(float64(i)+0.5), line)
			}
			x += y.widths[c]
		}
	}
}
