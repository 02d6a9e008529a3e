package selection

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/perf/benchfmt"
	"golang.org/x/perf/benchproc"

	"github.com/benchctl/benchctl/internal/text/limits"
)

// Expression is a filter on the values of keys, in a syntax that needs no shell quoting:
//
//	store:etcd nodes:3 threads:10,50 NOT op:delete since:2026-01-01 last:5
//
// Commas separate alternatives, and FROM..TO is a range. The filter syntax of
// golang.org/x/perf/benchproc also works, with parentheses, OR, quotes and regular
// expressions. An empty expression selects everything.
type Expression struct {
	text   string
	filter *benchproc.Filter
	keys   []string
	spans  []spanOf
	terms  []string
	// choices holds the values of all terms.
	choices []choice
	// required holds terms that every match satisfies, for MatchAny.
	required []required
	last     int

	exclusions []string
	inclusions []string
	listed     []listedValue
	dates      []extent // those that are not negated
}

// spanOf is a range condition on a key. benchproc has no ranges, so the filter tests a
// synthetic key instead. [Expression.Match] sets that key if the condition holds.
type spanOf struct {
	key  int // index into Expression.keys
	name string
	span span
}

// A range condition is evaluated through a synthetic key. If a run is in the range, the
// key is set to this value.
const within = "within"

// Parse reads an expression.
func Parse(text string) (*Expression, error) {
	if err := limits.SelectionLength.Check(int64(len(text))); err != nil {
		return nil, err
	}
	e, err := compile(text)
	if err != nil {
		return nil, fmt.Errorf("selection %q: %w", text, err)
	}
	if err := limits.SelectionKeys.Check(int64(len(e.keys))); err != nil {
		return nil, err
	}
	return e, nil
}

func compile(text string) (*Expression, error) {
	e := &Expression{text: strings.TrimSpace(text)}
	query, err := translate(e)
	if err != nil {
		return nil, err
	}
	if strings.TrimSpace(query) == "" {
		query = "*"
	}
	e.filter, err = benchproc.NewFilter(query)
	if err != nil {
		reason, _, _ := strings.Cut(err.Error(), "\n") // drop the lines that point at the translated query
		return nil, fmt.Errorf("%s: write key:value, such as store:etcd threads:10,50 NOT op:delete", reason)
	}
	return e, nil
}

// String returns the expression as it was written, with the secrets in labels masked.
func (e *Expression) String() string { return e.text }

// Keys returns the distinct keys that the expression uses.
func (e *Expression) Keys() []string { return slices.Clone(e.keys) }

// Last returns N from last:N, the number of newest matching runs to keep. 0 means all.
func (e *Expression) Last() int { return e.last }

// Terms returns the terms of the expression, each as an expression.
func (e *Expression) Terms() []*Expression {
	var terms []*Expression
	for _, text := range e.terms {
		if term, err := Parse(text); err == nil {
			terms = append(terms, term)
		}
	}
	return terms
}

// listedValue is one value of a term that is not negated, as a term of its own.
type listedValue struct{ key, term string }

// Listed returns an expression for each value of a key that is not negated, in the order of the text.
func (e *Expression) Listed(key string) (terms []*Expression) {
	for _, v := range e.listed {
		if v.key != key {
			continue
		}
		if term, err := Parse(v.term); err == nil {
			terms = append(terms, term)
		}
	}
	return terms
}

// OfOperations reports whether the expression uses a per-operation key, such as op or
// phase.
func (e *Expression) OfOperations() bool {
	return slices.ContainsFunc(e.keys, func(name string) bool {
		key, _ := Lookup(name)
		return key.Of == Operations
	})
}

// Match reports whether the expression selects an item. `values` holds the item's value
// for each of e.Keys(), in order.
func (e *Expression) Match(values []string) bool { return e.match(newResult(), values) }

func newResult() *benchfmt.Result {
	return &benchfmt.Result{Iters: 1, Values: []benchfmt.Value{{Value: 1, Unit: "x"}}}
}

// match is Match with a scratch result, which may be reused for the same expression.
func (e *Expression) match(result *benchfmt.Result, values []string) bool {
	if e.filter == nil { // the zero expression selects everything
		return true
	}
	for i, key := range e.keys {
		result.SetConfig(key, values[i])
	}
	for _, s := range e.spans {
		if s.span.holds(values[s.key]) {
			result.SetConfig(s.name, within)
		} else {
			result.SetConfig(s.name, "")
		}
	}
	match, err := e.filter.Match(result)
	return err == nil && match.All()
}

// Matcher returns a memoized version of Match.
func (e *Expression) Matcher() func(values []string) bool {
	decided := map[string]bool{}
	var id []byte
	return func(values []string) bool {
		id = appendID(id[:0], values)
		match, known := decided[string(id)]
		if !known {
			match = e.Match(values)
			decided[string(id)] = match
		}
		return match
	}
}

func appendID(id []byte, values []string) []byte {
	for _, value := range values {
		id = append(append(id, value...), 0)
	}
	return id
}
