package stats

import (
	"fmt"
	"regexp"
	"strconv"
)

// DefaultMargin is the fraction within which two sides count as equivalent by default.
const DefaultMargin = 0.05

var marginPattern = regexp.MustCompile(`^([0-9]+(?:\.[0-9]+)?) ?%$`)

// ParseMargin parses an equivalence margin such as 5%, and returns it as a fraction.
func ParseMargin(text string) (float64, error) {
	if m := marginPattern.FindStringSubmatch(text); m != nil {
		if percent, err := strconv.ParseFloat(m[1], 64); err == nil && percent > 0 && percent < 100 {
			return percent / 100, nil
		}
	}
	return 0, fmt.Errorf("%q is not a percentage above 0 and below 100, such as 5%%", text)
}

// Decide derives the decision from the interval alone, so that the decision and the
// interval cannot disagree. It returns [Different] if the interval excludes zero, and
// otherwise [Equal] if the interval lies within the margin.
func (d Difference) Decide(margin float64) Decision {
	switch {
	case d.Low > 0 || d.High < 0:
		return Different
	case -margin <= d.Low && d.High <= margin:
		return Equal
	}
	return Undecided
}
