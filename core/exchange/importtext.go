package exchange

import (
	"maps"
	"strings"

	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/internal/values/heading"
	"github.com/benchctl/benchctl/internal/values/input"
)

// isName reports whether a mark for a missing value, such as a dash or "none", is a name like any other in its column.
func (t *csvTable) isName(c *csvColumn, cell string) bool {
	switch {
	case c.kind != text:
		return false
	case c.source == exactly, c.keepsText:
		return true
	case !strings.EqualFold(cell, "none"), c.value != "", t.omitsNone && t.isRestored(c):
		return false
	case t.archived[[2]string{"unset", c.meaning()}]:
		t.warnOnce("unset "+c.meaning(), "%s is read as empty, to continue the earlier imports that lack %s; to keep it, add `%s`",
			input.Quote(cell), c.meaning(), nextcommand.ColumnFlag(c.title, c.meaning()+":text"))
		return false
	}
	t.keptNone = t.keptNone || t.isRestored(c)
	return c.key != "" || c.name == "store" || c.name == "op" && !t.has("phase")
}

// isRestored reports whether the archive reads a column's empty values as "none". Only then does a run without the value hold that row.
func (t *csvTable) isRestored(c *csvColumn) bool {
	return t.archived[[2]string{"restored", c.meaning()}]
}

// readAsBefore reads a table again as 0.12.0 did, which ignored headings such as latency_ms_p99 and took the setting "none"
// for a missing value. An archive may have its runs in that form, or with only one of these omissions.
func (c *collector) readAsBefore() error {
	if c.table == nil {
		return nil
	}
	withoutInnerUnits := c.options
	withoutInnerUnits.named = maps.Clone(c.options.named)
	for _, column := range c.table.columns {
		if column.source == vaguely && column.name != "" && heading.Parse(column.title).Unit != "" {
			withoutInnerUnits.named[input.Fold(column.title)] = csvColumn{omitted: true, source: byUser}
		}
	}
	hasInnerUnits := len(withoutInnerUnits.named) > len(c.options.named)
	for _, reading := range []struct {
		applies   bool
		options   importOptions
		omitsNone bool
	}{
		{hasInnerUnits, withoutInnerUnits, false},
		{c.keptNone, c.options, true},
		{hasInnerUnits && c.keptNone, withoutInnerUnits, true},
	} {
		if !reading.applies {
			continue
		}
		other := c.trial()
		other.options = reading.options
		other.omitsNone = reading.omitsNone
		err := c.readAgain(other)
		if err != nil {
			return err
		}
	}
	return nil
}

// readAgain reads the table with another collector, and keeps the UIDs that its runs have there.
func (c *collector) readAgain(other *collector) error {
	c.forgetRows()
	readable := other.readTable(c.table.header, c.table.reading) == nil
	if !readable { // then no archive has the table in that form
		return nil
	}
	return c.addReading(other)
}
