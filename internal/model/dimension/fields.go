package dimension

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"
)

// Fields reads and writes the dimensions of a struct type as text. Specifications, plans and setups
// are public structs with a typed field for each dimension, such as NodeCores for node-cores. A
// field is a string, an int or a time.Duration, or a slice of them.
type Fields[T any] struct {
	indexes [][]int // of each dimension's field
}

// FieldsOf finds the fields of T. It panics if one is missing, so call it when a package is initialized.
func FieldsOf[T any]() Fields[T] {
	var f Fields[T]
	holder := reflect.TypeFor[T]()
	for _, d := range All {
		want := strings.ReplaceAll(d.Key, "-", "")
		field, found := holder.FieldByNameFunc(func(name string) bool { return strings.EqualFold(name, want) })
		if !found {
			panic(fmt.Sprintf("%v has no field for the dimension %s", holder, d.Key))
		}
		f.indexes = append(f.indexes, field.Index)
	}
	return f
}

func (f Fields[T]) field(holder *T, d *Dimension) reflect.Value {
	return reflect.ValueOf(holder).Elem().FieldByIndex(f.indexes[d.index])
}

// Value returns a dimension's value. The items of a list are joined by commas.
func (f Fields[T]) Value(holder *T, d *Dimension) string {
	field := f.field(holder, d)
	if field.Kind() == reflect.Slice {
		return strings.Join(f.List(holder, d), ",")
	}
	if d.Implied && field.IsZero() {
		return d.Default
	}
	return textOf(field)
}

// Values returns the value of each dimension that is set, by key.
func (f Fields[T]) Values(holder *T) map[string]string {
	values := map[string]string{}
	for _, d := range All {
		if value := f.Value(holder, d); value != "" {
			values[d.Key] = value
		}
	}
	return values
}

// List returns the items of a dimension's field. A single value is a list of one, unless it is unset.
func (f Fields[T]) List(holder *T, d *Dimension) (items []string) {
	field := f.field(holder, d)
	if field.IsZero() {
		return nil
	}
	if field.Kind() != reflect.Slice {
		return []string{textOf(field)}
	}
	for i := range field.Len() {
		items = append(items, textOf(field.Index(i)))
	}
	return items
}

// SetList is the inverse of [Fields.List]. The items must be in normal form.
func (f Fields[T]) SetList(holder *T, d *Dimension, items []string) {
	field := f.field(holder, d)
	switch {
	case len(items) == 0:
		field.SetZero()
	case field.Kind() == reflect.Slice:
		field.Set(reflect.MakeSlice(field.Type(), len(items), len(items)))
		for i, item := range items {
			setText(field.Index(i), item)
		}
	default:
		setText(field, items[0])
	}
}

// OmitImplied unsets each dimension that has its implied default, so that equal setups have equal documents.
func (f Fields[T]) OmitImplied(holder *T) {
	for _, d := range All {
		if d.Implied && f.Value(holder, d) == d.Default {
			f.field(holder, d).SetZero()
		}
	}
}

// Copier returns a function that copies all dimensions between structs whose fields have equal types.
// It omits implied defaults.
func Copier[To, From any]() func(*To, *From) {
	target, source := FieldsOf[To](), FieldsOf[From]()
	return func(to *To, from *From) {
		for _, d := range All {
			target.field(to, d).Set(source.field(from, d))
		}
		target.OmitImplied(to)
	}
}

var durationType = reflect.TypeFor[time.Duration]()

func textOf(v reflect.Value) string {
	switch {
	case v.Kind() == reflect.String:
		return v.String()
	case v.Type() == durationType:
		return time.Duration(v.Int()).String()
	case v.Int() == 0:
		return ""
	}
	return strconv.FormatInt(v.Int(), 10)
}

func setText(v reflect.Value, text string) {
	switch {
	case v.Kind() == reflect.String:
		v.SetString(text)
	case v.Type() == durationType:
		v.SetInt(int64(durationOf(text)))
	default:
		v.SetInt(int64(numberOf(text)))
	}
}
