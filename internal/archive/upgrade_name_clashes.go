package archive

import (
	"slices"
	"strings"
)

// A new column can change the result of a statement without making it invalid. The column can take over a
// name that meant an alias, a string or a column of an outer query, and it can enter a natural join.

// capturedColumn returns a column that is new in the schema `now` and may change what a statement means, or "".
func capturedColumn(statement string, before, now tableColumns) string {
	tokens := tokenize(statement)
	for _, table := range tokens {
		for _, name := range now[table.name] {
			c := newColumn{name, before, now}
			if c.isAddedTo(table.name) && c.captures(tokens) {
				return name
			}
		}
	}
	return ""
}

// repeatedColumn returns the name of a view's column that a new column of its `*` has too, or "". SQLite
// gives the name to the first of the two, and numbers the other.
func repeatedColumn(view string, before, now tableColumns) string {
	view = strings.ToLower(view)
	for _, column := range now[view] {
		name, _, _ := strings.Cut(column, ":")
		repeated := slices.Contains(before[view], name) && !slices.Contains(before[view], column)
		if repeated && name != fsyncColumn { // both columns of that name have the same values
			return name
		}
	}
	return ""
}

// newColumn is a column that an upgrade adds to some tables or views.
type newColumn struct {
	name        string
	before, now tableColumns
}

func (c newColumn) wasIn(table string) bool { return slices.Contains(c.before[table], c.name) }

func (c newColumn) isAddedTo(table string) bool {
	return c.before[table] != nil && !c.wasIn(table) && slices.Contains(c.now[table], c.name)
}

func (c newColumn) entersScope(s *scope) bool { return len(s.filter(c.isAddedTo)) > 0 }

func (c newColumn) captures(tokens []token) bool {
	references, results, _ := scanSelects(tokens)
	references = slices.DeleteFunc(references, func(r reference) bool { return tokens[r.token].name != c.name })
	hadMeaning := c.hadMeaning(tokens, references)
	if slices.ContainsFunc(tokens, func(t token) bool { return t.is("natural") }) {
		return hadMeaning || c.countAdded(tokens) > 1
	}
	passedOn := slices.ContainsFunc(results, func(r resultColumn) bool { return tokens[r.last].is("*") && c.entersScope(r.scope) })
	return hadMeaning && slices.ContainsFunc(references, func(r reference) bool { return c.isVisible(r.scope, passedOn) })
}

// hadMeaning reports whether the references to the name could mean anything in the old schema.
func (c newColumn) hadMeaning(tokens []token, references []reference) bool {
	for i, t := range tokens {
		isReference := slices.ContainsFunc(references, func(r reference) bool { return r.token == i })
		mayBeString := strings.HasPrefix(t.text, `"`)
		if c.wasIn(t.name) || t.name == c.name && (!isReference || mayBeString) {
			return true
		}
	}
	return false
}

// countAdded returns how many of a statement's tables gain the column.
func (c newColumn) countAdded(tokens []token) int {
	tables := map[string]bool{}
	for _, t := range tokens {
		if c.isAddedTo(t.name) {
			tables[t.name] = true
		}
	}
	return len(tables)
}

// isVisible reports whether SQLite finds the new column before an old one when it resolves the name in a
// scope. `passedOn` means that a subquery may have the new column, because it selects `*`.
func (c newColumn) isVisible(s *scope, passedOn bool) bool {
	for ; s != nil; s = s.outer {
		subqueries := s.filter(func(table string) bool { return c.now[table] == nil })
		if c.entersScope(s) || passedOn && len(subqueries) > 0 {
			return true
		}
		if len(s.filter(c.wasIn)) > 0 {
			return false
		}
	}
	return false
}
