package historygate_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// defaults is what one night of a job of etcd and NATS measured, and which of that benchctl chose.
type defaults struct {
	reads   driver.Consistency
	timeout string // of etcd
	paired  bool
	record.Invocation
}

func gateOfNights(t *testing.T, nights []defaults) *verdict.Verdict {
	t.Helper()
	n := comparisontest.Nightly{Nights: len(nights), Series: 7, Plant: func(night int, r *comparisontest.Record) {
		r.Reads = cmp.Or(nights[night].reads, driver.Linearizable)
		r.Paired = nights[night].paired
		if r.Store == "etcd" {
			r.Options = map[string]string{"session-timeout": cmp.Or(nights[night].timeout, "5s")}
		}
	}}
	m := comparisontest.Measured(t, n.Records())
	for i, night := range nights {
		night.Experiment = int64(i + 1)
		night.Command = cmp.Or(night.Command, "job")
		m.Invocations = append(m.Invocations, night.Invocation)
	}
	return comparisontest.HistoryOf(t, m, difference.Criteria{}, "p99>+20%").Verdict
}

func TestAGateNamesTheFlagsThatUndoNewDefaults(t *testing.T) {
	const reads, timeout = record.ReadsSetting, "etcd.session-timeout"
	chose := func(settings map[string]string) record.Invocation { return record.Invocation{FairChoice: settings} }
	both := defaults{reads: driver.Sequential, timeout: "10s", Invocation: chose(map[string]string{reads: "sequential", timeout: "10s"})}
	decided := both
	decided.paired = true
	decided.RepeatsByDefault = true
	for name, c := range map[string]struct {
		old, next defaults
		flags     string // empty if the series continue
	}{
		"the read mode":      {defaults{}, defaults{reads: driver.Sequential, Invocation: chose(map[string]string{reads: "sequential"})}, "--fair=false"},
		"an option":          {defaults{}, defaults{timeout: "10s", Invocation: chose(map[string]string{timeout: "10s"})}, "--fair=false"},
		"also the repeats":   {defaults{}, decided, "--fair=false --repeat 1"},
		"only the repeats":   {both, decided, "--repeat 1"},
		"a further setting":  {defaults{reads: driver.Sequential}, both, "--fair=false --reads sequential"},
		"the same choice":    {defaults{reads: driver.Sequential, timeout: "10s"}, both, ""},
		"the user's setting": {defaults{}, defaults{timeout: "10s"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			nights := append(slices.Repeat([]defaults{c.old}, 12), c.next)
			v := gateOfNights(t, nights)
			text := strings.Join(slices.Concat(v.Obstacles, v.Notes), "\n")
			if c.flags == "" {
				if v.Status != verdict.Pass || strings.Contains(text, "--fair") {
					t.Errorf("%s: %s", v.Status, text)
				}
				return
			}
			if v.Status != verdict.NotJudged || !strings.Contains(text, "`"+c.flags+"`") {
				t.Errorf("%s, want the flags %s: %s", v.Status, c.flags, text)
			}
			pinned := c.old
			pinned.Invocation = record.Invocation{Command: "job with the flags"}
			if v = gateOfNights(t, append(nights, pinned)); v.Status != verdict.Pass {
				t.Errorf("with the flags: %s: %q", v.Status, v.Obstacles)
			}
		})
	}
}
