package summary_test

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// twoVersions returns the summary of the versions v1 and v2, as `compare` computes it.
func twoVersions(t *testing.T, requested []string, change func(*comparisontest.Record)) *summary.Summary {
	t.Helper()
	var runs comparisontest.ScoredRuns
	for _, version := range []string{"v1", "v2"} {
		runs.Add("w", "a", 1000, func(r *comparisontest.Record) {
			r.StoreVersion, r.P50, r.P99 = version, time.Millisecond, time.Duration(10_000+r.Repeat)*time.Microsecond
		}, change)
	}
	m := comparisontest.Measured(t, runs)
	m.Metrics = requested
	c, err := concluded.OfRead(reader.Of(m))
	if err != nil {
		t.Fatal(err)
	}
	all, err := difference.Criteria{}.Split(c.Comparison, []string{"store-version"}, "v1")
	if err != nil {
		t.Fatal(err)
	}
	s := summary.OfDifferences(all[0])
	if brief := c.Workloads[0].Summarize(); brief.Headline != s.Headline {
		t.Errorf("the headline is %q with the tables, and %q without", s.Headline, brief.Headline)
	}
	return s
}

func TestTheHeadlineNamesRegressionsAndFailures(t *testing.T) {
	type rec = comparisontest.Record
	p99 := func(factor float64) func(*rec) {
		return func(r *rec) { r.P99 = time.Duration(factor * float64(r.P99)) }
	}
	for name, c := range map[string]struct {
		requested []string
		candidate func(*rec)
		want      []string // in the added clause; nil if there is none
	}{
		"identical":               {[]string{"p99"}, p99(1), nil},
		"requested":               {[]string{"p99"}, p99(1.59), []string{"p99", "1.59×", "v2"}},
		"not requested":           {nil, p99(1.59), []string{"p99", "1.59×", "v2"}},
		"small, requested":        {[]string{"p99"}, p99(1.03), []string{"p99", "1.03×", "v2"}},
		"small, not requested":    {nil, p99(1.03), nil},
		"the baseline is worse":   {nil, p99(0.5), []string{"p99", "2.00×", "v1"}},
		"the requested one first": {[]string{"p99"}, func(r *rec) { r.P50, r.P99 = 3*r.P50, 2*r.P99 }, []string{"p99 latency of set is 2.00×", "p50"}},
		"faster, but a long tail": {nil, func(r *rec) { r.Throughput, r.P99 = 2*r.Throughput, 3*r.P99 }, []string{"p99", "3.00×", "v2"}},
		"slower in step":          {nil, func(r *rec) { r.Throughput, r.P99 = r.Throughput/2, 2*r.P99 }, nil},
		"slower, and a long tail": {nil, func(r *rec) { r.Throughput, r.P99 = r.Throughput/2, 9*r.P99 }, []string{"p99", "9.00×", "v2"}},
		"so is the baseline":      {nil, func(r *rec) { r.Throughput, r.P99 = 2*r.Throughput, r.P99/9 }, []string{"p99", "9.00×", "v1"}},
		"failures":                {nil, func(r *rec) { r.Errors = 250 }, []string{"20", "failed", "v2"}},
		"rare failures":           {nil, func(r *rec) { r.Errors = 1 }, nil},
		"failures during a fault": {nil, func(r *rec) {
			r.Errors, r.Faults = 250, []record.Fault{{Phase: "load", Action: "kill", Target: "leader"}}
		}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			s := twoVersions(t, c.requested, func(r *rec) {
				if r.StoreVersion == "v2" {
					c.candidate(r)
				}
			})
			for _, text := range []string{s.Headline, s.Brief, strings.Replace(strings.Join(s.Sentences, " "), ". But ", ", but ", 1)} {
				_, clause, found := strings.Cut(text, ", but ")
				if found != (c.want != nil) {
					t.Errorf("got %q", text)
				}
				for _, word := range c.want {
					if !strings.Contains(clause, word) {
						t.Errorf("%q lacks %q", text, word)
					}
				}
			}
			t.Log(s.Sentences)
		})
	}
}

func TestTheHeadlineNamesARegressionInAMinorityOfCases(t *testing.T) {
	var runs comparisontest.ScoredRuns
	for _, threads := range []int{1, 10, 100} {
		for _, store := range []string{"a", "b"} {
			runs.Add("w", store, 1000, func(r *comparisontest.Record) {
				if r.Threads = threads; store == "b" && threads == 10 {
					r.Throughput /= 2
				}
			})
		}
	}
	if s := comparisontest.Workload(t, runs).Summarize(); !strings.Contains(s.Headline, "a leads with 10 threads") {
		t.Errorf("got %q", s.Headline)
	}
}

func TestIdenticalSidesRarelyGetAConcern(t *testing.T) {
	const experiments = 200
	random, mentions := rand.New(rand.NewPCG(9, 9)), 0
	noisy := func(d time.Duration) time.Duration {
		return time.Duration(float64(d) * math.Exp(0.1*random.NormFloat64()))
	}
	for range experiments {
		s := twoVersions(t, nil, func(r *comparisontest.Record) { r.P50, r.P99 = noisy(r.P50), noisy(r.P99) })
		if strings.Contains(s.Headline, ", but ") {
			mentions++
		}
	}
	if t.Logf("%d mentions in %d experiments", mentions, experiments); mentions > experiments/40 {
		t.Fail()
	}
}
