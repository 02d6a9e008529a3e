package executor

import (
	"context"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// lateCluster offers TLS. If it recovers, it answers once an inspection has waited for it.
type lateCluster struct {
	Preparer
	recovers, answers bool
}

func (c *lateCluster) Prepare(context.Context, driver.Setup) (driver.Guarantees, int, error) {
	return driver.Guarantees{TLS: c.answers, Provisional: !c.answers}, 0, nil
}

func (c *lateCluster) Inspect(context.Context, driver.Setup, bool) (protocol.Inspection, error) {
	c.answers = c.recovers
	return protocol.Inspection{}, nil
}

func TestARunHasNoProvisionalGuarantees(t *testing.T) {
	for _, recovers := range []bool{true, false} {
		g, _, err := declare(t.Context(), &lateCluster{recovers: recovers}, driver.Setup{External: true})
		if (err == nil) != recovers || g.TLS != recovers {
			t.Errorf("the cluster recovers: %t; got TLS %t, %v", recovers, g.TLS, err)
		}
	}
}
