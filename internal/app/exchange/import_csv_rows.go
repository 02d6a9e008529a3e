package exchange

import (
	"slices"
	"strings"
)

// packedRow holds a row of a table as it is written. A string for each cell would take up to 16 times the size of the file.
type packedRow struct {
	line int
	text string   // the cells, without separators
	ends []uint16 // of each cell in text, which is within limits.ImportLineLength
}

func packRow(line int, cells []string) packedRow {
	for len(cells) > 0 && cells[len(cells)-1] == "" {
		cells = cells[:len(cells)-1]
	}
	row := packedRow{line: line, text: strings.Join(cells, ""), ends: make([]uint16, len(cells))}
	end := 0
	for i, cell := range cells {
		end += len(cell)
		row.ends[i] = uint16(end)
	}
	return row
}

func (r packedRow) cell(i int) string {
	switch {
	case i >= len(r.ends):
		return ""
	case i == 0:
		return r.text[:r.ends[0]]
	}
	return r.text[r.ends[i-1]:r.ends[i]]
}

func (t *csvTable) unpack(row packedRow) []string {
	cells := make([]string, t.width)
	for i := range cells {
		cells[i] = row.cell(i)
	}
	return cells
}

// rowAt returns the row that begins in a line.
func (t *csvTable) rowAt(line int) packedRow {
	i, _ := slices.BinarySearchFunc(t.rows, line, func(row packedRow, line int) int { return row.line - line })
	return t.rows[i]
}
