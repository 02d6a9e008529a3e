package rowbatch

import (
	"database/sql"
	"errors"
	"fmt"
	"reflect"
	"strconv"
)

// IntegerScanner is an [sql.Scanner] that can also receive an integer without an allocation.
type IntegerScanner interface {
	sql.Scanner
	ScanInteger(int64) error
}

// field is the destination of a column. At most one of the typed members is set. A value of
// another type goes through convert.
type field struct {
	text    *string
	int     *int
	int64   *int64
	float   *float64
	integer IntegerScanner
	convert func(any) error
}

func fieldOf(destination any) (field, error) {
	if scanner, ok := destination.(sql.Scanner); ok {
		integer, _ := destination.(IntegerScanner)
		return field{integer: integer, convert: scanner.Scan}, nil
	}
	if at, ok := pointerTo[string](destination); ok {
		return field{text: at, convert: converter(at)}, nil
	}
	if at, ok := pointerTo[int](destination); ok {
		return field{int: at, convert: converter(at)}, nil
	}
	if at, ok := pointerTo[int64](destination); ok {
		return field{int64: at, convert: converter(at)}, nil
	}
	if at, ok := pointerTo[float64](destination); ok {
		return field{float: at, convert: converter(at)}, nil
	}
	return field{}, fmt.Errorf("unsupported field type %T", destination)
}

// pointerTo converts a pointer to any type whose underlying type is T.
func pointerTo[T any](destination any) (*T, bool) {
	value, want := reflect.ValueOf(destination), reflect.TypeFor[*T]()
	if !value.CanConvert(want) {
		return nil, false
	}
	return reflect.TypeAssert[*T](value.Convert(want))
}

// converter applies the conversion rules of database/sql.
func converter[T any](at *T) func(any) error {
	return func(value any) error {
		if value == nil {
			return errors.New("unexpected null")
		}
		var converted sql.Null[T]
		err := converted.Scan(value)
		*at = converted.V
		return err
	}
}

func (f *field) setInteger(v int64) error {
	switch {
	case f.int64 != nil:
		*f.int64 = v
	case f.int != nil && int64(int(v)) == v:
		*f.int = int(v)
	case f.integer != nil:
		return f.integer.ScanInteger(v)
	case f.text != nil:
		*f.text = strconv.FormatInt(v, 10)
	default:
		return f.convert(v)
	}
	return nil
}

func (f *field) setFloat(v float64) error {
	if f.float == nil {
		return f.convert(v)
	}
	*f.float = v
	return nil
}

func (f *field) setText(boxed any) error {
	if f.text == nil {
		return f.convert(boxed)
	}
	*f.text, _ = boxed.(string)
	return nil
}
