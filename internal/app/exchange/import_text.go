package exchange

import (
	"strings"

	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/input"
)

// isName reports whether a mark for a missing value, such as a dash or "none", is a name like any other in its column.
func (t *csvTable) isName(c *csvColumn, cell string) bool {
	switch {
	case c.kind != text:
		return false
	case c.source == exactly, c.keepsText:
		return true
	case !strings.EqualFold(cell, "none"), c.value != "":
		return false
	case t.archived[[2]string{"unset", c.meaning()}]:
		t.warnOnce("unset "+c.meaning(), "%s is read as empty, to continue the earlier imports that lack %s; to keep it, add `%s`",
			input.Quote(cell), c.meaning(), nextcommand.ColumnFlag(c.title, c.meaning()+":text"))
		return false
	}
	return c.key != "" || c.name == "store" || c.name == "op" && !t.has("phase")
}
