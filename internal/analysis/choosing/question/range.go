package question

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
)

// Result is the result of one experiment in a cell that several share.
type Result struct {
	Experiment int64
	Text       string   // as in the experiment's own answer
	Value      *float64 // nil if the result is no number
	Invalid    bool
}

// Range returns the text of a cell, such as "11–31 ms". Results that are no numbers follow the range. So do invalid ones,
// unless all are invalid, which marks the whole cell.
func Range(results []Result) string {
	var valid, invalid []Result
	for _, r := range results {
		switch {
		case r.Text == "":
		case r.Invalid:
			invalid = append(invalid, r)
		default:
			valid = append(valid, r)
		}
	}
	if valid == nil || invalid == nil {
		return span(slices.Concat(valid, invalid))
	}
	return span(valid) + " (invalid: " + span(invalid) + ")"
}

func span(results []Result) string {
	var numbers []Result
	var texts []string
	for _, r := range results {
		if r.Value == nil {
			texts = append(texts, r.Text)
		} else {
			numbers = append(numbers, r)
		}
	}
	slices.Sort(texts)
	slices.SortFunc(numbers, func(a, b Result) int { return cmp.Or(cmp.Compare(*a.Value, *b.Value), cmp.Compare(a.Text, b.Text)) })
	if numbers != nil {
		texts = slices.Insert(texts, 0, finding.Between(numbers[0].Text, numbers[len(numbers)-1].Text))
	}
	return strings.Join(slices.Compact(texts), " or ")
}
