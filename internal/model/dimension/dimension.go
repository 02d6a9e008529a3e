// Package dimension is the table of the settings in which setups can differ, such as the read
// consistency or the emulated disk. Flags, experiment files, plans, selections, series names, lists
// and charts all read this table. docs/development/architecture.md says how to add an entry.
//
// The store and the numbers of nodes and threads are not in the table, because every run has them
// and every list shows them. Neither are options, parameters and labels, which have no fixed names.
package dimension

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/text/input"
)

// Dimension is one setting of a setup. Its values are text in a normal form, and "" means unset.
type Dimension struct {
	Key  string // the name of the flag and of the selection key
	Noun string // names a value in errors
	Help string // describes the selection key

	Usage      string // the flag's help
	UsageOfOne string // replaces Usage in commands that take only one value; optional
	Heading    string // under which the help lists the flag

	Syntax
	Arity   Arity
	Default string // the value if the user gives none; optional
	// Implied means that a run without a value has the default, as do the runs of earlier releases.
	Implied bool

	// Preset means that named hardware sets or excludes the dimension.
	Preset bool
	// Location means that the dimension says where a store ran, and not what was measured. Its
	// values are not compared by default.
	Location bool
	// PlanVersion is the first version of the plan format that has the dimension, or 0 if all do.
	PlanVersion int

	// Describe puts a value into words, for the details of a run. It may return "" for the default.
	Describe func(value string) string
	// Condition returns the words that a chart's subtitle gets if all its runs have the value. If
	// Condition is nil, the chart's footer lists the value instead.
	Condition func(value string) string
	// Axis names the dimension in a sentence, if a chart can have it as its x axis.
	Axis string

	index int // in All
}

// Arity says what a list of values means.
type Arity int

// The arities.
const (
	Swept  Arity = iota // each value gets its own runs
	Single              // a setup has only one value
	Joined              // the whole list is one value, with commas between its items
)

// Find returns the dimension with a key, or nil.
func Find(key string) *Dimension {
	for _, d := range All {
		if d.Key == key {
			return d
		}
	}
	return nil
}

// Unset returns the word for a key without a value: [None] if a sweep can ask for that, and otherwise `usual`.
func Unset(key, usual string) string {
	if d := Find(key); d != nil && d.Optional {
		return None
	}
	return usual
}

// Keys returns the keys of all dimensions.
func Keys() []string { return KeysWhere(func(*Dimension) bool { return true }) }

// AxisKeys returns the keys of the dimensions that a chart can have as its x axis.
func AxisKeys() []string { return KeysWhere(func(d *Dimension) bool { return d.Axis != "" }) }

// KeysWhere returns the keys of the dimensions that satisfy a predicate.
func KeysWhere(keep func(*Dimension) bool) (keys []string) {
	for _, d := range All {
		if keep(d) {
			keys = append(keys, d.Key)
		}
	}
	return keys
}

// Field returns the dimension's name in experiment files, JSON documents and SQL.
func (d *Dimension) Field() string { return strings.ReplaceAll(d.Key, "-", "_") }

var setupFields = FieldsOf[driver.Setup]()

// Of returns the dimension's value in the setup of a run.
func (d *Dimension) Of(setup *driver.Setup) string { return setupFields.Value(setup, d) }

// Values returns the value of each dimension that is set in the setup of a run, by key.
func Values(setup *driver.Setup) map[string]string { return setupFields.Values(setup) }

// Normalize returns the normal form of a value, or of one item if the dimension is [Joined]. Unlike
// [Dimension.Parse], it accepts values beyond the limits, which archived runs may have.
func (d *Dimension) Normalize(text string) (string, error) {
	trimmed := input.Trim(text)
	if trimmed == "" {
		return "", fmt.Errorf("the %s is empty: want %s", d.Noun, d.want)
	}
	value, ok := d.normalize(trimmed)
	if !ok {
		return "", fmt.Errorf("invalid %s %.40q: want %s", d.Noun, text, d.want)
	}
	return value, nil
}

// Parse returns the normal form of a value that a new run may have.
func (d *Dimension) Parse(text string) (string, error) {
	value, err := d.Normalize(text)
	if err != nil || value == "" || d.check == nil {
		return value, err
	}
	if err := d.check(value); err != nil {
		return "", fmt.Errorf("invalid %s %.40s: %w", d.Noun, text, err)
	}
	return value, nil
}

// Compare orders two of the dimension's choices. It returns 0 for other values, such as numbers and
// durations, which have their usual order. No limit comes after every limit.
func (d *Dimension) Compare(a, b string) int {
	if d.Optional && d.Numeric && (a == "" || b == "") {
		return cmp.Compare(b, a)
	}
	return cmp.Compare(slices.Index(d.Choices, a), slices.Index(d.Choices, b))
}
