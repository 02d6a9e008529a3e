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

func (l tableLayout) faceAt(row, column int) face {
	switch {
	case row == 0:
		return heading
	case column > 1 && l.Rows[row-1].Cells[column-2].Distrusted:
		return face{size: l.text, bold: true, ink: red}
	}
	return face{size: l.text, bold: column == 0 || column == 1 && l.Rows[row-1].Group == nil, ink: black}
}

func (l tableLayout) loadFace() face { return face{size: TickSize, ink: grey} }

// layOut returns the lowest of a few layouts, and reports whether its cells stay legible.
func (t Table) layOut(on *sheet, room float64, size tableType) (best tableLayout, fits bool) {
	natural, longestWord := tableLayout{Table: t, tableType: size}.measureColumns(on)
	// Each pair limits the widths of the group and of the name, as multiples of the width of a cell.
	for i, labelShares := range [][2]float64{{1, 2.2}, {2, 1.5}, {2, 2}, {2.7, 1.5}, {3.4, 1.5}, {3.4, 2.2}} {
		l := tableLayout{Table: t, tableType: size}
		legible := l.setWidths(natural, longestWord, room, labelShares)
		l.wrap(on)
		if i == 0 || legible && (!fits || l.height() < best.height()) {
			best = l
			fits = legible
		}
	}
	return best, fits
}

// measureColumns returns the width that each column needs for its whole texts, and for its longest word.
func (l tableLayout) measureColumns(on *sheet) (natural, longestWord []float64) {
	texts := l.texts()
	natural = make([]float64, len(texts[0]))
	longestWord = make([]float64, len(natural))
	for r, row := range texts {
		for c, text := range row {
			f := l.faceAt(r, c)
			for _, line := range on.flow(f, text, unlimited) {
				natural[c] = max(natural[c], line.Width.Points()+cellGap)
				longestWord[c] = max(longestWord[c], on.widthOf(f, strings.FieldsFunc(line.Text.String(), endsWord)...)+cellGap+gap)
			}
		}
	}
	return natural, longestWord
}

// setWidths narrows the widest columns until the table fits. The group and the name may be as wide as several cells.
func (l *tableLayout) setWidths(natural, longestWord []float64, room float64, labelShares [2]float64) (fits bool) {
	l.widths = make([]float64, len(natural))
	total := room + 1
	for limit := room; total > room && limit >= narrowestCell; limit -= 4 {
		total = 0
		for c := range natural {
			maxWidth := limit
			if c < len(labelShares) {
				maxWidth *= labelShares[c]
			}
			l.widths[c] = min(natural[c], max(maxWidth, min(longestWord[c], room/3)))
			total += l.widths[c]
		}
	}
	first := 1 // the first column that gets a share of the spare width
	if slices.ContainsFunc(l.Rows, func(r Row) bool { return r.Load != nil }) {
		first = 0
	}
	for c := first; c < len(natural); c++ {
		l.widths[c] += (room - total) / float64(len(natural)-first)
	}
	return total <= room
}

// wrap breaks the texts into lines. A load also takes the column of the names, if these end above it.
func (l *tableLayout) wrap(on *sheet) {
	for r, row := range l.texts() {
		var cells [][]Line
		for c, text := range row {
			cells = append(cells, wrapCell(on, l.faceAt(r, c), text, l.widths[c]-cellGap))
		}
		l.lines = append(l.lines, cells)
		l.loads = append(l.loads, nil)
		if r == 0 || !l.startsGroup(r) || l.Rows[r-1].Load == nil {
			continue
		}
		room := l.widths[0] - cellGap
		if (r == len(l.Rows) || l.startsGroup(r+1)) && len(cells[1]) <= len(cells[0]) {
			room += l.widths[1]
		}
		l.loads[r] = on.flow(l.loadFace(), l.Rows[r-1].Load, room)
	}
}

