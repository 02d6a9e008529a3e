package conformance

import (
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// The bytes that a case may use on an existing cluster.
const (
	usualSpace     = 1 << 20   // what a case is assumed to need, besides a very large value
	unknownSpace   = 4 << 20   // if the limit or the usage is unknown
	unlimitedSpace = 256 << 20 // if the store has no limit of its own
	fullPercent    = 80        // of a known limit
)

// reasonToSkip inspects an existing cluster, and returns why a case must not run there, or "".
func (t *trial) reasonToSkip(c testCase, allowed []load.Effect) string {
	if !t.claims.setup.External {
		return ""
	}
	cluster, err := t.plugin.Inspect(t.ctx, t.claims.setup, len(c.effects) > 0)
	if err != nil {
		t.failf("%v", err)
	}
	if forbidden := cluster.Forbidden(c.effects, allowed); len(forbidden) > 0 {
		return cluster.WhyShared("the cluster") + ", and " + warning.NotAllowed(string(forbidden[0]))
	}
	watchEffect := ""
	if c.function == Watch || c.watches {
		watchEffect = t.claims.description.WatchEffect
	}
	if refused, reasons := protocol.Unallowed(cluster.HazardsOf(true, watchEffect), allowed); len(refused) > 0 {
		return reasons + ", and " + warning.NotAllowed(string(refused[0]))
	}
	needed := int64(usualSpace)
	if c.large != nil {
		needed += int64(float64(c.large(t.claims)) * (max(cluster.WriteCost.Copies, 1) + cluster.WriteCost.RecentCopies))
	}
	if free, why := freeSpace(cluster.Space); needed > free {
		return fmt.Sprintf("the case may need %.1f MiB, but may use only %.1f MiB because %s", float64(needed)/(1<<20), float64(free)/(1<<20), why)
	}
	return ""
}

// freeSpace returns how many bytes a case may use, and the reason for that amount.
func freeSpace(space *driver.Space) (bytes int64, why string) {
	switch {
	case space != nil && space.Limit > 0:
		return max(space.Limit/100*fullPercent-space.Used, 0), fmt.Sprintf("more would exceed %d %% of the cluster's storage limit", fullPercent)
	case space != nil && space.Unlimited:
		return unlimitedSpace, "the cluster has no storage limit of its own"
	}
	return unknownSpace, "the cluster's free storage is unknown"
}
