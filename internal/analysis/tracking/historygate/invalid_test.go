package historygate_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/text/format"
)

func disturbed(r *comparisontest.Record) {
	r.Warnings = []string{"busy"}
	r.WarningDetails = []record.Warning{{Code: "background-load", Severity: record.SeverityInvalid, Message: "busy", Text: "busy"}}
}

func TestHistoryIgnoresInvalidResultsWhileOthersAreValid(t *testing.T) {
	for name, c := range map[string]struct {
		from, until, changes int // the invalid nights
		ignores              bool
	}{
		"none":              {0, 0, 1, false},
		"the slow nights":   {10, 20, 0, true},
		"one of them":       {14, 15, 1, true},
		"all of the nights": {0, 20, 1, false},
	} {
		nights := comparisontest.Nightly{Nights: 20, Plant: func(night int, r *comparisontest.Record) {
			slowNights(10, 20, nil)(night, r)
			if night >= c.from && night < c.until {
				disturbed(r)
			}
		}}
		h := nights.History(t)
		ignores := slices.Contains(h.Notes, h.Ignored)
		if len(h.Changes) != c.changes || ignores != c.ignores || c.until > 0 && !ignores && !strings.Contains(h.Headline, "invalid") {
			t.Errorf("%s: %s: %q", name, h.Headline, h.Notes)
		}
		if nights.History(t, "p99>+20%").Verdict.Status == verdict.Pass {
			t.Errorf("%s: the gate passes", name)
		}
	}
}

func TestHistoryNamesAViolation(t *testing.T) {
	for _, violated := range []int64{0, 7} {
		h := comparisontest.Nightly{Nights: 10, Plant: func(_ int, r *comparisontest.Record) {
			if r.Run == violated {
				r.State = record.Failed
				r.Verified = record.Violated
			}
		}}.History(t)
		if slices.ContainsFunc(h.Notes, func(note string) bool { return strings.Contains(note, "run 7") }) != (violated > 0) {
			t.Errorf("run %d: %q", violated, h.Notes)
		}
	}
}

func TestHistoryStatesNoSizeAcrossWorkloadVersions(t *testing.T) {
	noNoise := func(*rand.Rand, int, int) float64 { return 0 }
	for _, nights := range []int{2, 4, 16} {
		for _, version := range []int{1, 2} {
			h := comparisontest.Nightly{Nights: nights, Noise: noNoise, Plant: func(night int, r *comparisontest.Record) {
				if 2*night >= nights {
					r.WorkloadSHA256 = format.If(version > 1, "another")
					r.Throughput *= 4
				}
			}}.History(t)
			if strings.Contains(h.Headline, "300 %") != (version == 1) || len(h.Series) != 1 {
				t.Errorf("%d nights, version %d: %s", nights, version, h.Headline)
			}
		}
	}
}

// Six series of each store, of which the first `series` are invalid from a night on.
func TestHistoryCountsOnlyTheResultsThatItSearched(t *testing.T) {
	for _, c := range []struct {
		all, series, from, last int
		want                    string
	}{
		{1, 0, 0, 11, "12 results from"},
		{1, 1, 9, 8, "9 valid results from"},
		{7, 6, 9, 11, "9 to 12 valid results from"},
		{7, 6, 0, 11, "12 valid results of NATS from"},
	} {
		h := comparisontest.Nightly{Nights: 12, Series: c.all, Plant: func(night int, r *comparisontest.Record) {
			if r.Position < c.series && night >= c.from {
				disturbed(r)
			}
		}}.History(t)
		list := h.List(nil)
		counted := strings.HasPrefix(list.Period, c.want) && strings.HasSuffix(list.Title+" from", c.want)
		if !counted || !strings.HasSuffix(list.Period, h.Date(comparisontest.FirstNight.AddDate(0, 0, c.last))) {
			t.Errorf("%+v: %s: %s", c, list.Title, list.Period)
		}
		if slices.ContainsFunc(h.Notes, func(note string) bool { return strings.Contains(note, "8 results") }) {
			t.Errorf("%+v: %q", c, h.Notes)
		}
	}
}

func TestHistoryDatesNoLevelToAnInvalidResult(t *testing.T) {
	for _, upgrade := range []bool{false, true} {
		h := comparisontest.Nightly{Nights: 24, Plant: func(night int, r *comparisontest.Record) {
			slowNights(10, 24, nil)(night, r)
			if upgrade && night >= 10 {
				r.StoreVersion = "3.6.0"
			}
			if night >= 10 && night < 13 {
				disturbed(r)
			}
		}}.History(t)
		text := h.Headline + strings.Join(h.Changes[0].Notes, " ")
		for night := 9; night <= 13; night++ {
			if strings.Contains(text, h.Date(comparisontest.FirstNight.AddDate(0, 0, night))) != (night == 9 || night == 13) {
				t.Errorf("night %d: %s", night, text)
			}
		}
	}
}

// From night 10 on, the throughput is 20 % lower and the p99 three times as high. Each may recover on night 20.
func TestHistoryCallsNoChangeFixedWhileALossLasts(t *testing.T) {
	for _, lasts := range []bool{false, true} {
		h := comparisontest.Nightly{Nights: 30, Plant: func(night int, r *comparisontest.Record) {
			if night >= 10 && night < 20 {
				comparisontest.SlowTail(r, 3)
			}
			if night >= 10 && (night < 20 || lasts) {
				r.Throughput *= 0.8
			}
		}}.History(t)
		isFixed := slices.ContainsFunc(h.Changes[0].Notes, func(note string) bool { return strings.HasPrefix(note, "fixed") })
		if isFixed == lasts || strings.Contains(h.Headline, "recovered") == lasts {
			t.Errorf("the loss lasts: %v: %s: %q", lasts, h.Headline, h.Changes[0].Notes)
		}
	}
}

func TestHistoryDoesNotClaimToIgnoreTheFailuresThatItLists(t *testing.T) {
	h := comparisontest.Nightly{Nights: 20, Plant: func(night int, r *comparisontest.Record) {
		if night >= 12 {
			r.Errors = 2 * r.Ops
			w := warning.OperationsFailed.New()
			w.Severity = record.SeverityInvalid
			r.Warnings = []string{w.Message}
			r.WarningDetails = []record.Warning{w}
		}
	}}.History(t)
	ignored := h.Ignored
	if !strings.Contains(h.Headline, "error rate") || !strings.Contains(ignored, "on speed") {
		t.Errorf("%s: %s", h.Headline, ignored)
	}
}

func TestTheListedValuesMarkInvalidResults(t *testing.T) {
	for invalid := range 4 {
		h := comparisontest.Nightly{Nights: 3, Plant: func(night int, r *comparisontest.Record) {
			if night < invalid {
				disturbed(r)
			}
		}}.History(t)
		if len(h.Values) == 0 || strings.Count(h.Values[0], "invalid") != invalid {
			t.Errorf("with %d invalid nights: %q", invalid, h.Values)
		}
	}
}
