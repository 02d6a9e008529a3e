package record

import (
	"fmt"
	"strings"
)

// Coverage is the number of acknowledged values that a read-back checked, out of the
// total. The total, Coverage.Of, is 0 if it is unknown.
type Coverage struct{ Checked, Of int64 }

// Sample returns the coverage of a read-back that checked only a sample of the values and
// found no violation. ok is false for any other verdict. The archive has no column for the
// total, so the start of Detail is part of the archive format.
func (v Verdict) Sample() (c Coverage, ok bool) {
	if v.Property != "read-back" || v.Result == Violated {
		return Coverage{}, false
	}
	detail := strings.ReplaceAll(v.Detail, ",", "")
	if _, err := fmt.Sscanf(detail, "checked %d of %d value", &c.Checked, &c.Of); err == nil {
		return c, c.Checked < c.Of
	}
	// Earlier releases, and plugins built with them, read at most 1,000 values.
	_, err := fmt.Sscanf(detail, "%d key", &c.Checked)
	return c, err == nil && strings.Contains(detail, "(chosen from ")
}
