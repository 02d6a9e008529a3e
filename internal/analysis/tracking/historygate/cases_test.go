package historygate_test

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// readNights reads a file of testdata/histories. Each date is an experiment.
func readNights(t *testing.T, name string) (all []comparisontest.Record) {
	t.Helper()
	data, err := os.ReadFile("testdata/histories/" + name + ".csv")
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(string(data))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for i, row := range rows[1:] {
		text := func(column string) string {
			if j := slices.Index(rows[0], column); j >= 0 {
				return row[j]
			}
			return ""
		}
		number := func(column string) float64 {
			v, err := strconv.ParseFloat(cmp.Or(text(column), "0"), 64)
			if err != nil {
				t.Fatal(err)
			}
			return v
		}
		started, err := time.Parse(time.DateOnly, text("started_at"))
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, comparisontest.Record{
			Run: int64(i + 1), Experiment: int64(started.YearDay()), Position: i, Started: started, Store: text("store"), StoreVersion: text("store_version"), Nodes: 3, Threads: 10,
			Phase: "load", Op: "set", Ops: int64(number("ops")), Errors: int64(number("errors")), Throughput: number("throughput"), P50: time.Millisecond, P99: time.Duration(number("p99_ns")),
		})
		if setup := text("label.setup"); setup != "" {
			all[i].Labels = map[string]string{"setup": setup}
		}
	}
	return all
}

func fails(v *verdict.Verdict) bool {
	return v.Status != verdict.Pass && v.Status != verdict.Inconclusive
}

func TestHistoryCasesNightByNight(t *testing.T) {
	for name, c := range map[string]struct {
		earliest, latest int64 // the first night that fails
		status           verdict.Status
		says             string
		changes, drifts  int
	}{
		"bad-then-worse":      {31, 32, verdict.Regression, "× its level of 1 to ", 2, 0},
		"drift-1":             {45, 62, verdict.Regression, "drifted", 1, 1},
		"drift-with-upgrades": {18, 36, verdict.Regression, "drifted", 1, 1},
		"old-spike-newest-2":  {32, 32, verdict.Regression, "in 2 results since 31 Jan 2026", 0, 0},
		"paired-new-baseline": {22, 22, verdict.Regression, "3.5.0 to 3.5.1", 1, 0},
		"absent-3":            {31, 31, verdict.NotJudged, "missing from the newest job", 0, 0},
		"errors-1":            {31, 31, verdict.NotJudged, "23.1 % of its operations failed", 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			all, first := readNights(t, name), int64(0)
			var h *historygate.History
			for night := int64(8); night <= all[len(all)-1].Experiment; night++ {
				soFar := moreslices.Filter(all, func(r comparisontest.Record) bool { return r.Experiment <= night })
				h = comparisontest.HistoryOf(t, comparisontest.Measured(t, soFar), difference.Criteria{}, "p99>+20%")
				switch {
				case name == "old-spike-newest-2" && night == 11: // the spike fails only its own night
					if h.Verdict.Status != verdict.Regression {
						t.Errorf("the night of the spike has %s", h.Verdict)
					}
				case fails(h.Verdict):
					first = cmp.Or(first, night)
				case first > 0:
					t.Errorf("night %d passes, although night %d failed", night, first)
				}
			}
			text := strings.Join(slices.Concat(h.Verdict.Regressions, h.Verdict.Obstacles), "\n")
			if first < c.earliest || first > c.latest || h.Verdict.Status != c.status || !strings.Contains(text, c.says) {
				t.Errorf("first failure in night %d, then %s: %s", first, h.Verdict.Status, text)
			}
			drifts := 0
			for _, change := range h.Changes {
				if rate := change.Effects[0].Drift; rate > 0.009 && rate < 0.011 && len(change.Events) == 0 {
					drifts++
				}
			}
			if len(h.Changes) != c.changes || drifts != c.drifts {
				t.Errorf("%d drifts: %s", drifts, h.Headline)
			}
		})
	}
}

