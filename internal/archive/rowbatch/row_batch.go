// Package rowbatch reads the rows of an SQLite query in batches. Through database/sql, each row
// costs a cgo call, and each number or text costs an allocation, which together take several times
// as long as the query. Here a virtual table packs many rows into one blob, and a text that recurs
// in a column is transferred and allocated only once.
package rowbatch

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/binary"
	"fmt"
	"math"
	"sync"

	_ "github.com/mattn/go-sqlite3" // links the SQLite library that table.c calls
)

// #cgo CFLAGS: -std=gnu11 -O2
// #cgo darwin LDFLAGS: -Wl,-undefined,dynamic_lookup
// #include "table.h"
import "C"

// Register enables [Each] on every connection opened afterwards. Further calls do nothing.
var Register = sync.OnceValue(func() error {
	if rc := C.benchctl_row_batches_register(); rc != 0 {
		return fmt.Errorf("register the table benchctl_row_batches: SQLite error %d", rc)
	}
	return nil
})

// ScanError is the error for a value that its field cannot hold.
type ScanError struct {
	Column string
	Err    error
}

func (e *ScanError) Error() string { return fmt.Sprintf("column %s: %v", e.Column, e.Err) }
func (e *ScanError) Unwrap() error { return e.Err }

// Each scans each row of a query into fields, like [sql.Rows.Scan], and then calls take. A field
// is an [sql.Scanner], or a pointer to a string, an int, an int64 or a float64. The arguments are
// bound as texts.
func Each(ctx context.Context, db *sql.DB, query string, args, fields []any, take func() error) error {
	packed := []byte{}
	for _, arg := range args {
		text := fmt.Sprint(arg)
		packed = append(binary.NativeEndian.AppendUint32(packed, uint32(len(text))), text...)
	}
	batches, err := db.QueryContext(ctx, "select data from benchctl_row_batches(?, ?)", query, packed)
	if err != nil {
		return err
	}
	defer batches.Close()
	var columns []column
	var batch sql.RawBytes
	for batches.Next() {
		if err := batches.Scan(&batch); err != nil {
			return err
		}
		data := []byte(batch)
		if columns == nil {
			if columns, data, err = columnsOf(data, fields); err != nil {
				return err
			}
		}
		for len(data) > 0 {
			for i := range columns {
				if data, err = columns[i].scan(data); err != nil {
					return &ScanError{columns[i].name, err}
				}
			}
			if err := take(); err != nil {
				return err
			}
		}
	}
	return batches.Err()
}

// column decodes the values of one column.
type column struct {
	name string
	field
	stored *[C.BATCH_SLOTS]any // strings, boxed once for a Scanner
}

// columnsOf reads the column names at the start of the first batch.
func columnsOf(data []byte, fields []any) (columns []column, rest []byte, err error) {
	for data[0] == C.BATCH_TEXT {
		var name []byte
		name, data = cutBytes(data[1:])
		columns = append(columns, column{name: string(name)})
	}
	if len(columns) != len(fields) {
		return nil, nil, fmt.Errorf("scan %d columns into %d fields", len(columns), len(fields))
	}
	for i := range columns {
		if columns[i].field, err = fieldOf(fields[i]); err != nil {
			return nil, nil, err
		}
	}
	return columns, data[1:], nil
}

// scan stores the value at the start of data in the column's field, and returns the other data.
func (c *column) scan(data []byte) ([]byte, error) {
	switch tag, data := data[0], data[1:]; tag {
	case C.BATCH_BYTE:
		return data[1:], c.setInteger(int64(data[0]))
	case C.BATCH_INT32:
		return data[4:], c.setInteger(int64(int32(binary.NativeEndian.Uint32(data))))
	case C.BATCH_INT64:
		return data[8:], c.setInteger(int64(binary.NativeEndian.Uint64(data)))
	case C.BATCH_FLOAT:
		return data[8:], c.setFloat(math.Float64frombits(binary.NativeEndian.Uint64(data)))
	case C.BATCH_STORED:
		return data[1:], c.setText(c.stored[data[0]])
	case C.BATCH_STORE:
		if c.stored == nil {
			c.stored = new([C.BATCH_SLOTS]any)
		}
		text, rest := cutBytes(data[1:])
		c.stored[data[0]] = string(text)
		return rest, c.setText(c.stored[data[0]])
	case C.BATCH_TEXT:
		text, rest := cutBytes(data)
		return rest, c.setText(string(text))
	case C.BATCH_BLOB:
		blob, rest := cutBytes(data)
		return rest, c.convert(bytes.Clone(blob))
	default:
		return data, c.convert(nil)
	}
}

// cutBytes splits data after a length and that many bytes.
func cutBytes(data []byte) (value, rest []byte) {
	end := 4 + int(binary.NativeEndian.Uint32(data))
	return data[4:end], data[end:]
}
