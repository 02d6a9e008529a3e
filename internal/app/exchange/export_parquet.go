package exchange

import (
	"io"

	"github.com/parquet-go/parquet-go"
)

const (
	rowsAtOnce  = 1024    // rows passed to the Parquet writer per call
	rowsInGroup = 1 << 20 // rows per row group, which is buffered in memory in encoded form
)

// parquetWriter writes a Parquet file. All columns are nullable. Strings use dictionary
// encoding and integers use delta encoding.
type parquetWriter struct {
	out   *parquet.GenericWriter[any]
	rows  []parquet.Row
	texts []lastText // by column
}

// lastText caches a column's previous string as bytes, since consecutive rows often repeat
// it.
type lastText struct {
	text  string
	bytes []byte
}

func newParquetWriter(to io.Writer, columns []described) *parquetWriter {
	return &parquetWriter{
		out: parquet.NewGenericWriter[any](to, parquet.NewSchema("benchctl", inOrder(columns)),
			parquet.Compression(&parquet.Zstd), parquet.MaxRowsPerRowGroup(rowsInGroup)),
		texts: make([]lastText, len(columns)),
	}
}

// ordered is a parquet.Group that keeps its columns in the given order instead of sorting
// them by name.
type ordered struct {
	parquet.Group
	fields []parquet.Field
}

func (o ordered) Fields() []parquet.Field { return o.fields }

func inOrder(columns []described) ordered {
	o := ordered{Group: parquet.Group{}}
	for _, d := range columns {
		o.Group[d.name] = parquet.Optional(leaf(d.kind))
	}
	by := map[string]parquet.Field{}
	for _, field := range o.Group.Fields() {
		by[field.Name()] = field
	}
	for _, d := range columns {
		o.fields = append(o.fields, by[d.name])
	}
	return o
}

func leaf(k kind) parquet.Node {
	switch k {
	case integer:
		return parquet.Encoded(parquet.Int(64), &parquet.DeltaBinaryPacked)
	case float:
		return parquet.Leaf(parquet.DoubleType)
	case moment:
		return parquet.Timestamp(parquet.Millisecond)
	}
	return parquet.Encoded(parquet.String(), &parquet.RLEDictionary)
}

func (w *parquetWriter) row(values []value) error {
	if len(w.rows) == rowsAtOnce {
		if err := w.flush(); err != nil {
			return err
		}
	}
	if len(w.rows) == cap(w.rows) {
		w.rows = append(w.rows, nil)
	} else {
		w.rows = w.rows[:len(w.rows)+1] // reuse the memory of an earlier row
	}
	row := w.rows[len(w.rows)-1][:0]
	for i, v := range values {
		row = append(row, w.packed(i, v))
	}
	w.rows[len(w.rows)-1] = row
	return nil
}

func (w *parquetWriter) packed(column int, v value) parquet.Value {
	var p parquet.Value
	switch v.kind {
	case absent:
		return p.Level(0, 0, column) // definition level 0 means null
	case integer, moment:
		p = parquet.Int64Value(v.n)
	case float:
		p = parquet.DoubleValue(v.x)
	case text:
		last := &w.texts[column]
		if last.text != v.text || last.bytes == nil {
			*last = lastText{v.text, []byte(v.text)}
		}
		p = parquet.ByteArrayValue(last.bytes)
	}
	return p.Level(0, 1, column)
}

func (w *parquetWriter) flush() error {
	_, err := w.out.WriteRows(w.rows)
	w.rows = w.rows[:0]
	return err
}

func (w *parquetWriter) close() error {
	if err := w.flush(); err != nil {
		return err
	}
	return w.out.Close()
}
