package sizing

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/archive/evidence"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestClientsAreNotBackWhileALockHangs(t *testing.T) {
	const timeout, outage = 5 * time.Second, time.Second
	for name, c := range map[string]struct{ ended, back time.Duration }{
		"a request times out": {timeout, outage},
		"a lock hangs":        {40 * time.Second, 35 * time.Second},
	} {
		r := &targetcheck.Run{Run: &comparison.Run{Run: &record.Run{}, Setup: &driver.Setup{Timeout: timeout}}, Account: &record.Account{}}
		r.Counted = &evidence.Run{Failovers: []evidence.Failover{{Observed: time.Minute, Disrupted: c.ended}}}
		got := clientImpact(r, record.Fault{}, targetcheck.Outage{Duration: outage}, time.Second)
		if got.Back != c.back || got.AtLeast {
			t.Errorf("%s: %+v, want back in %v", name, got, c.back)
		}
	}
}
