package selection

import "slices"

// extent is the position of a term in an expression's text.
type extent struct{ start, end int }

// openGroup is a parenthesis that the translation has not closed yet.
type openGroup struct {
	start      int  // in the expression's text
	excluded   bool // see translation.excluded
	exclusions int  // the number of exclusions before the group
}

// offset returns the position of the next token in the expression's text.
func (t *translation) offset() int { return len(t.text) - len(t.rest) }

// excluded reports whether an odd number of negations applies to the next term or group.
func (t *translation) excluded() bool {
	inExcludedGroup := len(t.groups) > 0 && t.groups[len(t.groups)-1].excluded
	return t.negated != inExcludedGroup
}

func (t *translation) openGroup() {
	t.groups = append(t.groups, openGroup{start: t.offset(), excluded: t.excluded(), exclusions: len(t.exclusions)})
}

// closeGroup records a negated group, whose terms may each match a run although no run matches them all.
// A group without a negated term, such as NOT (NOT nodes:3), is only a double negation.
func (t *translation) closeGroup() {
	if len(t.groups) == 0 {
		return // benchproc reports the syntax error
	}
	group := t.groups[len(t.groups)-1]
	t.groups = t.groups[:len(t.groups)-1]
	if group.excluded && len(t.exclusions) > group.exclusions {
		t.exclusions = append(t.exclusions, t.text[group.start:t.offset()])
	}
}

// classify records the term that was just read as an exclusion, a date or an inclusion.
func (t *translation) classify(key string, values []value, text string) {
	var conditions []string
	for _, v := range values {
		_, ranged, _ := v.meaning(key) // the values are already validated
		if len(values) > 1 && (ranged || v.regexp) {
			conditions = append(conditions, formatTerm(key, []value{v}))
		}
	}
	conditions = append(conditions, text)
	isPattern := func(v value) bool { return v.regexp }
	switch {
	case t.excluded():
		t.exclusions = append(t.exclusions, conditions...)
	case takesDates(key) && !slices.ContainsFunc(values, isPattern):
		t.dates = append(t.dates, extent{t.offset() - len(text), t.offset()})
	default:
		t.inclusions = append(t.inclusions, conditions...)
		for _, v := range values {
			t.listed = append(t.listed, listedValue{key, formatTerm(key, []value{v})})
		}
	}
}

// Exclusions returns the negated conditions, each without its NOT: the terms, each pattern and range in
// a list of values, and the groups in parentheses. Two negations cancel each other.
func (e *Expression) Exclusions() ([]*Expression, error) { return parseConditions(e.exclusions) }

// Excludes reports whether a missing value is negated, so that a typo in it selects more runs instead of fewer.
func (e *Expression) Excludes(m Missing) bool {
	return slices.ContainsFunc(e.choices, func(c choice) bool { return c.negated && c.text == m.Text })
}

// Inclusions returns the terms that are neither negated nor dates, and each pattern and range in their lists.
func (e *Expression) Inclusions() ([]*Expression, error) { return parseConditions(e.inclusions) }

// AsksForInvalid reports whether a term names the invalid results, as state:invalid, invalid:true and NOT invalid:false do.
func (e *Expression) AsksForInvalid() (bool, error) {
	included, err := e.Inclusions()
	if err != nil {
		return false, err
	}
	excluded, err := e.Exclusions()
	selects := func(value string) func(*Expression) bool {
		return func(term *Expression) bool {
			if slices.Contains(term.keys, InvalidRun) {
				return value == "true"
			}
			return slices.Equal(term.keys, []string{"invalid"}) && term.Match([]string{value})
		}
	}
	return slices.ContainsFunc(included, selects("true")) || slices.ContainsFunc(excluded, selects("false")), err
}

// AssumeDates returns an expression in which each date that is not negated matches every run, or else none.
func (e *Expression) AssumeDates(match bool) (*Expression, error) {
	constant := "(-*)"
	if match {
		constant = "(*)"
	}
	text := e.text
	for _, date := range slices.Backward(e.dates) {
		text = text[:date.start] + constant + text[date.end:]
	}
	return Parse(text)
}

func parseConditions(texts []string) ([]*Expression, error) {
	var all []*Expression
	for _, text := range texts {
		e, err := Parse(text)
		if err != nil {
			return nil, err
		}
		all = append(all, e)
	}
	return all, nil
}
