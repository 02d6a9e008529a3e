package input

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Fold returns a key that is equal for names that look alike: names that differ
// only in letter case, Unicode normalization, spacing, invisible characters, a
// final period or the style of dashes and quotes. Use it to warn, never to merge names.
func Fold(s string) string {
	s = strings.Map(func(r rune) rune {
		switch {
		case r < utf8.RuneSelf:
		case unicode.Is(unicode.Cf, r):
			return -1
		case unicode.Is(unicode.Pd, r), r == '\u2212':
			return '-'
		case r == '\u2018', r == '\u2019':
			return '\''
		case r == '\u201C', r == '\u201D':
			return '"'
		}
		return unicode.ToLower(unicode.ToUpper(r))
	}, norm.NFKC.String(s))
	return strings.TrimSuffix(strings.Join(strings.Fields(s), " "), ".")
}

// LookAlikes finds names that differ but look alike (see Fold). The zero value
// is ready to use.
type LookAlikes struct {
	seen  map[string]bool   // without the names that are their own key in first, which saves memory
	first map[string]string // by folded name
}

// Add records a name. If the name is new and looks like an earlier one, Add
// returns the earlier one.
func (l *LookAlikes) Add(name string) (earlier string, found bool) {
	if first, known := l.first[name]; known && first == name || l.seen[name] {
		return "", false
	}
	if l.seen == nil {
		l.seen = map[string]bool{}
		l.first = map[string]string{}
	}
	key := Fold(name)
	earlier, found = l.first[key]
	if !found {
		l.first[key] = name
	}
	if found || key != name {
		l.seen[name] = true
	}
	return earlier, found
}
