// Package queryrows formats the rows of an SQL query. [WriteRows] streams them as a table, CSV, JSON or Markdown,
// and [CollectRows] reads a limited number of them into a table for a page.
package queryrows

import (
	"bufio"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Rows iterates over the result of a query.
type Rows interface {
	Columns() ([]string, error)
	Next() bool
	Scan(dest ...any) error
	Err() error
}

// RowFormats lists the formats of WriteRows.
var RowFormats = []string{"table", "csv", "json", "markdown"}

// WriteRows streams rows in the given format. The table format buffers one page of rows at a
// time.
func WriteRows(w io.Writer, rows Rows, format string) error {
	names, err := rows.Columns()
	if err != nil {
		return err
	}
	switch format {
	case "csv":
		return writeCSV(w, rows, names)
	case "json":
		return writeJSON(w, rows, names)
	case "table":
		return writeTable(w, rows, names)
	case "markdown":
		return writeMarkdown(w, rows, names)
	}
	return fmt.Errorf("unknown format %q: want one of %s", format, strings.Join(RowFormats, ", "))
}

// each calls `visit` with every row. The values are valid only until `visit` returns.
func each(rows Rows, columns int, visit func([]any) error) error {
	values := make([]any, columns)
	pointers := make([]any, columns)
	for i := range values {
		pointers[i] = &values[i]
	}
	for rows.Next() {
		if err := rows.Scan(pointers...); err != nil {
			return err
		}
		if err := visit(values); err != nil {
			return err
		}
	}
	return rows.Err()
}

// maxCellBytes is the maximum number of bytes that a page shows in a cell.
const maxCellBytes = 4 << 10

// errEnough stops the iteration once enough rows have been read.
var errEnough = errors.New("enough")

// CollectRows reads rows into a table until the table has `maxRows` rows or its size reaches
// `bytes`. It reports whether more rows remain.
func CollectRows(rows Rows, maxRows, bytes int) (t tables.Table, more bool, err error) {
	names, err := rows.Columns()
	if err != nil {
		return t, false, err
	}
	for _, name := range names {
		t.Columns = append(t.Columns, tables.Column{Name: name, Right: true})
	}
	err = each(rows, len(names), func(values []any) error {
		if len(t.Rows) == maxRows || bytes <= 0 {
			return errEnough
		}
		cells := make([]string, len(values))
		for i, v := range values {
			cells[i] = shown(v)
			if len(cells[i]) > maxCellBytes {
				cells[i] = strings.ToValidUTF8(cells[i][:maxCellBytes], "") + "…"
			}
			bytes -= len(cells[i])
			t.Columns[i].Right = t.Columns[i].Right && (v == nil || numeral(v))
		}
		t.Rows = append(t.Rows, cells)
		return nil
	})
	if errors.Is(err, errEnough) {
		return t, true, nil
	}
	return t, false, err
}

func writeCSV(w io.Writer, rows Rows, names []string) error {
	out := bufio.NewWriter(w)
	var line []byte
	write := func(values []any) error {
		line = line[:0]
		for i, v := range values {
			if i > 0 {
				line = append(line, ',')
			}
			switch b, isBytes := bytesOf(v); {
			case isBytes:
				line = escape.AppendCSV(line, base64.StdEncoding.EncodeToString(b))
			case numeral(v):
				line = append(line, plain(v)...)
			default:
				line = escape.AppendCSV(line, plain(v))
			}
		}
		if len(line) == 0 {
			line = append(line, `""`...) // CSV readers would skip an empty line
		}
		line = append(line, '\n')
		_, err := out.Write(line)
		return err
	}
	header := make([]any, len(names))
	for i, name := range names {
		header[i] = escape.UTF8(name)
	}
	err := write(header)
	if err == nil {
		err = each(rows, len(names), write)
	}
	return cmp.Or(err, out.Flush())
}

// writeJSON writes an array with one object per row. Each object's members are in column
// order.
func writeJSON(w io.Writer, rows Rows, names []string) error {
	out := bufio.NewWriter(w)
	var keys [][]byte
	for _, name := range distinct(names) {
		key, err := encoded(name)
		if err != nil {
			return err
		}
		keys = append(keys, key)
	}
	out.WriteString("[")
	first := true
	err := each(rows, len(names), func(values []any) error {
		if !first {
			out.WriteString(",")
		}
		first = false
		out.WriteString("\n  {")
		for i, v := range values {
			text, err := encoded(v)
			if err != nil {
				return err
			}
			if i > 0 {
				out.WriteString(", ")
			}
			out.Write(keys[i])
			out.WriteString(": ")
			out.Write(text)
		}
		_, err := out.WriteString("}")
		return err
	})
	if err != nil {
		// Flush the rows so far, but leave the array open so that the output is not valid JSON.
		_ = out.Flush()
		return err
	}
	if !first {
		out.WriteString("\n")
	}
	out.WriteString("]\n")
	return out.Flush()
}

// encoded encodes a value as JSON. Bytes and non-finite numbers become strings.
func encoded(v any) ([]byte, error) {
	if b, ok := bytesOf(v); ok {
		v = b // base64
	}
	if f, ok := v.(float64); ok && (math.IsInf(f, 0) || math.IsNaN(f)) {
		v = plain(f)
	}
	return json.Marshal(v)
}

// distinct makes duplicate column names unique by adding a numeric suffix.
func distinct(names []string) []string {
	taken := map[string]bool{}
	for _, name := range names {
		taken[name] = true
	}
	seen := map[string]bool{}
	apart := make([]string, len(names))
	for i, name := range names {
		apart[i] = name
		for n := 2; seen[apart[i]] || n > 2 && taken[apart[i]]; n++ {
			apart[i] = fmt.Sprintf("%s_%d", name, n)
		}
		seen[apart[i]] = true
	}
	return apart
}

// The limits on one page of a table, whose rows are laid out together.
const (
	pageRows  = 1000
	pageBytes = 1 << 20
)

// writeTable prints a table page by page. Columns never shrink from one page to the next.
func writeTable(w io.Writer, rows Rows, names []string) error {
	out := bufio.NewWriter(w)
	var t document.Table
	for _, name := range names {
		t.Columns = append(t.Columns, document.Column{Name: name, Right: true})
	}
	var widths []int
	size := 0
	write := func() {
		first := widths == nil
		widths = t.Widths(widths)
		if first {
			t.WriteHeader(out, widths)
		}
		for _, row := range t.Rows {
			t.WriteRow(out, row, widths)
		}
		t.Rows, size = t.Rows[:0], 0
	}
	err := each(rows, len(names), func(values []any) error {
		cells := make([]string, len(values))
		for i, v := range values {
			cells[i] = shown(v)
			size += len(cells[i])
			t.Columns[i].Right = t.Columns[i].Right && (v == nil || numeral(v))
		}
		t.Rows = append(t.Rows, cells)
		if len(t.Rows) == pageRows || size >= pageBytes {
			write()
			return out.Flush() // a closed pipe ends the query
		}
		return nil
	})
	if len(t.Rows) > 0 || widths == nil && err == nil {
		write()
	}
	return cmp.Or(err, out.Flush())
}

func numeral(v any) bool {
	switch v.(type) {
	case int64, float64:
		return true
	}
	return false
}

// writeMarkdown prints a Markdown table. The first row determines which columns are
// right-aligned.
func writeMarkdown(w io.Writer, rows Rows, names []string) error {
	out := bufio.NewWriter(w)
	columns := make([]document.Column, len(names))
	for i, name := range names {
		columns[i].Name = name
	}
	begun := false
	cells := make([]string, len(names))
	err := each(rows, len(names), func(values []any) error {
		for i, v := range values {
			cells[i] = shown(v)
			columns[i].Right = columns[i].Right || !begun && numeral(v)
		}
		if !begun {
			begun = true
			document.WriteMarkdownHeader(out, columns)
		}
		return document.WriteMarkdownRow(out, cells)
	})
	if err == nil && !begun {
		document.WriteMarkdownHeader(out, columns)
	}
	return cmp.Or(err, out.Flush())
}

// bytesOf returns the bytes of a binary value: a blob, or SQLite text that is not valid UTF-8.
func bytesOf(v any) ([]byte, bool) {
	switch v := v.(type) {
	case []byte:
		return v, true
	case string:
		if !utf8.ValidString(v) {
			return []byte(v), true
		}
	}
	return nil, false
}

// bytesShown is the number of bytes displayed for a binary value.
const bytesShown = 8

// shown formats a value for display. A long binary value shows its first bytes and its length.
func shown(v any) string {
	b, ok := bytesOf(v)
	switch {
	case !ok:
		return plain(v)
	case len(b) <= bytesShown:
		return fmt.Sprintf("x'%x'", b)
	}
	return fmt.Sprintf("x'%x…' (%d bytes)", b[:bytesShown], len(b))
}

// plain writes a value without decoration; NULL is empty.
func plain(v any) string {
	switch v := v.(type) {
	case nil:
		return ""
	case int64:
		return strconv.FormatInt(v, 10)
	case float64:
		switch {
		case math.IsInf(v, 1):
			return "Infinity"
		case math.IsInf(v, -1):
			return "-Infinity"
		}
		return strconv.FormatFloat(v, 'g', -1, 64)
	case time.Time:
		return v.Format(time.RFC3339Nano)
	}
	return fmt.Sprint(v)
}
