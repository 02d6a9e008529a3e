// Package escape has one escaper for each output format. Names, labels and error
// messages are data: no text may change the structure of the document around it.
//
// Archives of earlier releases may hold any bytes, so every function accepts any
// string and returns valid UTF-8. Ordinary names and numbers are returned unchanged.
// Terminals, HTML and charts use format.Plain.
package escape

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/text/format"
)

// UTF8 writes each byte that is not valid UTF-8 as \xNN. Unlike replacing the byte with
// U+FFFD, this keeps different names distinct. Text in Parquet and JSON needs no other
// escaping.
func UTF8(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	var b strings.Builder
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		if invalid(r, size) {
			fmt.Fprintf(&b, `\x%02x`, text[0])
		} else {
			b.WriteString(text[:size])
		}
		text = text[size:]
	}
	return b.String()
}

// invalid reports whether the result of utf8.DecodeRune stands for an invalid byte.
func invalid(r rune, size int) bool { return r == utf8.RuneError && size == 1 }

// percent encodes the following as %XX: reserved characters, the percent sign, control and
// formatting characters, and bytes that are not valid UTF-8.
func percent(text string, reserved func(rune) bool) string {
	var b strings.Builder
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		if r == '%' || invalid(r, size) || format.Steers(r) || reserved(r) {
			for i := range size {
				fmt.Fprintf(&b, "%%%02X", text[i])
			}
		} else {
			b.WriteString(text[:size])
		}
		text = text[size:]
	}
	return b.String()
}
