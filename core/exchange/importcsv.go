package exchange

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/values/escape"
	"github.com/benchctl/benchctl/internal/values/heading"
	"github.com/benchctl/benchctl/internal/values/input"
)

// csvReading says how much of a table is interpreted. Each reading includes those before it.
type csvReading int

const (
	asReleased  csvReading = iota // as up to 0.11.0: exact headings, plain numbers, and parameters as text
	exactOnly                     // also units, marks for missing values, and numbers in parameters
	sameSeries                    // also the common headings of results
	allHeadings                   // also the common headings that describe a run
)

// readCSV reads a table with one result in each row. If earlier releases could import the file, its runs stay in
// the series that they had there, and are recognized by the UIDs that they had there.
func (c *collector) readCSV(text []byte) error {
	header := c.headerOf(text)
	if len(bytes.TrimSpace(text)) == 0 {
		return nil
	}
	if header.known == 0 {
		return inFile(c.file, c.withoutHeader(text))
	}
	if !header.isSufficient() || c.options.isEmpty() && !slices.ContainsFunc(header.cells, isReadAnew) {
		return c.readTable(header, allHeadings)
	}
	released := c.trial()
	if released.readTable(header, asReleased) != nil {
		return c.readTable(header, allHeadings)
	}
	if err := c.addReading(released); err != nil {
		return err
	}
	if !c.options.isEmpty() {
		return c.readTable(header, allHeadings)
	}
	common := c.trial()
	if err := common.readTable(header, sameSeries); err != nil {
		c.warn("ignored columns", "%v; so only the columns with exact headings were read", err)
		return c.readTable(header, exactOnly)
	}
	if common.once[roundedLatencies] { // up to 0.13.0, that was such an error
		exact := c.trial()
		if err := cmp.Or(exact.readTable(header, exactOnly), c.addReading(exact)); err != nil {
			return err
		}
	}
	return c.readTable(header, sameSeries)
}

// isReadAnew reports whether a column may be read differently than in 0.11.0.
func isReadAnew(title string) bool {
	c := columnOf(title)
	return c.name != "" && c.source != exactly || c.name == "params" && c.key != ""
}

// trial returns a collector for the same file whose warnings and names go nowhere.
func (c *collector) trial() *collector {
	im := NewImporter(c.loads)
	im.now, im.archived = c.now, c.archived
	other := im.newCollector(c.file)
	other.isTrial = true
	return other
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
	missing := &heading.IncompleteError{}
	for _, title := range cells {
		missing.Headings = append(missing.Headings, input.Quote(title))
	}
	missing.Add("none of the headings is understood: name the column of the throughput", heading.Answer{Heading: "HEADING", Text: "throughput"})
	missing.Add("the store is missing", heading.Answer{Text: "store=NAME"})
	missing.Add("the operation is missing", heading.Answer{Text: "op=NAME"})
	return missing
}

// readTable reads the rows below a header.
func (c *collector) readTable(header csvHeader, reading csvReading) error {
	t := &csvTable{collector: c, header: header, reading: reading}
	c.table, c.commaSeparated = t, header.body.separator == ','
	if err := t.survey(); err != nil {
		return err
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
	err := c.eachRow(header, t.width, func(values []string) error {
		mark := t.decimal
		err := t.takeRow(values)
		if t.decimal != mark { // see askAboutDecimalMark
			err = t.takeRow(values)
		}
		if len(t.missing.Answers) > 0 { // the row may fail for that reason, and later rows may need other answers
			return nil
		}
		return err
	})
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
