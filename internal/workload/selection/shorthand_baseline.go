package selection

import "strings"

// ExpandAgainst is like [Shorthand.Expand] for a selection that also applies to a baseline's archive. It
// also returns the selection for that archive, in which no term with `last` or `previous` excludes a run.
// It rejects a number without a key.
func (s Shorthand) ExpandAgainst(text string) (own Expansion, baseline string, err error) {
	var b baselineText
	own, err = s.expand(text, &b)
	if !b.differs {
		return own, own.Text, err
	}
	return own, b.text.String(), err
}

// baselineText builds a selection without its relative terms.
type baselineText struct {
	text    strings.Builder
	differs bool
	negated bool   // the next term is under an odd number of negations
	groups  []bool // the same for each open parenthesis
}

// add appends a term or an operator, and the spaces and signs before it.
func (b *baselineText) add(gap, term string, relative bool) {
	if relative && gap == "," { // a further value of the preceding term
		return
	}
	b.readSigns(gap)
	if relative {
		b.differs = true
		term = "*"
		if b.negated {
			term = "-*"
		}
	}
	b.text.WriteString(gap + term)
	if term == "NOT" {
		b.negated = !b.negated
		return
	}
	b.endTerm()
}

func (b *baselineText) readSigns(gap string) {
	for _, sign := range gap {
		switch sign {
		case '-':
			b.negated = !b.negated
		case '(':
			b.groups = append(b.groups, b.negated)
		case ')':
			b.groups = b.groups[:max(len(b.groups)-1, 0)]
			b.endTerm()
		case '*':
			b.endTerm()
		}
	}
}

func (b *baselineText) endTerm() { b.negated = len(b.groups) > 0 && b.groups[len(b.groups)-1] }
