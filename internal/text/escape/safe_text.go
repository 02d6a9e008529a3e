package escape

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file makes text from another program safe to print and to archive.

// maxLine is the maximum length of a sanitized error text, in bytes.
const maxLine = 512

// Line sanitizes arbitrary text from a store or driver. The result is one short line of
// valid UTF-8 without control characters.
func Line(text string) string {
	if len(text) > 4*maxLine { // avoid processing megabytes of text
		text = text[:4*maxLine]
	}
	text = strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(text, "\uFFFD"))
	text = strings.Join(strings.Fields(text), " ")
	if len(text) <= maxLine {
		return text
	}
	const more = "…"
	end := maxLine - len(more)
	for !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end] + more
}
