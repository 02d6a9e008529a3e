package escape

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/text/format"
)

// Markdown escapes text within a line, such as a table cell, so that CommonMark and
// GitHub render it literally. Newlines become <br>. GitHub finds mentions, references and
// addresses after it has removed the backslashes, so such words become code spans.
func Markdown(text string) string {
	text = format.Plain(strings.ReplaceAll(text, "\r\n", "\n"))
	var b strings.Builder
	done := 0
	for _, at := range word.FindAllStringIndex(text, -1) {
		start, end := at[0], at[1]
		if !links(text[start:end]) {
			continue
		}
		// Keep the punctuation of the sentence out of the span, unless it belongs to the link.
		inner := strings.TrimLeft(text[start:end], `("'`)
		start = end - len(inner)
		for _, punctuation := range []string{`)"'.,;`, `)"'.,;:`} {
			if trimmed := strings.TrimRight(inner, punctuation); links(trimmed) {
				end = start + len(trimmed)
			}
		}
		b.WriteString(backslashed(text[done:start]) + "`" + text[start:end] + "`")
		done = end
	}
	return b.String() + backslashed(text[done:])
}

// word matches text that a code span can hold, even in a table.
var word = regexp.MustCompile("[^\\s\\p{Z}`|\\\\]+")

// linked matches what GitHub and GitLab turn into a link, a notification or a picture.
var linked = regexp.MustCompile(`(?i)` + strings.Join([]string{
	`(?:^|[^a-z0-9])@[a-z0-9_]`,        // a mention, unlike ycsb-a@1
	`@[a-z0-9_.-]*\.[a-z0-9_.-]*[a-z]`, // an email address
	`[#!][0-9]|(?:\b|_)gh-[0-9]`,       // an issue or a merge request
	`://|www\.`,
	`(?:^|[^a-z0-9]):(?:[a-z0-9_+-]*[a-z][a-z0-9_+-]*|[+-]1|100|1234):`, // an emoji
}, "|"))

// hash matches what may be an abbreviated commit hash.
var hash = regexp.MustCompile(`(?:^|[^\w'])'?[0-9a-f]{7,40}\b`)

// links reports whether a word would not be rendered as plain text. Numbers, and words such as
// "defaced", are not taken for commit hashes.
func links(word string) bool {
	commit := func(hex string) bool {
		return strings.ContainsAny(hex, "abcdef") && strings.ContainsAny(hex, "0123456789")
	}
	return linked.MatchString(word) || slices.ContainsFunc(hash.FindAllString(word, -1), commit)
}

// backslashed escapes the characters that CommonMark and its extensions interpret.
func backslashed(text string) string {
	if !strings.ContainsFunc(text, markup) {
		return text
	}
	var b strings.Builder
	before := ' '
	for i, r := range text {
		next, _ := utf8.DecodeRuneInString(text[i+utf8.RuneLen(r):])
		switch {
		case r == '\n':
			b.WriteString("<br>")
		case r == '_' && alphanumeric(before) && alphanumeric(next):
			b.WriteRune(r) // an underscore inside a word is not emphasis
		case markup(r):
			b.WriteByte('\\')
			b.WriteRune(r)
		default:
			b.WriteRune(r)
		}
		before = r
	}
	return b.String()
}

func markup(r rune) bool { return strings.ContainsRune("\\`*_[]<>|&~$\n", r) }

func alphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

// blockStart matches the start of a heading, a list or a rule. Exactly one group matches,
// and that group begins with the character to escape.
var blockStart = regexp.MustCompile(`^(?:(#)|([-+](?:[- \t]|$))|[0-9]+([.)](?:[ \t]|$)))`)

// MarkdownBlock escapes text that fills a paragraph, a heading or a list item, where
// the first and last characters can be markup too. Surrounding spaces are dropped, as a
// renderer would drop them.
func MarkdownBlock(text string) string { return block(Markdown(text)) }

// MarkdownProse is like MarkdownBlock, but for sentences that may suggest a command. The
// commands that [Commands] finds become code spans.
func MarkdownProse(text string) string { return block(MarkdownInline(text)) }

// MarkdownInline is like MarkdownProse, for text that continues a line.
func MarkdownInline(text string) string {
	parts := Commands(text)
	for i, part := range parts {
		if i%2 == 0 {
			parts[i] = Markdown(part)
		} else {
			parts[i] = "`" + format.Plain(part) + "`"
		}
	}
	for i := 1; i < len(parts); i++ {
		if strings.HasSuffix(parts[i-1], "`") && strings.HasPrefix(parts[i], "`") {
			parts[i-1] += " " // adjacent code spans would merge
		}
	}
	return strings.Join(parts, "")
}

func block(line string) string {
	line = strings.TrimSpace(line)
	if rest := strings.TrimRight(line, "#"); rest != line { // these would close a heading
		line = rest + strings.Repeat(`\#`, len(line)-len(rest))
	}
	if m := blockStart.FindStringSubmatchIndex(line); m != nil {
		at := max(m[2], m[4], m[6])
		line = line[:at] + `\` + line[at:]
	}
	return line
}

var command = regexp.MustCompile("`(benchctl(?: [^`\n]*[^`\n \\\\])?)`")

// Commands splits a sentence around any benchctl commands in backquotes. The parts at odd
// indexes are the commands, without the backquotes. All other backquotes belong to names,
// and stay in the parts at even indexes.
func Commands(text string) []string {
	var parts []string
	start := 0
	for _, m := range command.FindAllStringSubmatchIndex(text, -1) {
		if strings.HasSuffix(text[:m[0]], "`") || strings.HasPrefix(text[m[1]:], "`") {
			continue // adjacent backquotes would form a longer delimiter
		}
		parts = append(parts, text[start:m[0]], text[m[2]:m[3]])
		start = m[1]
	}
	return append(parts, text[start:])
}

// MarkdownFence returns text as a fenced code block whose fence is longer than any run
// of backquotes in the text.
func MarkdownFence(language, text string) string {
	longest, run := 2, 0
	for i := range len(text) {
		run++
		if text[i] != '`' {
			run = 0
		}
		longest = max(longest, run)
	}
	fence := strings.Repeat("`", longest+1)
	return fmt.Sprintf("%s%s\n%s\n%s\n", fence, language, format.Plain(text), fence)
}
