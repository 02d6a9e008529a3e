package archive

import (
	"database/sql/driver"
	"encoding/json"
	"fmt"
	"math"
	"time"

	"github.com/benchctl/benchctl/internal/archive/rowbatch"
	"github.com/benchctl/benchctl/internal/model/record"
)

// The types in this file convert between record fields and their SQL representation. A
// query reuses the same adapters for all of its rows.

// timeLayout is the format of timestamps in the archive: RFC 3339 in UTC.
const timeLayout = "2006-01-02T15:04:05.000Z"

func stamp(t time.Time) string { return t.UTC().Format(timeLayout) }

// moment stores a time as text, and the zero time as null.
type moment struct{ *time.Time }

func (m moment) Value() (driver.Value, error) {
	if m.IsZero() {
		return nil, nil
	}
	return stamp(*m.Time), nil
}

func (m moment) Scan(value any) (err error) {
	*m.Time = time.Time{}
	switch v := value.(type) {
	case nil:
	case string:
		*m.Time, err = time.Parse(timeLayout, v)
	default:
		err = fmt.Errorf("%v is not a timestamp", value)
	}
	return err
}

// nanoseconds stores a time as Unix nanoseconds, and the zero time as null.
type nanoseconds struct{ *time.Time }

func (n nanoseconds) Value() (driver.Value, error) {
	if n.IsZero() {
		return nil, nil
	}
	return n.UnixNano(), nil
}

func (n nanoseconds) Scan(value any) error {
	*n.Time = time.Time{}
	if value == nil {
		return nil
	}
	v, err := integer(value)
	*n.Time = time.Unix(0, v).UTC()
	return err
}

// unsigned stores a uint64 as an int64, so SQLite shows values above 2⁶³ − 1 as negative.
type unsigned struct{ *uint64 }

func (u unsigned) Value() (driver.Value, error) { return int64(*u.uint64), nil }

func (u unsigned) Scan(value any) error {
	v, err := integer(value)
	*u.uint64 = uint64(v)
	return err
}

// optional stores a value, or null if the value equals the sentinel `absent`.
type optional[T comparable] struct {
	at     *T
	absent T
}

func (o optional[T]) Value() (driver.Value, error) {
	if *o.at == o.absent {
		return nil, nil
	}
	return driver.DefaultParameterConverter.ConvertValue(*o.at)
}

func (o optional[T]) Scan(value any) error {
	*o.at = o.absent
	if value == nil {
		return nil
	}
	return scan(o.at, value)
}

func (o optional[T]) ScanInteger(v int64) error { return scanInteger(o.at, v) }

// scan assigns a non-null database value to the field of an optional column.
func scan(at, value any) error {
	if text, ok := at.(*string); ok {
		*text, ok = value.(string)
		if !ok {
			return fmt.Errorf("%v is not text", value)
		}
		return nil
	}
	if number, ok := at.(*float64); ok {
		*number, ok = value.(float64)
		if !ok {
			return fmt.Errorf("%v is not a real number", value)
		}
		return nil
	}
	v, err := integer(value)
	if err != nil {
		return err
	}
	return scanInteger(at, v)
}

func scanInteger(at any, v int64) error {
	switch at := at.(type) {
	case *int64:
		*at = v
	case *int:
		*at = int(v)
	case *bool:
		*at = v != 0
	case *time.Duration:
		*at = time.Duration(v)
	case **int64:
		*at = new(v)
	case **time.Duration:
		*at = new(time.Duration(v))
	default:
		return fmt.Errorf("cannot store the integer %d in %T", v, at)
	}
	return nil
}

// integer converts the value of an integer column. Any other type means corruption.
func integer(value any) (int64, error) {
	v, ok := value.(int64)
	if !ok {
		return 0, fmt.Errorf("%v is not an integer", value)
	}
	return v, nil
}

// duration stores a duration, or null if a separate flag marks it as unset.
type duration struct {
	at    *time.Duration
	isSet *bool
}

func (d duration) Value() (driver.Value, error) {
	if !*d.isSet {
		return nil, nil
	}
	return d.at.Nanoseconds(), nil
}

func (d duration) Scan(value any) error {
	*d.isSet = value != nil
	if !*d.isSet {
		*d.at = 0
		return nil
	}
	v, err := integer(value)
	*d.at = time.Duration(v)
	return err
}

// latency stores a latency, or null if there were no operations. An imported result may state one without their number.
type latency struct{ at, operations *int64 }

var _ rowbatch.IntegerScanner = latency{}

func (l latency) Value() (driver.Value, error) {
	if *l.operations == 0 && *l.at == 0 {
		return nil, nil
	}
	return *l.at, nil
}

func (l latency) Scan(value any) error {
	*l.at = 0
	if value == nil {
		return nil
	}
	v, err := integer(value)
	*l.at = v
	return err
}

