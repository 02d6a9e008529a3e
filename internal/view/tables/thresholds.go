package tables

import (
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/view/document"
)

// thresholdsTable returns a row for each threshold, or nil if there is none.
func thresholdsTable(checked []difference.Checked) document.Block {
	if len(checked) == 0 {
		return nil
	}
	t := Table{Columns: []Column{{"threshold", false}, {"result", false}, {"", false}}}
	for _, c := range checked {
		result := "not exceeded"
		why := strings.Join(c.Exceeded, "; ")
		switch {
		case len(c.Exceeded) > 0:
			result = "exceeded"
			if c.Unjudged != "" {
				why += "; not judged: " + c.Unjudged
			}
		case c.Unjudged != "":
			result = "not judged"
			why = c.Unjudged
		case len(c.Unsure) > 0:
			result = "not significantly exceeded"
			why = strings.Join(c.Unsure, "; ")
		case c.Blind():
			why = "low statistical power: " + c.Hidden()
		}
		t.Rows = append(t.Rows, []string{c.Threshold.String(), result, why})
	}
	return t.Block()
}

// ThresholdsBlock returns the table of the thresholds that the user has asked for. The verdict may be nil.
func ThresholdsBlock(v *verdict.Verdict) document.Block {
	if v == nil || v.Gate == nil || v.Experiment != 0 {
		return nil
	}
	return document.Alternative{Markdown: thresholdsTable(v.Gate.Checked)}
}
