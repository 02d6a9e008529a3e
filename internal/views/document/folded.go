package document

import (
	"html"
	"strings"

	"github.com/benchctl/benchctl/core/format"
)

// Folded is a block that Markdown hides behind a label. A terminal shows only the block.
type Folded struct {
	Label string
	Block Block
}

func (d Folded) render(f Format) string {
	content := d.Block.render(f)
	if f != Markdown {
		return content
	}
	// The label is raw HTML, which a blank line would end.
	return "<details><summary>" + html.EscapeString(strings.Join(strings.Fields(format.Plain(d.Label)), " ")) + "</summary>\n\n" + content + "\n</details>\n"
}
