package sizing

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/archive/evidence"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestClientsAreNotBackWhileALockHangs(t *testing.T) {
	const timeout, outage = 5 * time.Second, time.Second
	for name, c := range map[string]struct {
		ops         []string
		ended, back time.Duration
	}{
		"a request times out":              {[]string{"get", "lock"}, timeout, outage},
		"a lock hangs":                     {[]string{"get", "lock"}, 40 * time.Second, 35 * time.Second},
		"an unknown operation hangs":       {nil, 40 * time.Second, 35 * time.Second},
		"a request waits in the generator": {[]string{"get", "set", "watch"}, 20 * time.Second, outage},
	} {
		r := &targetcheck.CheckedRun{ComparedRun: &comparison.ComparedRun{Run: &record.Run{}, Setup: &driver.Setup{Timeout: timeout}}, Account: &record.Account{}}
		for _, op := range c.ops {
			r.Account.Summaries = append(r.Account.Summaries, record.Summary{Op: op})
		}
		r.Counted = &evidence.Record{Failovers: []evidence.Failover{{Observed: time.Minute, Disrupted: c.ended}}}
		got := clientImpact(r, record.Fault{}, targetcheck.Outage{Duration: outage}, time.Second)
		if got.Back != c.back || got.AtLeast {
			t.Errorf("%s: %+v, want back in %v", name, got, c.back)
		}
	}
}
