package comparison_test

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// compareLimited compares records after `limit` has changed each run and its setup.
func compareLimited(t *testing.T, records []comparisontest.Record, limit func(*record.Run, *driver.Setup)) *concluded.Comparison {
	t.Helper()
	m := comparisontest.Measured(t, records)
	for i := range m.Runs {
		var setup driver.Setup
		err := json.Unmarshal(m.Runs[i].Setup, &setup)
		if err != nil {
			t.Fatal(err)
		}
		limit(&m.Runs[i], &setup)
		m.Runs[i].Setup, err = json.Marshal(setup)
		if err != nil {
			t.Fatal(err)
		}
	}
	c, err := concluded.OfRead(reader.Of(m))
	if err != nil {
		t.Fatal(err)
	}
	c.Summarize(nil, nil)
	return c
}

func onTheRealDisk(nodes ...int) []comparisontest.Record {
	records := comparisontest.OverDisks(rand.New(rand.NewPCG(1, 2)), 0.01, nodes, comparisontest.WaitingStore{Base: 0.3, Syncs: 5})
	return slices.DeleteFunc(records, func(r comparisontest.Record) bool { return r.Fsync != "0s" })
}

func TestNodesShareNoCoresIfTheirQuotasFit(t *testing.T) {
	records := comparisontest.Changed(onTheRealDisk(1, 3), func(r *comparisontest.Record) {
		r.Values = map[string]float64{metric.CPUBusy: 0.4, metric.CPUThrottled: 0.95}
	})
	for fit, want := range map[bool]int{true: 0, false: 2} {
		c := compareLimited(t, records, func(r *record.Run, s *driver.Setup) {
			s.NodeCPU = "0.2"
			if !fit && r.Nodes == 3 {
				warning.Add(r, warning.QuotasExceedCores.New(warning.Float("quotas", 3), warning.Cores(2)))
			}
		})
		w := c.Workloads[0]
		if w.Summary.Findings.SharedCores != want || w.Series[0].Limit() != string(hardware.Quota) {
			t.Errorf("fit %t: %d shared cores, limited by %s", fit, w.Summary.Findings.SharedCores, w.Series[0].Limit())
		}
	}
}

func TestAMemoryKillIsStatedWithItsLimit(t *testing.T) {
	for name, killed := range map[string]func(repeat int) bool{
		"some runs": func(repeat int) bool { return repeat < 2 },
		"all runs":  func(int) bool { return true },
	} {
		c := compareLimited(t, onTheRealDisk(1), func(r *record.Run, s *driver.Setup) {
			s.NodeMemory = "1GiB"
			if killed(r.Repeat) {
				s.NodeMemory = "48MiB"
				r.State = record.Failed
				warning.Add(r, warning.NodeOutOfMemory.New(warning.String("limit", s.NodeMemory)))
			}
		})
		said := []string{c.WhyEmpty()}
		if len(c.Workloads) > 0 {
			said = c.Workloads[0].LeftOut
		}
		if len(said) != 1 || !strings.Contains(said[0], "48MiB") {
			t.Errorf("%s: %q", name, said)
		}
	}
}

func TestARepeatDoesNotClearAMemoryKill(t *testing.T) {
	for _, killed := range []bool{true, false} {
		records := onTheRealDisk(1)[:2] // two attempts at position 0
		c := compareLimited(t, records, func(r *record.Run, s *driver.Setup) {
			s.NodeMemory = "48MiB"
			if r.ID == records[0].Run {
				r.State = record.Failed
			}
			if r.State == record.Failed && killed {
				warning.Add(r, warning.NodeOutOfMemory.New(warning.String("limit", s.NodeMemory)))
			}
		})
		v := verdict.Judgement{Attempts: verdict.CountAttempts(c.Comparison, 1)}.Verdict()
		if strings.Contains(strings.Join(v.Obstacles, " "), "48MiB") != killed || killed && v.Status == verdict.Pass {
			t.Errorf("killed %t: %s, %q", killed, v.Status, v.Obstacles)
		}
	}
}
