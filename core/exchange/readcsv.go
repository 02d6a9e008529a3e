package exchange

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/benchctl/benchctl/core/spelling"
	"github.com/benchctl/benchctl/internal/values/escape"
	"github.com/benchctl/benchctl/internal/values/input"
	"github.com/benchctl/benchctl/internal/values/limits"
)

// headerSearch is the number of lines at the top of a file that are searched for the
// header.
const headerSearch = 50

// importColumns are the columns of exported summaries, by headerKey.
var importColumns = func() map[string]described {
	all := map[string]described{}
	for _, c := range append(storedColumnsOf(Summaries), invalidColumn) {
		all[headerKey(c.name)] = c
	}
	return all
}()

// headerKey normalizes a column name, so that spellings such as p99_ns and "P99 (ns)" give
// the same key.
func headerKey(cell string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(" _-.()[]", r) {
			return -1
		}
		return r
	}, input.Fold(cell))
}

// csvScanner splits text into rows of trimmed cells. It can start at any line, and
// limits the length of a row that spans lines.
type csvScanner struct {
	rest      []byte
	separator rune
	line      int // line number of the last row returned
	spanned   int // number of additional lines that the last row spans
}

// next returns the next row that is not empty, or io.EOF.
func (s *csvScanner) next() ([]string, error) {
	for len(s.rest) > 0 {
		s.line, s.spanned = s.line+s.spanned+1, 0
		line, rest, _ := bytes.Cut(s.rest, []byte("\n"))
		var row []string
		switch {
		case len(bytes.TrimLeft(line, ",; \t")) == 0:
			s.rest = rest
		case bytes.IndexByte(line, '"') < 0:
			row, s.rest = strings.Split(string(line), string(s.separator)), rest
		default:
			var err error
			if row, err = s.quotedRow(); err != nil {
				return nil, err
			}
		}
		empty := true
		for i := range row {
			row[i] = input.Trim(row[i])
			empty = empty && row[i] == ""
		}
		if !empty {
			return row, nil
		}
	}
	return nil, io.EOF
}

var errQuote = errors.New(`misplaced or unclosed quote: put the whole cell in quotes, and write a quote inside it as ""`)

// quotedRow reads a row that has a quotation mark. As in spreadsheets, the mark is special only
// at the start of a cell. The LazyQuotes of encoding/csv would also let an unclosed quote
// swallow the following rows.
func (s *csvScanner) quotedRow() (row []string, err error) {
	longest := limits.ImportLineLength.Int() + 1
	window := s.rest[:min(len(s.rest), longest+1)]
	rest := window
	for more := true; more && err == nil; {
		var cell []byte
		cell, rest, err = s.cutCell(rest)
		row = append(row, string(cell))
		more = len(rest) > 0 && rest[0] != '\n'
		rest = rest[min(len(rest), 1):]
	}
	end := len(window) - len(rest)
	switch {
	case end > longest:
		return nil, fmt.Errorf("%w; check for an unclosed quote", limits.ImportLineLength.Exceeded())
	case err != nil:
		return nil, err
	}
	s.spanned, s.rest = bytes.Count(s.rest[:end-1], []byte("\n")), s.rest[end:]
	return row, nil
}

// cutCell returns the first cell of a text, and the rest from the cell's separator or line end.
func (s *csvScanner) cutCell(text []byte) (cell, rest []byte, err error) {
	ends := func(r rune) bool { return r == s.separator || r == '\n' }
	pads := func(r rune) bool { return unicode.IsSpace(r) && !ends(r) }
	quote := []byte(`"`)
	rest, quoted := bytes.CutPrefix(bytes.TrimLeftFunc(text, pads), quote)
	if !quoted {
		if end := bytes.IndexFunc(text, ends); end >= 0 {
			return text[:end], text[end:], nil
		}
		return text, nil, nil
	}
	for {
		part, after, closed := bytes.Cut(rest, quote)
		if !closed {
			return nil, nil, errQuote
		}
		cell, rest = append(cell, part...), after
		if !bytes.HasPrefix(rest, quote) {
			break
		}
		cell, rest = append(cell, '"'), rest[1:]
	}
	rest = bytes.TrimLeftFunc(rest, pads)
	if len(rest) > 0 && !ends(rune(rest[0])) {
		return nil, rest, errQuote
	}
	return cell, rest, nil
}

// csvHeader is the header row of a file.
type csvHeader struct {
	cells []string
	known int        // number of cells that name a known column
	above int        // number of non-empty lines above the header
	body  csvScanner // positioned after the header
}

var separatorLine = regexp.MustCompile(`(?i)^"?sep=([,;\t|])"?[,; \t]*\n`)

// findHeader tries each separator on each line near the top of the file, and returns the
// combination that names the most known columns.
func findHeader(text []byte) (best csvHeader) {
	separators, skipped := ",;\t", 0
	if m := separatorLine.FindSubmatch(text); m != nil {
		separators, text, skipped = string(m[1]), text[len(m[0]):], 1
	}
	for above := 0; len(text) > 0 && skipped < headerSearch; skipped++ {
		line, rest, _ := bytes.Cut(text, []byte("\n"))
		for _, separator := range separators {
			h := csvHeader{above: above, body: csvScanner{rest: rest, separator: separator, line: skipped + 1}}
			h.cells, _ = (&csvScanner{rest: line, separator: separator}).next() // a line that is not CSV is not the header
			for _, cell := range h.cells {
				if _, ok := importColumns[headerKey(cell)]; ok {
					h.known++
				}
			}
			if h.known > best.known {
				best = h
			}
		}
		if len(bytes.TrimLeft(line, ",; \t\"")) > 0 {
			above++
		}
		text = rest
	}
	return best
}

