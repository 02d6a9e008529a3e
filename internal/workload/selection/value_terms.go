package selection

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// value is one value of a term.
type value struct {
	text   string
	plain  bool // unquoted
	regexp bool
	// unmasked is the value as written, if `text` is its masked form. It matches rows that were
	// not archived yet.
	unmasked string
	// aliases are other archived values that the value matches: see addAliases.
	aliases []string
}

// maskLabels converts the values of a label to their archived form, and reports whether any
// of them is a secret.
func maskLabels(key string, values []value) (masked bool) {
	name, isLabel := strings.CutPrefix(key, LabelPrefix)
	if !isLabel {
		return false
	}
	for i, v := range values {
		if _, ranged, _ := v.meaning(key); ranged || v.regexp {
			continue
		}
		if text := secret.Label(name, v.text); text != v.text {
			values[i], masked = value{text: text, unmasked: v.text}, true
		}
	}
	return masked
}

// formatTerm formats a term with several values.
func formatTerm(key string, values []value) string {
	texts := moreslices.Map(values, func(v value) string { return strings.TrimPrefix(v.term(key), key+":") })
	if strings.ContainsAny(key, ` :,()"`) {
		key = strconv.Quote(key)
	}
	return key + ":" + strings.Join(texts, ",")
}

// term formats the value as a single key:value term.
func (v value) term(key string) string {
	switch {
	case v.regexp:
		return key + ":/" + v.text + "/"
	case v.plain:
		return key + ":" + v.text
	}
	return key + ":" + strconv.Quote(v.text)
}

// meaning parses the value as a range. `ranged` is false if the value is a literal.
// meaning rejects values that are invalid for the key.
func (v value) meaning(key string) (s span, ranged bool, err error) {
	if c, compares := cutComparison(v.text); v.plain && compares && c.key == "" {
		c.key = key
		return s, false, c.reject(v.term(key))
	}
	if known := ValuesOfKey(key); known != nil && key != "op" && !slices.Contains(known, v.text) {
		return s, false, fmt.Errorf("%s:%s: %s must be one of %s%s", key, v.text, key, strings.Join(known, ", "), usererr.DidYouMean(v.text, known))
	}
	if takesDates(key) {
		s, err = dates(key, v.text)
		return s, true, err
	}
	from, to, ranged := strings.Cut(v.text, "..")
	if !ranged || !v.plain {
		unknown := v.text == "" && (key == "nodes" || key == "threads") // in imported runs
		if _, err := strconv.Atoi(normalForm(key, v.text)); err != nil && !unknown && slices.Contains(numbers, key) {
			return s, false, fmt.Errorf("%s:%s: %s must be an integer, such as %s:10, or a range, such as %s:10..50, %s:10.. or %s:..50",
				key, v.text, key, key, key, key, key)
		}
		return s, false, nil
	}
	s.from, s.to = quantityOf(normalForm(key, from)), quantityOf(normalForm(key, to))
	noEnds := from == "" && to == ""
	invalidEnd := from != "" && !s.from.known() || to != "" && !s.to.known()
	mixedUnits := from != "" && to != "" && s.from.unit != s.to.unit
	if noEnds || invalidEnd || mixedUnits {
		if slices.Contains(numbers, key) {
			return s, false, fmt.Errorf("invalid range %s:%s: write %s:10..50, %s:10.. or %s:..50", key, v.text, key, key, key)
		}
		return s, false, nil // a literal that contains "..", such as a path
	}
	return s, true, s.ordered(key, v.text)
}
