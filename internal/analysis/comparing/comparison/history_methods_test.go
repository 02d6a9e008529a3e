package comparison_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// release makes a run and its summary those of 0.14.0, or of a later release.
type release func(m *comparison.Measured, r *record.Run, s *record.Summary, upgraded bool)

func withField(document json.RawMessage, field string) json.RawMessage {
	return slices.Concat(document[:len(document)-1], []byte(","+field+"}"))
}

func warmingUp(d comparison.RunDesign) release {
	return func(m *comparison.Measured, r *record.Run, _ *record.Summary, upgraded bool) {
		if upgraded {
			m.Designs[r.ID] = d
		}
	}
}

// countingWatches keeps the service time as it was, so that the writes alone raise the delay.
func countingWatches(_ *comparison.Measured, _ *record.Run, s *record.Summary, upgraded bool) {
	s.MeanNS, s.ServiceMeanNS = s.P50NS, s.P50NS
	s.ServiceP99NS = s.P99NS
	if upgraded {
		s.ServiceMeanNS--
		s.ServiceP99NS /= 2
	}
}

func revisingTheDriver(_ *comparison.Measured, r *record.Run, _ *record.Summary, upgraded bool) {
	r.PluginVersion = "0.1.0"
	if upgraded {
		r.PluginVersion = "0.2.0"
	}
}

func takingNativeLocks(primitive string) release {
	return func(m *comparison.Measured, r *record.Run, s *record.Summary, upgraded bool) {
		revisingTheDriver(m, r, s, upgraded)
		note := warning.RecipeNote(primitive)
		if upgraded {
			note = warning.NativeNote(primitive)
		}
		r.Guarantees = withField(r.Guarantees, `"notes":["`+note+`"]`)
	}
}

func limitingMemory(_ *comparison.Measured, r *record.Run, _ *record.Summary, upgraded bool) {
	r.Setup = withField(r.Setup, `"node_memory":"64MiB"`)
	if upgraded {
		r.Guarantees = withField(r.Guarantees, `"memory_includes_program":true`)
	}
}

// The latency doubles in one night. The store is blamed unless an upgrade in that night affects the runs.
func TestANewMethodIsNoChangeOfTheStore(t *testing.T) {
	const nights, slowFrom, repeats = 20, 10, 4
	const threshold = "p99>+20%"
	configured := func(r *comparisontest.Record) { r.Options = map[string]string{"config.jit": "on"} }
	live := func(r *comparisontest.Record) { r.WarningDetails = []record.Warning{{Code: warning.LiveClients.Code}} }
	for name, c := range map[string]struct {
		store, op string
		plant     func(*comparisontest.Record)
		release   release
		key       string // of the method that changes, if any
	}{
		"the cluster's warm-up":     {"zookeeper", "set", nil, warmingUp(comparison.RunDesign{WarmCluster: true, ShortWarmUp: true}), history.WarmUpKey},
		"full speed":                {"zookeeper", "set", nil, warmingUp(comparison.RunDesign{WarmCluster: true, DefaultWarmUp: true}), history.WarmUpKey},
		"a short warm-up":           {"etcd", "set", nil, warmingUp(comparison.RunDesign{ShortWarmUp: true}), history.WarmUpKey},
		"an unchanged warm-up":      {"etcd", "set", nil, warmingUp(comparison.RunDesign{}), ""},
		"watch delay":               {"etcd", "watch", nil, countingWatches, history.WatchStartKey},
		"no watchers":               {"etcd", "set", nil, countingWatches, ""},
		"PostgreSQL's lists":        {"postgres", "list", nil, revisingTheDriver, history.PostgresKey},
		"PostgreSQL's locks":        {"postgres", "lock", nil, revisingTheDriver, history.PostgresKey},
		"PostgreSQL's live clients": {"postgres", "set", live, revisingTheDriver, history.PostgresKey},
		"PostgreSQL's settings":     {"postgres", "set", configured, revisingTheDriver, history.PostgresKey},
		"PostgreSQL's writes":       {"postgres", "set", nil, revisingTheDriver, ""},
		"another store's lists":     {"etcd", "list", nil, revisingTheDriver, ""},
		"Consul's locks":            {"consul", "lock", nil, takingNativeLocks("lock"), history.ConsulLockKey},
		"Consul's elections":        {"consul", "election", nil, takingNativeLocks("election"), history.ConsulLockKey},
		"Consul's writes":           {"consul", "set", nil, revisingTheDriver, ""},
		"a memory limit":            {"etcd", "set", nil, limitingMemory, history.MemoryScopeKey},
	} {
		// measure returns the nights from `first` on, with an upgrade in one of them.
		measure := func(t *testing.T, first, last, upgrade int) comparison.Measured {
			job := comparisontest.Nightly{Nights: last + 1, Repeats: repeats, Ops: []string{c.op}, Plant: func(night int, r *comparisontest.Record) {
				r.Store = c.store
				if c.plant != nil {
					c.plant(r)
				}
				if night >= slowFrom {
					comparisontest.SlowTail(r, 2)
				}
			}}
			m := comparisontest.Measured(t, job.Records()[first*repeats:])
			m.Designs = map[int64]comparison.RunDesign{}
			for i := range m.Runs {
				c.release(&m, &m.Runs[i], &m.Summaries[i], int(m.Runs[i].Experiment) > upgrade)
			}
			return m
		}
		for when, upgrade := range map[string]int{"upgraded then": slowFrom, "upgraded before": 0, "never upgraded": nights} {
			t.Run(name+"/"+when, func(t *testing.T) {
				blamed := c.key == "" || upgrade != slowFrom
				h := comparisontest.HistoryOf(t, measure(t, 0, nights-1, upgrade), difference.Criteria{}, threshold)
				if len(h.Series) != 1 || len(h.Changes) != 1 {
					t.Fatalf("%d series and %d changes", len(h.Series), len(h.Changes))
				}
				change := h.Changes[0]
				if change.Regression != blamed || !blamed && change.Events[0].Key != c.key {
					t.Error(comparisontest.DescribeChange(change))
				}
				if (h.Verdict.Status == verdict.Regression) != blamed {
					t.Errorf("the history's gate says %s", h.Verdict.Status)
				}
				g := gateOfTwoNights(t, measure(t, slowFrom-1, slowFrom, upgrade), threshold)
				aligned := c.key == history.WatchStartKey
				if (len(g.With(gate.Regressed)) > 0) != blamed || (len(g.Unjudged) > 0) != (!blamed && !aligned) {
					t.Errorf("the gate of two nights judges %v, but not %q", g.Results, g.Unjudged)
				}
			})
		}
	}
}

func gateOfTwoNights(t *testing.T, m comparison.Measured, text string) *gate.Gate {
	t.Helper()
	threshold, err := difference.ParseThreshold(text)
	if err != nil {
		t.Fatal(err)
	}
	c, err := comparison.Aggregate(m)
	if err != nil {
		t.Fatal(err)
	}
	side := func(run int64) int { return 2 * int(run-m.Runs[0].ID) / len(m.Runs) }
	all, err := difference.Between(c, "before", "after", []string{"experiment"}, side)
	if err != nil {
		t.Fatal(err)
	}
	return gate.Of(difference.Criteria{Thresholds: []comparison.Threshold{threshold}}, all)
}
