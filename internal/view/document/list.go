package document

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
)

// List is a bulleted list.
type List []Item

// Item is an entry of a list.
type Item struct {
	Bullet  string // for a terminal
	Text    string
	Literal bool    // see [Literal]
	Command Command // optional; follows the text on lines of its own
}

// Bullets returns a list whose items have the given bullet in a terminal.
func Bullets(bullet string, texts ...string) List {
	l := make(List, len(texts))
	for i, text := range texts {
		l[i] = Item{Bullet: bullet, Text: text}
	}
	return l
}

// Facts returns a list of ordinary items, which may end with a command: see [CutCommand].
func Facts(texts ...string) List {
	l := Bullets("·", texts...)
	for i := range l {
		l[i].Text, l[i].Command = CutCommand(l[i].Text)
	}
	return l
}

var endsWithCommand = regexp.MustCompile(`^(.*?:) (benchctl (?:suite )?run .*)$`)

// CutCommand splits a note that ends with a colon and a command that runs an experiment. The notes of
// a verdict are released as plain strings, so they cannot hold the command in a field.
func CutCommand(note string) (text string, command Command) {
	match := endsWithCommand.FindStringSubmatch(note)
	if match == nil {
		return note, ""
	}
	return match[1], Command(escape.ShellLine(match[2]))
}

// Warnings returns a list whose items stand out in a terminal.
func Warnings(texts ...string) List { return Bullets("!", texts...) }

// Notes returns one list of facts, followed by warnings.
func Notes(facts, warnings []string) List { return append(Facts(facts...), Warnings(warnings...)...) }

func (l List) render(f Format) string {
	var b strings.Builder
	for _, item := range l {
		var text string
		bullet := "-"
		switch {
		case f == Text:
			bullet, text = item.Bullet, indentRest(format.Plain(item.Text))
		case item.Literal:
			text = escape.MarkdownBlock(item.Text)
		default:
			text = escape.MarkdownProse(item.Text)
		}
		b.WriteString(bullet + " " + text + "\n" + item.Command.render(f))
	}
	return b.String()
}

// Titled returns the list below a title, or nil if the list is empty.
func (l List) Titled(title string) Block {
	if len(l) == 0 {
		return nil
	}
	return Document{Paragraph(title), l}
}

// Numbered is a numbered list.
type Numbered []string

func (n Numbered) render(f Format) string {
	var b strings.Builder
	for i, text := range n {
		fmt.Fprintf(&b, "%d. %s", i+1, Paragraph(text).render(f))
	}
	return b.String()
}
