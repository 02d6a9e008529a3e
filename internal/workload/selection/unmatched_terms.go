package selection

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// choice is one value of a term, with the information needed to check whether any item has
// that value.
type choice struct {
	text    string // such as store:etcd
	keys    []int  // indexes into the expression's keys; an item matches if its values for these keys, joined, equal `value`
	value   string
	aliases []string // match like `value`
	listed  bool     // already validated against ValuesOfKey, so it cannot be a typo
	exact   bool     // a literal, not a range or regular expression
	negated bool     // see translation.excluded

	otherKeys []int // an item also matches if its value for one of these keys equals `value`
}

// Missing is a term of an expression that matches nothing.
type Missing struct {
	Text  string // such as store:ectd
	Key   string // set if no item has the key at all, such as param.szie
	Meant string // the value that was probably meant, or empty
}

// Seen collects the values that occur for an expression's keys, to find terms that match
// nothing. Such terms may be typos, even if other terms select some runs.
type Seen struct {
	choices []choice
	keys    []string
	values  []map[string]bool // by choice
}

// Seen returns an empty collector for the expression.
func (e *Expression) Seen() *Seen {
	s := &Seen{keys: e.keys}
	for _, c := range e.choices {
		if !c.listed {
			s.choices = append(s.choices, c)
			s.values = append(s.values, map[string]bool{})
		}
	}
	return s
}

// Add records an item. `values` holds the item's value for each of the expression's keys,
// in order.
func (s *Seen) Add(values []string) {
	for i, c := range s.choices {
		value := values[c.keys[0]]
		if len(c.keys) > 1 { // a workload and its version
			value += versionSign + values[c.keys[1]]
		}
		s.note(i, value)
		for _, key := range c.otherKeys {
			s.note(i, values[key])
		}
	}
}

func (s *Seen) note(choice int, value string) {
	if !s.values[choice][value] {
		s.values[choice][strings.Clone(value)] = true
	}
}

// Missing returns the terms that match none of the added items.
func (s *Seen) Missing() []Missing {
	var missing []Missing
	for i, c := range s.choices {
		seen := s.values[i]
		key := s.keys[c.keys[0]]
		m := Missing{Text: c.text}
		_, given := Lookup(key)
		matched := c.exact && seen[c.value] || slices.ContainsFunc(c.aliases, func(alias string) bool { return seen[alias] })
		switch {
		case len(seen) == 0, matched:
			continue
		case given && strings.Contains(key, ".") && len(seen) == 1 && seen[""]:
			m.Key = key
		case !c.exact:
			continue
		case !quantityOf(c.value).known():
			m.Meant = usererr.NearestWord(c.value, slices.Sorted(maps.Keys(seen)))
		}
		if !slices.ContainsFunc(missing, func(other Missing) bool { return other.Text == m.Text }) {
			missing = append(missing, m)
		}
	}
	return missing
}

// UnknownKey is the error for a key that does not exist.
type UnknownKey struct {
	Key  string
	Near []string // suggested prefixed keys

	written comparison // set if the key stood before an operator instead of a colon
}

func (e *UnknownKey) Error() string {
	near := slices.Clone(e.Near)
	if word := usererr.NearestWord(e.Key, words()); word != "" && len(near) == 0 {
		near = []string{word}
	}
	for i, key := range near {
		corrected := e.written
		corrected.key = key
		if term := corrected.term(); term != "" && checkTerm(term) == nil {
			near[i] = term
		}
	}
	meant := ""
	if len(near) > 0 {
		meant = fmt.Sprintf(" (did you mean %s?)", strings.Join(near, " or "))
	}
	return fmt.Sprintf("there is no key %q%s; the keys are %s", e.Key, meant, Names(func(Key) bool { return true }))
}

// Meant fills e.Near with suggestions from prefixed keys such as param.rate. It suggests
// every key whose name after the prefix matches the unknown key, or else the key with the
// closest spelling.
func (e *UnknownKey) Meant(keys []string) {
	e.Near = moreslices.Filter(keys, func(key string) bool { return Short(key) == e.Key })
	if len(e.Near) > 0 || usererr.NearestWord(e.Key, words()) != "" {
		return
	}
	names := moreslices.Map(keys, Short)
	if i := slices.Index(names, usererr.NearestWord(e.Key, names)); i >= 0 {
		e.Near = []string{keys[i]}
	}
}