func (l latency) ScanInteger(v int64) error {
	*l.at = v
	return nil
}

// document stores raw JSON. Rows with equal text share one slice.
type document struct {
	at    *json.RawMessage
	known map[string]json.RawMessage
}

func documentIn(at *json.RawMessage) document { return document{at, map[string]json.RawMessage{}} }

func (d document) Value() (driver.Value, error) { return string(*d.at), nil }

func (d document) Scan(value any) error {
	text, ok := value.(string)
	if !ok {
		return fmt.Errorf("%v is not JSON", value)
	}
	known, ok := d.known[text]
	if !ok {
		if !json.Valid([]byte(text)) {
			return fmt.Errorf("%.40q is not JSON", text)
		}
		known = json.RawMessage(text)
		d.known[text] = known
	}
	*d.at = known
	return nil
}

// encoded stores a value as JSON. Rows with equal text share one decoded value.
type encoded[T any] struct {
	at    *T
	empty T // stored instead of nil
	known map[string]T
}

func encodedIn[T any](at *T, empty T) encoded[T] { return encoded[T]{at, empty, map[string]T{}} }

func (e encoded[T]) Value() (driver.Value, error) {
	data, err := json.Marshal(*e.at)
	if string(data) == "null" {
		data, err = json.Marshal(e.empty)
	}
	return string(data), err
}

func (e encoded[T]) Scan(value any) error {
	text, ok := value.(string)
	if !ok {
		return fmt.Errorf("%v is not JSON", value)
	}
	known, ok := e.known[text]
	if !ok {
		var decoded T // a separate variable, because it is allocated on the heap
		if err := json.Unmarshal([]byte(text), &decoded); err != nil {
			return err
		}
		known, e.known[text] = decoded, decoded
	}
	*e.at = known
	return nil
}

// bound stores whether a search met its latency target, or null if there was no target.
// Its column must be scanned after offered_rate.
type bound struct{ offered **record.Offered }

func (b bound) Value() (driver.Value, error) {
	if *b.offered == nil || (*b.offered).Bound == "" {
		return nil, nil
	}
	return string((*b.offered).Bound), nil
}

func (b bound) Scan(value any) error {
	if text, ok := value.(string); ok && *b.offered != nil {
		(*b.offered).Bound = record.Bound(text)
	}
	return nil
}

// within stores a number from an optional nested struct, or null if the struct is nil.
type within[P any, T int | int64 | float64 | time.Duration] struct {
	part **P
	at   func(*P) *T
}

func (w within[P, T]) Value() (driver.Value, error) {
	if *w.part == nil {
		return nil, nil
	}
	return driver.DefaultParameterConverter.ConvertValue(*w.at(*w.part))
}

func (w within[P, T]) Scan(value any) error {
	if value == nil {
		return nil
	}
	if *w.part == nil {
		*w.part = new(P)
	}
	at := w.at(*w.part)
	switch v := value.(type) {
	case int64:
		*at = T(v)
	case float64:
		if math.IsInf(v, 0) {
			return fmt.Errorf("%v is not a number", v)
		}
		*at = T(v)
	default:
		return fmt.Errorf("%v is not a number", value)
	}
	return nil
}

// optionalWithin stores an optional value from an optional nested struct. Its column must
// be scanned after a column of type [within], which allocates the struct.
type optionalWithin[P any, T comparable] struct {
	part **P
	at   func(*P) *T
}

func (w optionalWithin[P, T]) Value() (driver.Value, error) {
	if *w.part == nil {
		return nil, nil
	}
	return optional[T]{at: w.at(*w.part)}.Value()
}

func (w optionalWithin[P, T]) Scan(value any) error {
	if *w.part == nil {
		return nil
	}
	return optional[T]{at: w.at(*w.part)}.Scan(value)
}

// encodedIf stores a value as JSON, and nil as SQL null.
type encodedIf[T any] struct{ at *T }

func (e encodedIf[T]) Value() (driver.Value, error) {
	data, err := json.Marshal(*e.at)
	if string(data) == "null" {
		return nil, err
	}
	return string(data), err
}

func (e encodedIf[T]) Scan(value any) error {
	var nothing T
	*e.at = nothing
	switch v := value.(type) {
	case nil:
		return nil
	case string:
		return json.Unmarshal([]byte(v), e.at)
	default:
		return fmt.Errorf("%v is not JSON", value)
	}
}

// sharedIf is like encodedIf, but rows with equal text share one decoded value.
type sharedIf[T any] struct {
	encodedIf[T]
	shared encoded[T]
}

func sharedIn[T any](at *T) sharedIf[T] { return sharedIf[T]{encodedIf[T]{at}, encodedIn(at, *new(T))} }

func (s sharedIf[T]) Scan(value any) error {
	if value == nil {
		return s.encodedIf.Scan(nil)
	}
	return s.shared.Scan(value)
}
