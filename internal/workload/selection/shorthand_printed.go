package selection

import (
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/storename"
)

// This file lets a selection use the words of a list or an answer: the names of stores, and settings as name=value.

// storeNamed returns the only archived store that an answer calls by a name, in any case. Otherwise it returns the name.
func (e *expander) storeNamed(name string) string {
	var found []string
	for store := range e.names[storeKey] {
		if strings.EqualFold(name, e.stores.Name(store)) || strings.EqualFold(name, storename.Label(store)) {
			found = append(found, store)
		}
	}
	if len(found) != 1 || e.names[storeKey][name] {
		return name
	}
	return found[0]
}

// settingPattern matches the start of name=value, but no other operator that begins with an equals sign.
var settingPattern = regexp.MustCompile(`^([\pL\d_][\pL\d_.-]*)=[^=~<>!\s]`)

// expandSetting returns the term for name=values. It leaves an unknown name to [Parse].
func (e *expander) expandSetting(name string, values []value, written string) (string, error) {
	given, err := e.Given()
	if err != nil {
		return "", err
	}
	var keys []string
	if isKey(name) {
		keys = append(keys, name)
	}
	for _, key := range given {
		if Short(key) == name {
			keys = append(keys, key)
		}
	}
	for i, v := range values {
		values[i].plain = v.plain && !strings.HasPrefix(v.text, "/")
	}
	if store, option, _ := strings.Cut(name, "."); len(keys) == 0 && slices.Contains(given, OptionPrefix+option) {
		return "(" + storeKey + ":" + store + " " + formatTerm(OptionPrefix+option, values) + ")", nil
	}
	if len(keys) == 0 {
		return written, nil
	}
	key, err := e.chooseKey(keys, values, written)
	if err != nil {
		return "", err
	}
	return e.expandValues(key, values, formatTerm(key, values))
}

// chooseKey returns the only one of some keys, or else the only one for which a run has one of the values.
func (e *expander) chooseKey(keys []string, values []value, written string) (string, error) {
	if len(keys) == 1 {
		return keys[0], nil
	}
	var valid, used []string
	for _, key := range keys {
		term, err := Parse(formatTerm(key, values))
		if err != nil { // as reads:50, where param.reads:50 is meant
			continue
		}
		valid = append(valid, term.String())
		match := term.Matcher()
		matches := false
		err = e.Values(term.Keys(), func(values []string) { matches = matches || match(values) })
		if err != nil {
			return "", err
		}
		if matches {
			used = append(used, key)
		}
	}
	switch {
	case len(used) == 1:
		return used[0], nil
	case len(used) == 0: // it selects nothing under any key
		return keys[len(keys)-1], nil
	}
	return "", shorthandErrorf("%q is ambiguous: write %s", written, strings.Join(valid, " or "))
}
