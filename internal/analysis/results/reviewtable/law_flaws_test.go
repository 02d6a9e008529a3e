package reviewtable_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/results/reviewtable"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/workloads"
)

func TestLawTheReviewKeepsTheReasonWhyAnAnswerHasNoLead(t *testing.T) {
	type run = comparisontest.Record
	for flaw, c := range map[finding.Flaw]struct {
		workload string
		spoil    func(*run)
	}{
		finding.Timeout: {"leader-kill", func(r *run) {
			r.Timeout = r.Faults[0].Recovery.Outage
			r.Failures = []record.Failure{{Status: "timeout", Count: 1}}
		}},
		finding.AtTimer: {"lock", func(r *run) {
			r.Throughput = 10 * float64(r.Threads)
			r.Notes = []string{warning.NativeNote("lock")}
		}},
		finding.MostlyFailed: {"create-latency", func(r *run) { r.Errors = r.Ops }},
	} {
		for _, repeats := range []int{1, 6} {
			t.Run(fmt.Sprint(flaw, " in ", repeats), func(t *testing.T) {
				d, err := workloads.Find(c.workload)
				testenv.Must(t, err)
				records := comparisontest.ShippedRecords(t, d, comparisontest.Shape{Stores: markedStores, Repeats: repeats}, 1)
				for i := range records {
					if records[i].Store == markedStores[0] {
						c.spoil(&records[i])
					}
				}
				compared := comparisontest.Compare(t, records)
				compared.Summarize(nil, nil)
				own := compared.Workloads[0].Summarize().Ranking[0].Entries[1].Ratio.Flaw
				if own != flaw {
					t.Fatalf("the answer has the flaw %q", own)
				}
				review := reviewtable.ReviewOfWorkload(compared)
				cells := review.Rows[0].Cells
				if cells[0].Remark != string(flaw) || cells[1].Remark != "" {
					t.Errorf("the cells are %+v", cells)
				}
				var terminal strings.Builder
				testenv.Must(t, compose.ReviewDocument(review).Write(&terminal, document.Markdown))
				page, err := tables.ScorecardOf(review).HTML()
				testenv.Must(t, err)
				slide := deck.Table(t.Context(), review, "review").Table[2][1]
				for _, view := range []string{terminal.String(), string(page), slide} {
					if !strings.Contains(view, "("+string(flaw)) {
						t.Errorf("the flaw is missing from %s", view)
					}
				}
			})
		}
	}
}

func TestAWeakenedGuaranteeNamesOnlyItsStores(t *testing.T) {
	source := func(weak string, stores ...string) *concluded.ReviewSource {
		var runs comparisontest.ScoredRuns
		for _, store := range stores {
			runs.Add("w", store, 100, func(r *comparisontest.Record) {
				r.Op = "get"
				if store == weak {
					r.Promised = driver.Sequential
				}
			})
		}
		w := comparisontest.Workload(t, runs)
		return &concluded.ReviewSource{Name: "w", Workload: w, Shown: w}
	}
	for name, sources := range map[string][]*concluded.ReviewSource{
		"alone in its experiment": {source("", "alpha"), source("beta", "beta")},
		"in several experiments":  {source("beta", "alpha", "beta"), source("beta", "beta")},
		"not in every experiment": {source("", "alpha", "beta"), source("beta", "beta")},
	} {
		r := &concluded.Review{Sources: sources, Columns: []scorecard.Column{{Store: "alpha"}, {Store: "beta"}}}
		got := condition.WeakenedInReview(r)
		if len(got) != 1 || !strings.Contains(got[0], "beta") || strings.Contains(got[0], "alpha") {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
