package sizing

import "github.com/benchctl/benchctl/internal/text/format"

// FormatHeadroom returns the bounds of the headroom, as in "2–4×" or "≥ 4×".
func (c *Candidate) FormatHeadroom() string {
	switch {
	case c.Headroom != nil && c.MissedAt != nil:
		return format.Exact(*c.Headroom) + "–" + format.Exact(*c.MissedAt) + "×"
	case c.Headroom != nil:
		return "≥ " + format.Exact(*c.Headroom) + "×"
	case c.MissedAt != nil:
		return "< " + format.Exact(*c.MissedAt) + "×"
	}
	return "–"
}
