package warning

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Weight orders severities. A more severe warning has a higher weight, and an unknown
// severity has weight 0.
func Weight(s record.Severity) int {
	return 1 + slices.Index([]record.Severity{note, caution, invalid}, s)
}

// Compare returns a positive number if warning a is worse than warning b. A warning is
// worse if it is more severe or, for warnings with the same code, if the number named by
// Kind.Rank is greater. That number is first divided by the one named by Kind.RankPer, if that exceeds 1.
func Compare(a, b record.Warning) int {
	order := Weight(a.Severity) - Weight(b.Severity)
	if k := Lookup(a.Code); order == 0 && k != nil && a.Code == b.Code {
		return cmp.Compare(a.Numbers[k.Rank]/max(a.Numbers[k.RankPer], 1), b.Numbers[k.Rank]/max(b.Numbers[k.RankPer], 1))
	}
	return order
}

// Group returns a key that is equal for warnings that can be shown as one. Such warnings
// differ only in their numbers, their [Detail] and their [Place]. Unclassified warnings
// are grouped only if they have the same message.
func Group(w record.Warning) string {
	if w.Code == Unclassified.Code {
		return w.Code + "\x00" + w.Message
	}
	parts := append([]string{w.Code}, w.Ops...)
	for name, value := range w.Strings {
		if name != detail {
			parts = append(parts, name+"="+value)
		}
	}
	slices.Sort(parts[1:])
	return strings.Join(parts, "\x00")
}
