package archive

import (
	"context"
	"database/sql"
	"slices"
	"strings"
)

// A new column of the view `results` can break a user's view or trigger, or silently change its answer.
// An upgrade therefore redirects each object that could notice the column to a view with only the earlier
// columns. Objects that build on a redirected view need no change, because no `*` passes the column on.

const resultsName = "results"

// keepEarlierResults redirects the user's objects after `results` has been renewed.
func (u userObjects) keepEarlierResults(ctx context.Context, tx *sql.Tx) error {
	before := u.columns[resultsName]
	if len(before) == 0 {
		return nil
	}
	renewed, err := readTexts(ctx, tx, "select lower(name) from pragma_table_info(?)", resultsName)
	if err != nil {
		return err
	}
	added := slices.DeleteFunc(renewed, func(column string) bool { return slices.Contains(before, column) })
	if len(added) == 0 {
		return nil
	}
	present, err := readDefinitions(ctx, tx)
	if err != nil {
		return err
	}
	earlier := earlierResults("results_before_"+added[0], before, present)
	for i, o := range u.objects {
		redirected := redirectResults(o.statement, earlier.name)
		if redirected == o.statement || !o.mayBeChangedBy(added) {
			continue
		}
		err = earlier.create(ctx, tx, earlier.statement)
		if err == nil && o.kind == "view" { // restore creates the triggers
			err = o.create(ctx, tx, redirected)
		}
		if err != nil {
			return o.broken(err)
		}
		u.objects[i].statement = redirected
		u.columns[earlier.name] = before
	}
	return nil
}

// earlierResults defines a view of some columns of `results`. It lengthens the name if another object has it.
func earlierResults(name string, columns []string, present []definition) userObject {
	var list []string
	for _, column := range columns {
		list = append(list, quoteName(column))
	}
	statement := createView + name + " as select " + strings.Join(list, ", ") + " from " + resultsName
	if slices.ContainsFunc(present, func(d definition) bool { return strings.EqualFold(d.name, name) && d.statement != statement }) {
		return earlierResults(name+"_", columns, present)
	}
	return userObject{kind: "view", name: name, statement: statement}
}

// mayBeChangedBy reports whether the object has one of the only three ways to reach an added column: its
// name, a `*` or a natural join. An object that was invalid without the column was written for it.
func (o userObject) mayBeChangedBy(added []string) bool {
	if slices.Contains(added, o.missingColumn) {
		return false
	}
	tokens := tokenize(o.statement)
	_, results, _ := scanSelects(tokens)
	hasName := slices.ContainsFunc(tokens, func(t token) bool { return slices.ContainsFunc(added, t.spells) })
	hasStar := slices.ContainsFunc(results, func(r resultColumn) bool { return tokens[r.last].is("*") })
	hasNaturalJoin := slices.ContainsFunc(tokens, func(t token) bool { return t.is("natural") })
	return hasName || hasStar || hasNaturalJoin
}

// missingColumn returns the column that a compile error reports as missing, or "". SQLite has no code for this error.
func missingColumn(err error) string {
	name, found := strings.CutPrefix(err.Error(), "no such column: ")
	if !found {
		return ""
	}
	return strings.ToLower(name[strings.LastIndex(name, ".")+1:])
}

// redirectResults makes a statement read another view wherever it reads `results`.
func redirectResults(statement, view string) string {
	tokens := tokenize(statement)
	_, results, tables := scanSelects(tokens)
	replacements := make([]string, len(tokens))
	for _, i := range tables {
		if !tokens[i].spells(resultsName) || hidesResults(tokens[:i]) {
			continue
		}
		replacements[i] = view
		if i+1 == len(tokens) || !tokens[i+1].beginsAlias() {
			replacements[i] += " as " + resultsName
		}
	}
	return replaceTokens(statement, tokens, results, replacements)
}

// hidesResults reports whether the name `results` means a common table expression after the given tokens.
func hidesResults(tokens []token) bool {
	if tokens[len(tokens)-1].is(".") {
		return false
	}
	type level struct{ inWith, hides bool }
	stack := []level{{}}
	for i, t := range tokens {
		here := &stack[len(stack)-1]
		switch {
		case t.is("("):
			stack = append(stack, level{hides: here.hides})
		case t.is(")") && len(stack) > 1:
			stack = stack[:len(stack)-1]
		case t.is(";"):
			*here = level{}
		case t.is("with", "select", "values"):
			here.inWith = t.is("with")
		case here.inWith && t.spells(resultsName) && tokens[i-1].is("with", "recursive", ","):
			here.hides = true
		}
	}
	return stack[len(stack)-1].hides
}
