package document

import (
	"strings"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Heading returns a heading of a level from 1 to 6. In a terminal it is an ordinary line.
func Heading(level int, text string) Block { return Title{level, text} }

// Title is a [Heading].
type Title struct {
	Level int
	Text  string
}

func (t Title) render(f Format) string {
	if f == Markdown {
		return strings.Repeat("#", t.Level) + " " + escape.MarkdownBlock(t.Text) + "\n"
	}
	return line(plain(t.Text))
}

// Headline is the heading that states a verdict. It is underlined in a terminal.
type Headline string

func (h Headline) render(f Format) string {
	const longestRule = 100
	if f == Markdown {
		return Heading(2, string(h)).render(f)
	}
	text := plain(string(h))
	return text + "\n" + strings.Repeat("=", min(utf8.RuneCountInString(text), longestRule)) + "\n"
}

// Paragraph is prose. In Markdown, a benchctl command in backquotes becomes a code span.
type Paragraph string

func (p Paragraph) render(f Format) string {
	if f == Markdown {
		return line(escape.MarkdownProse(string(p)))
	}
	return line(format.Plain(string(p)))
}

// Literal is a paragraph in which backquotes have no meaning.
type Literal string

func (l Literal) render(f Format) string {
	if f == Markdown {
		return line(escape.MarkdownBlock(string(l)))
	}
	return Paragraph(l).render(f)
}

// Sentences is a paragraph that has one sentence per line in a terminal.
type Sentences []string

func (s Sentences) render(f Format) string {
	if f == Markdown {
		return Paragraph(strings.Join(s, " ")).render(f)
	}
	var b strings.Builder
	for _, sentence := range s {
		b.WriteString(format.Plain(sentence) + "\n")
	}
	return b.String()
}

// Caption introduces a table or a list. Its title is bold in Markdown.
type Caption struct {
	Title string
	Rest  string // follows the title directly, so it begins with a space or punctuation
}

func (c Caption) render(f Format) string {
	if f == Markdown && c.Title != "" {
		return "**" + escape.MarkdownBlock(c.Title) + "**" + escape.MarkdownInline(c.Rest) + "\n"
	}
	return Paragraph(c.Title + c.Rest).render(f)
}

// Alert is a warning. It is a block quote in Markdown.
type Alert struct{ Text string }

func (a Alert) render(f Format) string {
	text := Paragraph(a.Text).render(f)
	if f == Markdown {
		return "> " + text
	}
	return text
}

// Command is shell commands on lines of their own, to be copied.
type Command string

func (c Command) render(f Format) string {
	if c == "" {
		return ""
	}
	if f == Markdown {
		return escape.MarkdownFence("sh", string(c))
	}
	return "  " + format.Plain(string(c)) + "\n" // indenting later lines would change a quoted argument
}

// LabeledCommand is a [Command] below its label. In Markdown it is a code span after the label.
type LabeledCommand struct{ Label, Command string }

func (c LabeledCommand) render(f Format) string {
	if c.Command == "" {
		return ""
	}
	if f == Markdown {
		return Paragraph(c.Label + " `" + c.Command + "`").render(f)
	}
	return Compact{Paragraph(c.Label), Command(c.Command)}.render(f)
}

// Code is preformatted text, such as a file or a log.
type Code struct{ Text string }

func (c Code) render(f Format) string {
	if f == Markdown {
		return escape.MarkdownFence("", c.Text)
	}
	return "  " + indentRest(format.Plain(c.Text)) + "\n"
}

// line ends text with a newline, unless it is empty.
func line(text string) string {
	if text == "" {
		return ""
	}
	return text + "\n"
}

// indentRest indents all lines but the first.
func indentRest(text string) string { return strings.ReplaceAll(text, "\n", "\n  ") }
