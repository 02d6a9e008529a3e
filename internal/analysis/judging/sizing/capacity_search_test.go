package sizing_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
)

func TestCapacitySearch(t *testing.T) {
	for _, c := range []struct {
		steps   string
		needed  []int
		carries float64
		status  verdict.Status
		says    string
	}{
		{"- - -", []int{0, 2, 4}, 0, verdict.NotJudged, "100 was not measured"},
		{"p - -", []int{2, 4, 1}, 100, verdict.NotJudged, "not confirmed"},
		{"p f -", []int{3, 4, 1}, 100, verdict.NotJudged, "at 200 in one run, not confirmed, CAUSE"},
		{"p ff -", []int{1}, 100, verdict.NotJudged, "at 200, CAUSE"},
		{"pp ff -", nil, 100, verdict.Pass, "at least 100 nodes; at 200, CAUSE"},
		{"p p p", []int{5}, 400, verdict.NotJudged, "the largest step"},
		{"p p pp", nil, 400, verdict.Pass, "at least 400 nodes, the largest step"},
		{"p fp pp", nil, 400, verdict.Pass, "At 200 in 1 of 2 runs, CAUSE"},
		{"p pf ff", []int{1}, 100, verdict.NotJudged, "at 200 in 1 of 2 runs, CAUSE"},
		{"pp fp ff", nil, 100, verdict.Pass, "At 400, CAUSE"},
		{"pp uu -", nil, 100, verdict.Pass, "200 could not be judged: CAUSE"},
		{"p g -", []int{1}, 100, verdict.NotJudged, "200 could not be judged"},
		{"ff - -", nil, 0, verdict.TargetMissed, "passed no step"},
		{"uu - -", nil, 0, verdict.NotJudged, "is unknown"},
		{"pp pu ff", nil, 100, verdict.Pass, "200 could not be judged in 1 of 2 runs"},
	} {
		search := sizing.DescribedSearch(c.steps)
		if got := search.Needed(); !slices.Equal(got, c.needed) {
			t.Errorf("%s: needs positions %v, want %v", c.steps, got, c.needed)
		}
		if got := search.Carries; got == nil != (c.carries == 0) || got != nil && *got != c.carries {
			t.Errorf("%s: %s, want %v", c.steps, search.Sentence, c.carries)
		}
		if got := verdict.OfCapacities("", []*sizing.Capacity{search}, 0).Status; got != c.status {
			t.Errorf("%s: status %q, want %q", c.steps, got, c.status)
		}
		if text := search.Sentence + strings.Join(search.Details, " "); !strings.Contains(text, c.says) {
			t.Errorf("%s: %q lacks %q", c.steps, text, c.says)
		}
	}
	if got := verdict.OfCapacities("", []*sizing.Capacity{sizing.DescribedSearch("p fp pp")}, 1).Status; got != verdict.Violated {
		t.Errorf("after a failed verification, the status is %q", got)
	}
}