func TestHistoryGateChoosesItsSeriesAndReference(t *testing.T) {
	type run = comparisontest.Record
	const pass, regression, notJudged = verdict.Pass, verdict.Regression, verdict.NotJudged
	scale := func(factor func(night int) float64) func(int, *run) {
		return func(night int, r *run) { comparisontest.SlowTail(r, factor(night)) }
	}
	during := func(from, until int, factor float64) func(int, *run) {
		return scale(func(night int) float64 {
			if night >= from && night < until {
				return factor
			}
			return 1
		})
	}
	// paired has a baseline and a candidate on a machine that slows down by half.
	paired := func(names [2]string, candidate func(int, *run)) func(int, *run) {
		return func(night int, r *run) {
			side := r.Repeat % 2
			r.Paired, r.Repeat, r.Labels = true, r.Repeat/2, map[string]string{"setup": names[side]}
			comparisontest.SlowTail(r, 1+float64(night/10)/6)
			if side == 1 {
				r.StoreVersion = fmt.Sprint("dev", night)
				candidate(night, r)
			}
		}
	}
	alternating := func(second func(int, *run)) func(int, *run) {
		return func(night int, r *run) {
			if night%7 == 2 || night == 1 {
				moved(r)
				comparisontest.SlowTail(r, 2)
			} else {
				second(night, r)
			}
		}
	}
	tryOut := func(night int, change func(*run)) func(int, *run) {
		return func(n int, r *run) {
			if n != night || r.Repeat != 3 {
				return
			}
			r.Threads = 99
			r.Experiment = 99
			if change != nil {
				change(r)
			}
		}
	}
	unchanged := during(0, 0, 1)
	for name, c := range map[string]struct {
		plant func(int, *run)
		want  verdict.Status
	}{
		"a short lucky stretch":        {during(15, 21, 0.6), pass},
		"a lucky start":                {during(0, 4, 0.6), verdict.Inconclusive},
		"an improvement that was lost": {during(15, 30, 0.6), regression},
		"a partial fix":                {func(n int, r *run) { during(15, 40, 1.5)(n, r); during(15, 25, 2)(n, r) }, regression},
		"every third night":            {scale(func(n int) float64 { return 1 + 2*float64(min(n/16, 1)*(n%3/2)) }), regression},
		"an earlier try-out":           {tryOut(38, nil), pass},
		"a try-out as the newest":      {tryOut(39, nil), notJudged},
		"a try-out that failed":        {tryOut(39, func(r *run) { r.State = record.Failed }), notJudged},
		"an added series":              {tryOut(39, func(r *run) { r.Experiment = 40 }), verdict.Inconclusive},
		"a replaced series": {func(n int, r *run) {
			if n >= 36 {
				r.Threads = 99
			}
		}, notJudged},
		"alternating machines":         {alternating(unchanged), pass},
		"regression on one of them":    {alternating(during(30, 40, 1.6)), regression},
		"named baseline":               {paired([2]string{"baseline", "new"}, unchanged), pass},
		"regression against it":        {paired([2]string{"baseline", "new"}, during(30, 40, 1.4)), regression},
		"unchanged side of a pair":     {paired([2]string{"old", "new"}, unchanged), pass},
		"regression against that side": {paired([2]string{"old", "new"}, during(30, 40, 1.4)), regression},
	} {
		t.Run(name, func(t *testing.T) {
			if v := (comparisontest.Nightly{Nights: 40, Repeats: 4, Plant: c.plant}).History(t, "p99>+20%").Verdict; v.Status != c.want {
				t.Errorf("%s, want %s: %#v", v.Status, c.want, v)
			}
		})
	}
}

func TestHistoryNamesRecurringResultsAndShortSeries(t *testing.T) {
	h := comparisontest.Nightly{Nights: 30, Plant: func(night int, r *comparisontest.Record) { comparisontest.SlowTail(r, 1+2*float64(night%6/5)) }}.History(t)
	if len(h.Recurring) != 1 || !strings.Contains(h.Recurring[0], "in 5 of the newest 30 results") {
		t.Errorf("%s: %q", h.Headline, h.Recurring)
	}
	if h := (comparisontest.Nightly{Nights: 3}).History(t); len(h.Values) == 0 || strings.Count(h.Values[0][strings.LastIndex(h.Values[0], ": "):], ", ") != 2 {
		t.Errorf("%q", h.Values)
	}
	for _, named := range [][]string{nil, {"p99"}} {
		h := comparisontest.HistoryOf(t, comparisontest.Measured(t, comparisontest.Nightly{Nights: 3}.Records()), difference.Criteria{Metrics: named})
		if listed := strings.Contains(strings.Join(h.Values, "\n"), "p99 of"); listed != (named != nil) {
			t.Errorf("with the metrics %q: %q", named, h.Values)
		}
	}
}

func TestAStepDuringADriftKeepsItsCause(t *testing.T) {
	h := comparisontest.Nightly{Nights: 90, Plant: func(night int, r *comparisontest.Record) {
		comparisontest.SlowTail(r, math.Pow(1.01, float64(night)))
		slowNights(45, 90, upgraded)(night, r)
	}}.History(t)
	if !slices.ContainsFunc(h.Changes, func(c *history.Change) bool {
		return comparisontest.DescribeChange(c) == "night 45 p99×1 store-version: regression"
	}) {
		t.Error(h.Headline)
	}
}

// With 3 % noise, a step of 18 % is always found. One of 8 % needs the wide windows, and is often missed.
func TestAStepDuringANoisyDriftKeepsItsCause(t *testing.T) {
	const histories = 40
	for step, minimum := range map[float64]int{1.18: histories, 1.08: histories / 3} {
		found := 0
		for seed := range uint64(histories) {
			h := comparisontest.Nightly{Nights: 90, Repeats: 1, Seed: seed, Plant: func(night int, r *comparisontest.Record) {
				comparisontest.SlowTail(r, math.Pow(1.005, float64(night)))
				if night >= 45 {
					comparisontest.SlowTail(r, step)
					upgraded(r)
				}
			}}.History(t)
			if slices.ContainsFunc(h.Changes, func(c *history.Change) bool {
				return strings.Contains(comparisontest.DescribeChange(c), "store-version")
			}) {
				found++
			}
		}
		if found < minimum {
			t.Errorf("a step of %v: %d of %d histories name the upgrade, want at least %d", step, found, histories, minimum)
		}
	}
}

func TestAnAcceptanceCoversOnlyItsLevel(t *testing.T) {
	slower := func(night int, r *comparisontest.Record) {
		slowNights(12, 40, nil)(night, r)
		slowNights(30, 40, nil)(night, r)
	}
	var accepted []record.Acceptance
	for _, a := range (comparisontest.Nightly{Nights: 18, Plant: slower}).History(t, "p99>+20%").Acceptable {
		accepted = append(accepted, a.Acceptance)
	}
	for nights, want := range map[int]verdict.Status{18: verdict.Pass, 30: verdict.Pass, 40: verdict.Regression} {
		m := comparisontest.Measured(t, comparisontest.Nightly{Nights: nights, Plant: slower}.Records())
		m.Acceptances = accepted
		if v := comparisontest.HistoryOf(t, m, difference.Criteria{}, "p99>+20%").Verdict; v.Status != want {
			t.Errorf("%d nights: %#v", nights, v)
		}
	}
}
