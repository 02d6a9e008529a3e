package input

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// The longest parts of a message, in characters, and its most lines. A valid name is never
// shortened, and no sentence of benchctl's own comes near the length of a line.
const (
	longestValue = MaxName + 10 // with quotes and punctuation
	longestLine  = 1500
	maxLines     = 200
)

var (
	quotedValue = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	bareValue   = regexp.MustCompile(`\S+`)
)

// Shorten elides the middle of every overlong quotation, word and line of a message, so
// that the message does not repeat a large input. The cause at the start and the remedy at
// the end are kept. Mask secrets first, because a part of a secret is no longer recognized.
func Shorten(message string) string {
	if len(message) <= longestValue {
		return message
	}
	value := func(text string) string { return elide(text, longestValue, 50, 20) }
	lines := strings.Split(message, "\n")
	for i, line := range lines {
		if len(line) > longestValue {
			line = quotedValue.ReplaceAllStringFunc(line, value)
			lines[i] = bareValue.ReplaceAllStringFunc(line, value)
		}
		if !strings.HasPrefix(line, "  benchctl ") { // an offered command needs all its words
			lines[i] = elide(lines[i], longestLine, 160, 160)
		}
	}
	return strings.Join(lines, "\n")
}

// FewLines omits the middle lines of a message that has hundreds of them.
func FewLines(message string) string {
	const head, tail = 10, 5
	lines := strings.Split(message, "\n")
	if len(lines) <= maxLines {
		return message
	}
	return fmt.Sprintf("%s\n... %d more lines\n%s", strings.Join(lines[:head], "\n"), len(lines)-head-tail, strings.Join(lines[len(lines)-tail:], "\n"))
}

// elide keeps only the head and the tail of a text that has more than `maximum` characters.
func elide(text string, maximum, head, tail int) string {
	if len(text) <= maximum || utf8.RuneCountInString(text) <= maximum {
		return text
	}
	end, start := 0, len(text)
	for range head {
		_, size := utf8.DecodeRuneInString(text[end:])
		end += size
	}
	for range tail {
		_, size := utf8.DecodeLastRuneInString(text[:start])
		start -= size
	}
	return text[:end] + "..." + text[start:]
}

// maxQuoted is the number of characters that Quote shows.
const maxQuoted = 60

// Quote quotes s for a message. It escapes invisible characters and invalid
// bytes, and shows only the beginning of a long text.
func Quote(s string) string {
	count := 0
	for at := range s {
		count++
		if count > maxQuoted {
			return strconv.Quote(s[:at]) + "..."
		}
	}
	return strconv.Quote(s)
}
