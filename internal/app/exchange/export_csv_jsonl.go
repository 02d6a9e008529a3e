package exchange

import (
	"bufio"
	"encoding/json"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/text/escape"
)

// momentLayout is the timestamp format, which matches the archive's.
const momentLayout = "2006-01-02T15:04:05.000Z"

// appendPlain appends a value without quotes. A null value appends nothing.
func (v value) appendPlain(to []byte) []byte {
	switch v.kind {
	case integer:
		return strconv.AppendInt(to, v.n, 10)
	case float:
		return strconv.AppendFloat(to, v.x, 'g', -1, 64)
	case text:
		return append(to, v.text...)
	case moment:
		return time.UnixMilli(v.n).UTC().AppendFormat(to, momentLayout)
	}
	return to
}

// csvWriter writes CSV with LF line endings and a header row. It avoids encoding/csv,
// which needs a string per cell and so allocates too much for samples.
type csvWriter struct {
	out  *bufio.Writer
	line []byte
}

func newCSVWriter(to io.Writer, columns []described) (*csvWriter, error) {
	w := &csvWriter{out: bufio.NewWriterSize(to, 1<<16)}
	names := make([]value, len(columns))
	for i, d := range columns {
		names[i] = textOf(d.name)
	}
	return w, w.row(names)
}

func (w *csvWriter) row(values []value) error {
	w.line = w.line[:0]
	for i, v := range values {
		if i > 0 {
			w.line = append(w.line, ',')
		}
		if v.kind == text {
			w.line = escape.AppendCSV(w.line, v.text)
			continue
		}
		w.line = v.appendPlain(w.line)
	}
	_, err := w.out.Write(append(w.line, '\n'))
	return err
}

func (w *csvWriter) close() error { return w.out.Flush() }

// jsonWriter writes JSON Lines, with each object's members in column order. Absent values
// are null.
type jsonWriter struct {
	out  *bufio.Writer
	keys []string
	line []byte
}

func newJSONWriter(to io.Writer, columns []described) *jsonWriter {
	w := &jsonWriter{out: bufio.NewWriterSize(to, 1<<16)}
	for _, d := range columns {
		w.keys = append(w.keys, strconv.Quote(d.name)+":")
	}
	return w
}

func (w *jsonWriter) row(values []value) error {
	w.line = append(w.line[:0], '{')
	for i, v := range values {
		if i > 0 {
			w.line = append(w.line, ',')
		}
		w.line = append(w.line, w.keys[i]...)
		switch v.kind {
		case absent:
			w.line = append(w.line, "null"...)
		case text:
			w.line = appendQuoted(w.line, v.text)
		case moment:
			w.line = append(v.appendPlain(append(w.line, '"')), '"')
		default:
			w.line = v.appendPlain(w.line)
		}
	}
	_, err := w.out.Write(append(w.line, '}', '\n'))
	return err
}

// appendQuoted appends a JSON string, with a fast path for text that needs no escaping.
func appendQuoted(to []byte, text string) []byte {
	plain := func(r rune) bool { return r >= ' ' && r < utf8.RuneSelf && !strings.ContainsRune(`"\<>&`, r) }
	if !strings.ContainsFunc(text, func(r rune) bool { return !plain(r) }) {
		return append(append(append(to, '"'), text...), '"')
	}
	quoted, err := json.Marshal(text)
	if err != nil {
		return append(to, "null"...) // encoding a string cannot fail
	}
	return append(to, quoted...)
}

func (w *jsonWriter) close() error { return w.out.Flush() }