// csvColumn describes how to read one column of the file.
type csvColumn struct {
	described        // the name is empty if the column is ignored
	key       string // KEY, if the title is label.KEY or param.KEY; the column's name is then "labels" or "params"
	title     string // as written in the header
}

// columns resolves the header's cells, up to the last one that has a name.
func (h csvHeader) columns() ([]csvColumn, error) {
	absent := maps.Clone(importColumns)
	var columns []csvColumn
	seen := map[[2]string]bool{}
	for _, title := range h.cells {
		c := csvColumn{described: importColumns[headerKey(title)], title: title}
		delete(absent, headerKey(title))
		prefix, key, _ := strings.Cut(title, ".")
		if prefix = strings.ToLower(prefix); key != "" && (prefix == "label" || prefix == "param") {
			c.described, c.key = described{prefix + "s", text}, key
		}
		if c.name != "" && seen[[2]string{c.name, c.key}] {
			return nil, fmt.Errorf("column %s appears twice", input.Quote(title))
		}
		seen[[2]string{c.name, c.key}] = true
		columns = append(columns, c)
	}
	delete(absent, invalidColumn.name) // a column such as "valid" is no misspelling of it
	var names []string
	for _, c := range absent {
		names = append(names, c.name)
	}
	slices.Sort(names)
	for i, c := range columns {
		if c.name != "" || c.title == "" {
			continue
		}
		if key := headerKey(c.title); (key == "date" || key == "timestamp") && !seen[[2]string{"started_at"}] {
			columns[i].described, seen[[2]string{"started_at"}] = described{"started_at", moment}, true
			continue
		}
		if meant := spelling.Meant(strings.ToLower(c.title), names); meant != "" {
			return nil, fmt.Errorf("unknown column %s%s: rename or remove it; docs/format/export.md lists the columns and their units", input.Quote(c.title), meant)
		}
	}
	for columns[len(columns)-1].title == "" {
		columns = columns[:len(columns)-1]
	}
	return columns, nil
}

// readCSV reads any subset of the columns of exported summaries.
func (c *collector) readCSV(text []byte) error {
	header := findHeader(text)
	if header.known == 0 {
		first, _, _ := bytes.Cut(bytes.TrimSpace(text), []byte("\n"))
		if len(first) == 0 {
			return nil
		}
		return inFile(c.file, fmt.Errorf("found no header row; the file begins with %s: %s", input.Quote(string(first)), convertToCSV))
	}
	columns, err := header.columns()
	if err != nil {
		return at(c.file, header.body.line, err)
	}
	if header.above > 0 {
		c.warn("titles", "%s:%d: ignored the text above this header row", c.file, header.body.line)
	}
	exported := slices.Contains(header.cells, "setup")
	for _, column := range columns {
		derived := exported && slices.ContainsFunc(variantColumns, func(d described) bool { return d.name == column.title })
		if column.name == "" && !derived {
			c.warn("ignored columns", "%s: ignored the unknown column %s; to keep it, name it label.NAME or param.NAME", c.file, input.Quote(column.title))
		}
		// Other column names ignore case, and results in another archive may use the usual spelling.
		kind := strings.TrimSuffix(column.name, "s")
		if lower := strings.ToLower(column.key); lower != column.key && !c.archived[[2]string{kind, column.key}] {
			c.warn("upper-case names", "%s: %s names are case-sensitive, so %s is a different %[2]s from %[4]s", c.file, kind, input.Quote(column.key), input.Quote(lower))
		}
	}
	// The first pass finds the decimal mark, which decides how to read numbers such as 1.234.
	err = c.eachRow(header, len(columns), func(values []string) error {
		for i, column := range columns {
			if column.kind == integer || column.kind == float {
				c.decimal.Observe(values[i])
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	c.commaSeparated = header.body.separator == ','
	return c.eachRow(header, len(columns), func(values []string) error {
		row, ignored, err := csvRow(columns, values)
		if err != nil {
			return err
		}
		return c.take(row, ignored...)
	})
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

// csvRow converts a row's values to cells. It also returns the values in ignored columns,
// except in columns without a name. An unnamed column holds row numbers, such as those
// that pandas writes.
func csvRow(columns []csvColumn, values []string) (row cells, ignored []ignoredCell, err error) {
	row = make(cells, len(columns))
	for i, column := range columns {
		switch {
		case column.name != "" && column.key == "":
			row[column.name] = escape.FromCSVCell(values[i])
		case column.name == "" && column.title != "":
			ignored = append(ignored, ignoredCell{column.title, values[i]})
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
			return nil, nil, fmt.Errorf("use either the column %s or columns named %s.NAME, not both", name, strings.TrimSuffix(name, "s"))
		}
		if err := row.setPairs(name, pairs); err != nil {
			return nil, nil, err
		}
	}
	return row, ignored, nil
}

// setPairs stores labels or parameters in a cell, as JSON.
func (row cells) setPairs(column string, pairs map[string]string) error {
	document, err := json.Marshal(pairs)
	row[column] = string(document)
	return err
}
