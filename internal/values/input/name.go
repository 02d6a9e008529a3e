package input

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// MaxName is the maximum length of a name, in characters.
const MaxName = 256

// maxQuoted is the number of characters that Quote shows.
const maxQuoted = 60

// Name validates a name and returns it in Unicode normal form C, without surrounding
// spaces. An error message begins with `kind`, such as "store" or "label value". An empty
// name is valid, so a caller that requires a name must check for that.
func Name(kind, s string) (string, error) {
	s = Trim(s)
	// Normalization shortens text by a small factor at most, so a huge name is
	// rejected without the cost of normalizing it.
	if len(s) <= 16*MaxName {
		if !utf8.ValidString(s) {
			return "", fmt.Errorf("%s %s is not valid UTF-8", kind, Quote(s))
		}
		s = norm.NFC.String(s)
	}
	if utf8.RuneCountInString(s) > MaxName {
		return "", fmt.Errorf("%s %s is longer than the limit of %d characters", kind, Quote(s), MaxName)
	}
	for _, r := range s {
		if isControl(r) {
			return "", fmt.Errorf("%s %s contains the control character %U", kind, Quote(s), r)
		}
	}
	return s, nil
}

// isControl reports whether r is a control character. This includes the Unicode line
// separators and the characters that override the text direction.
func isControl(r rune) bool {
	return unicode.IsControl(r) || '\u2028' <= r && r <= '\u202E' || '\u2066' <= r && r <= '\u2069'
}

// Trim removes spaces of every kind from both ends of s, including no-break
// and zero-width spaces.
func Trim(s string) string {
	return strings.TrimFunc(s, func(r rune) bool {
		switch r {
		case '\u200B', '\u200E', '\u200F', '\u2060', '\uFEFF':
			return true
		}
		return unicode.IsSpace(r)
	})
}

// Quote quotes s for a message. It escapes invisible characters and invalid
// bytes, and shows only the beginning of a long text.
func Quote(s string) string {
	count := 0
	for at := range s {
		if count++; count > maxQuoted {
			return strconv.Quote(s[:at]) + "..."
		}
	}
	return strconv.Quote(s)
}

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
	seen  map[string]bool
	first map[string]string // by folded name
}

// Add records a name. If the name is new and looks like an earlier one, Add
// returns the earlier one.
func (l *LookAlikes) Add(name string) (earlier string, found bool) {
	if l.seen[name] {
		return "", false
	}
	if l.seen == nil {
		l.seen, l.first = map[string]bool{}, map[string]string{}
	}
	l.seen[name] = true
	key := Fold(name)
	if earlier, found = l.first[key]; !found {
		l.first[key] = name
	}
	return earlier, found
}