func (l tableLayout) height() (total float64) {
	for r := range l.lines {
		total += l.heightOf(r, false)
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
func (l tableLayout) heightOf(row int, endsPage bool) float64 {
	height := l.heightOfCells(row)
	if row == 0 {
		return height
	}
	isLast := endsPage || row >= len(l.Rows) || l.startsGroup(row+1)
	if !isLast {
		return height
	}
	above := 0.0
	for !l.startsGroup(row) {
		row--
		above += l.heightOfCells(row)
	}
	groupHeading := l.line*float64(len(l.lines[row][0])) + loadLine*float64(len(l.loads[row])) + l.padding
	return max(height, groupHeading-above)
}

func (l tableLayout) heightOfCells(row int) float64 {
	lines := 1
	for _, cell := range l.lines[row][1:] {
		lines = max(lines, len(cell))
	}
	return l.lineOf(row)*float64(lines) + l.padding
}

// lineOf returns the height of a row's lines. The headings keep their size in a dense table.
func (l tableLayout) lineOf(row int) float64 {
	if row == 0 {
		return lineHeight
	}
	return l.line
}

// startsGroup reports whether a rule precedes a row. A row without a group is a group of its own.
func (l tableLayout) startsGroup(row int) bool {
	return row == 1 || l.Rows[row-1].Group == nil || !l.Rows[row-1].SharesGroup(l.Rows[row-2])
}

// pages divides the columns and then the rows that do not fit.
func (t Table) pages(on *sheet, area box) []Page {
	l, fits := t.layOut(on, area.width(), usualType)
	if fits && l.height() > area.height() {
		dense, _ := t.layOut(on, area.width(), denseType)
		if dense.height() <= area.height() {
			return dense.page(on)
		}
	}
	if !fits && len(t.Columns) > 1 {
		half := (len(t.Columns) + 1) / 2
		return slices.Concat(t.withColumns(0, half).pages(on, area), t.withColumns(half, len(t.Columns)).pages(on, area))
	}
	if len(t.Rows) > 0 && l.heightOf(0, false)+l.heightOfCells(1) > area.height() {
		head, rest, isDivided := l.divideFirstRow(area.height() - l.heightOf(0, false))
		if isDivided {
			return slices.Concat(t.withRows(head).pages(on, area), t.withRows(slices.Concat([]Row{rest}, t.Rows[1:])...).pages(on, area))
		}
	}
	rows := 0
	for used := l.heightOf(0, false); rows < len(t.Rows); rows++ {
		if rows > 0 && used+l.heightOf(rows+1, true) > area.height() {
			break
		}
		used += l.heightOf(rows+1, false)
	}
	if rows == len(t.Rows) {
		return l.page(on)
	}
	groupStart := rows
	for groupStart > 0 && !l.startsGroup(groupStart+1) {
		groupStart--
	}
	if groupStart > 0 {
		rows = groupStart
	}
	return slices.Concat(t.withRows(t.Rows[:rows]...).pages(on, area), t.withRows(t.Rows[rows:]...).pages(on, area))
}

// divideFirstRow returns the lines of the first row that fit a height, and the others. A name that fits is in both.
func (l tableLayout) divideFirstRow(height float64) (head, rest Row, isDivided bool) {
	n := max(int((height-l.padding)/l.line), 1)
	divide := func(lines []Line) (Text, Text) {
		isDivided = isDivided || len(lines) > n
		return joinLines(lines[:min(n, len(lines))]), joinLines(lines[min(n, len(lines)):])
	}
	head, rest = l.Rows[0], l.Rows[0]
	head.Cells = slices.Clone(head.Cells)
	rest.Cells = slices.Clone(rest.Cells)
	for c := range head.Cells {
		head.Cells[c].Text, rest.Cells[c].Text = divide(l.lines[1][c+2])
	}
	if name := l.lines[1][1]; len(name) > n {
		head.Name, rest.Name = divide(name)
	}
	return head, rest, isDivided
}

func (t Table) withRows(rows ...Row) Table {
	t.Rows = rows
	return t
}

func (l tableLayout) page(on *sheet) []Page {
	return []Page{on.page(Slide{Table: &l.Table}, l.height()+l.padding*float64(len(l.lines)), l.draw)}
}

func (t Table) withColumns(from, to int) Table {
	part := Table{Corner: t.Corner, Columns: t.Columns[from:to], Rows: slices.Clone(t.Rows)}
	for i, row := range part.Rows {
		part.Rows[i].Cells = row.Cells[from:to]
	}
	return part
}

func (l tableLayout) draw(on *sheet, area box) {
	const maxPadding = 26
	padding := min((area.height()-l.height())/float64(len(l.lines)), maxPadding)
	tops := []float64{area.top}
	for r := range l.lines {
		tops = append(tops, tops[r]+l.heightOf(r, false)+padding)
	}
	for r, cells := range l.lines {
		if r > 0 && l.startsGroup(r) {
			on.rule(area, tops[r])
		}
		top := tops[r] + (l.padding+padding)/2
		for i, line := range l.loads[r] {
			on.writeLine(l.loadFace(), area.left, top+l.line*float64(len(cells[0]))+loadLine*(float64(i)+0.5), line)
		}
		x := area.left
		for c, lines := range cells {
			f := l.faceAt(r, c)
			switch {
			case c == 0 && (r == 0 || !l.startsGroup(r)):
				lines = nil
			case c > 1 && r == 0 && l.Columns[c-2].Store != "":
				f = f.in(on.hues[l.Columns[c-2].Store])
			}
			for i, line := range lines {
				on.writeLine(f, x, top+l.lineOf(r)*(float64(i)+0.5), line)
			}
			x += l.widths[c]
		}
	}
}
