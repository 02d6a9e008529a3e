package workload

import (
	"strconv"

	"github.com/benchctl/benchctl/internal/text/input"
)

// included reports whether a phase is part of the load: its field `when` is absent, true, or a
// number or duration above 0.
func (b *binder) included(p phaseDefinition) bool { return b.condition(p.fields, "when", true) }

// condition returns the truth of a field, or `absent`.
func (b *binder) condition(fs fields, name string, absent bool) bool {
	f := fs[name]
	if !f.given {
		return absent
	}
	text := b.value(f)
	if is, err := strconv.ParseBool(text); err == nil {
		return is
	}
	if x, err := strconv.ParseFloat(text, 64); err == nil && x >= 0 {
		return x > 0
	}
	if d, err := input.Duration(text); err == nil && d >= 0 {
		return d > 0
	}
	b.fail(f.place, "%s: %q is not true, false, or a number or duration from 0", b.what(name, f), text)
	return false
}
