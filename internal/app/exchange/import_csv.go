package exchange

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/input"
)

// readCSV reads a table with one result in each row.
func (c *collector) readCSV(text []byte) error {
	if len(bytes.TrimSpace(text)) == 0 {
		return inFile(c.file, errors.New("the file is empty"))
	}
	header := c.headerOf(text)
	if header.known == 0 {
		return inFile(c.file, c.withoutHeader(text))
	}
	return c.readTable(header)
}

func (c *collector) withoutHeader(text []byte) error {
	cells := firstRow(text)
	isNumber := func(cell string) bool {
		_, err := input.Point.Number(cell)
		return err == nil
	}
	if len(cells) < 2 || slices.ContainsFunc(cells, isNumber) {
		first, _, _ := bytes.Cut(bytes.TrimSpace(text), []byte("\n"))
		return fmt.Errorf("found no header row; the file begins with %s: %s", input.Quote(string(first)), convertToCSV)
	}
	missing := &IncompleteError{}
	for _, title := range cells {
		missing.Headings = append(missing.Headings, input.Quote(title))
	}
	missing.Add("none of the headings is understood: name the column of the throughput", Answer{Heading: "HEADING", Text: "throughput"})
	missing.Add("the store is missing", Answer{Text: "store=NAME"})
	missing.Add("the operation is missing", Answer{Text: "op=NAME"})
	return missing
}

// readTable reads the rows below a header.
func (c *collector) readTable(header csvHeader) error {
	t := &csvTable{collector: c, header: header}
	c.table, c.commaSeparated = t, header.body.separator == ','
	if err := t.survey(); err != nil {
		return err
	}
	if len(t.rows) == 0 {
		return at(c.file, header.body.line, errors.New("the table has no rows below this header"))
	}
	if err := t.resolveColumns(); err != nil {
		return at(c.file, header.body.line, err)
	}
	if err := t.findDecimalMark(); err != nil {
		return err
	}
	if err := t.findNumericParams(); err != nil {
		return err
	}
	t.watchUnknownColumns()
	err := t.takeRows()
	if err == nil {
		t.keepSetupsApart()
	}
	if len(t.missing.Answers) > 0 {
		t.missing.Headings, t.missing.LacksThreads = t.describeHeadings(), !t.has("threads")
		return at(c.file, header.body.line, &t.missing)
	}
	t.report()
	if err != nil {
		return err
	}
	t.detectMix()
	return t.reportSkipped()
}

// takeRows adds the rows of the file, up to the first invalid one.
func (t *csvTable) takeRows() error {
	for _, row := range t.rows {
		t.line = row.line
		values := t.unpack(row)
		mark := t.decimal
		err := t.takeRow(values)
		if t.decimal != mark { // see askAboutDecimalMark
			err = t.takeRow(values)
		}
		if err != nil && len(t.missing.Answers) == 0 { // the row may fail for lack of an answer, and later rows may need other answers
			return at(t.file, row.line, err)
		}
	}
	return nil
}

// eachRow calls `take` for each data row. Every row has at least `width` cells.
func (c *collector) eachRow(header csvHeader, width int, take func([]string) error) error {
	for in := header.body; ; {
		values, err := in.next()
		c.line = in.line
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
		case slices.Equal(values, header.cells): // files were concatenated
		case len(values) == 1 && !strings.ContainsAny(strings.ReplaceAll(values[0], ", ", ""), ",;\t"): // a note, and no row with another separator
			err = take(append(values, make([]string, width-1)...))
		case len(values) < width:
			err = fmt.Errorf("the header has %d columns, but this row has %d; it begins with %s", width, len(values), input.Quote(values[0]))
		case strings.Join(values[width:], "") != "":
			err = fmt.Errorf("the header has %d columns, but this row has %d; put quotes around cells that contain %q", width, len(values), in.separator)
		default:
			err = take(values)
		}
		if err != nil {
			return at(c.file, in.line, err)
		}
	}
}

// csvRow converts a row's values to cells.
func csvRow(columns []csvColumn, values []string) (row cells, err error) {
	row = make(cells, len(columns))
	for i, column := range columns {
		if column.name != "" && column.key == "" {
			row[column.name] = escape.FromCSVCell(values[i])
		}
	}
	for _, name := range []string{"labels", "params"} {
		pairs := map[string]string{}
		for i, column := range columns {
			if column.name == name && column.key != "" && values[i] != "" {
				pairs[column.key] = escape.FromCSVCell(values[i])
			}
		}
		if len(pairs) == 0 {
			continue
		}
		if row[name] != "" {
			return nil, fmt.Errorf("use either the column %s or columns named %s.NAME, not both", name, strings.TrimSuffix(name, "s"))
		}
		if err := row.setPairs(name, pairs); err != nil {
			return nil, err
		}
	}
	return row, nil
}

// setPairs stores labels or parameters in a cell, as JSON.
func (row cells) setPairs(column string, pairs map[string]string) error {
	document, err := json.Marshal(pairs)
	row[column] = string(document)
	return err
}
