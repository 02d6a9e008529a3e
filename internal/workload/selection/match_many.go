package selection

import "slices"

// required is a term that every match of its expression must satisfy: the key has one of
// the values, or lies in one of the ranges.
type required struct {
	key    string
	values []string
	spans  []span
}

// require records a term if it lists only plain values and ranges. The caller has checked
// that the term is neither negated nor in parentheses.
func (t *translation) require(key string, values []value) {
	// These stand for other keys.
	if slices.Contains([]string{Since, Until, "op", "workload", hardwareWord, machineKey, phaseKey, stateKey}, key) {
		return
	}
	r := required{key: key}
	for _, v := range values {
		s, ranged, err := v.meaning(key)
		switch {
		case v.regexp || v.unmasked != "" || err != nil:
			return
		case ranged:
			r.spans = append(r.spans, s)
		default:
			r.values = append(r.values, v.text)
			r.values = append(r.values, v.aliases...)
		}
	}
	t.required = append(t.required, r)
}

// column holds the values of one key for all items.
type column struct {
	values     []string         // by item
	items      map[string][]int // by value
	distinct   []string
	quantities []quantity // of the distinct values
}

func newColumn(n int, value func(item int) string) *column {
	c := &column{values: make([]string, n), items: map[string][]int{}}
	for item := range n {
		v := value(item)
		if c.items[v] == nil {
			c.distinct, c.quantities = append(c.distinct, v), append(c.quantities, quantityOf(v))
		}
		c.values[item], c.items[v] = v, append(c.items[v], item)
	}
	return c
}

// satisfying returns the items that satisfy a term, in one list for each value, and their number.
func (c *column) satisfying(r required) (lists [][]int, n int) {
	values := slices.Clone(r.values)
	for _, s := range r.spans {
		for i, q := range c.quantities {
			if s.contains(q) {
				values = append(values, c.distinct[i])
			}
		}
	}
	for _, v := range values {
		lists, n = append(lists, c.items[v]), n+len(c.items[v])
	}
	return lists, n
}

// MatchAny matches many expressions against n items. It reports for each item whether any
// expression selects it, and for each expression whether it selects any item. An expression
// is evaluated only for the items that satisfy its most selective term.
func MatchAny(expressions []*Expression, n int, value func(item int, key string) string) (selected, used []bool) {
	selected, used = make([]bool, n), make([]bool, len(expressions))
	all := make([]int, n)
	for item := range all {
		all[item] = item
	}
	columns := map[string]*column{}
	for i, e := range expressions {
		of := make([]*column, len(e.keys))
		for k, key := range e.keys {
			if columns[key] == nil {
				columns[key] = newColumn(n, func(item int) string { return value(item, key) })
			}
			of[k] = columns[key]
		}
		candidates, fewest := [][]int{all}, n
		for _, r := range e.required {
			if lists, count := columns[r.key].satisfying(r); count < fewest {
				candidates, fewest = lists, count
			}
		}
		scratch, values := newResult(), make([]string, len(of))
		for _, list := range candidates {
			for _, item := range list {
				if selected[item] && used[i] {
					continue
				}
				for k, c := range of {
					values[k] = c.values[item]
				}
				if e.match(scratch, values) {
					selected[item], used[i] = true, true
				}
			}
		}
	}
	return selected, used
}
