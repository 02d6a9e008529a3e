package record

import (
	"fmt"
	"strings"
)

// Coverage is how many of the acknowledged values a read-back has checked. Of is 0 if their
// number is not known.
type Coverage struct{ Checked, Of int64 }

// Sample returns the coverage of a read-back that has found no violation in a part of the
// values. ok is false for any other verdict. The archive has no column for the total, so the
// beginning of the detail is part of its format.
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
