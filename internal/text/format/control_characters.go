package format

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Printable returns the number of printable ASCII bytes at the start of the text. Each
// such byte takes one terminal column and needs no escaping.
func Printable[T string | []byte](text T) int {
	for i := range len(text) {
		if text[i] < ' ' || text[i] > '~' {
			return i
		}
	}
	return len(text)
}

// Steers reports whether r is a control or formatting character, including those that
// reorder or hide surrounding text. Newline and tab do not count.
func Steers(r rune) bool {
	if ' ' <= r && r <= '~' { // fast path for ASCII
		return false
	}
	switch r {
	case '\n', '\t':
		return false
	case '\u200c', '\u200d': // zero-width non-joiner and joiner, which occur in words
		return false
	}
	return unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp)
}

// Escape returns a readable backslash escape for r.
func Escape(r rune) string {
	switch {
	case r == '\r':
		return `\r`
	case r < 0x80:
		return fmt.Sprintf(`\x%02x`, r)
	case r > 0xffff:
		return fmt.Sprintf(`\U%08x`, r)
	}
	return fmt.Sprintf(`\u%04x`, r)
}

// Plain makes text safe to display in a terminal, page or image by escaping control
// characters and invalid UTF-8.
func Plain(text string) string {
	if utf8.ValidString(text) && !strings.ContainsFunc(text, Steers) {
		return text
	}
	var b strings.Builder
	for i := 0; i < len(text); {
		r, size := utf8.DecodeRuneInString(text[i:])
		switch {
		case r == utf8.RuneError && size == 1:
			fmt.Fprintf(&b, `\x%02x`, text[i])
		case Steers(r):
			b.WriteString(Escape(r))
		default:
			b.WriteString(text[i : i+size])
		}
		i += size
	}
	return b.String()
}
