package input

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/benchctl/benchctl/internal/text/limits"
)

// MaxName is the maximum length of a name, in characters.
const MaxName = limits.MaxName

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
	separatesOrOverrides := '\u2028' <= r && r <= '\u202E'
	isolatesDirection := '\u2066' <= r && r <= '\u2069'
	return unicode.IsControl(r) || separatesOrOverrides || isolatesDirection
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
