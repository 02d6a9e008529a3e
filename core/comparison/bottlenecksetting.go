package comparison

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/target"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// settingLimit returns an obstacle if nodes broke down at a limit with which benchctl had started them.
func (r *targetRun) settingLimit() gate.Obstacle {
	switch {
	case r.Setup.External:
	case r.brokeDownWith("too many open files"):
		return gate.TooFewFiles()
	case r.Setup.Bulk: // a bulk fill measures how much data fits within those limits
	case r.ReservedMemory() != "" && (r.brokeDownWith("java heap space") || r.brokeDownWith("gc overhead limit")):
		return gate.HeapTooSmall(r.Store + "." + r.ReservedMemory())
	case r.brokeDownWith(driver.ErrNoSpace.Error()) && len(r.account.Faults) == 0: // a fault may fill the disk on purpose
		return gate.TooLittleStorage()
	}
	return gate.Obstacle{}
}

// reservationLimit returns an obstacle if a smaller heap might meet a missed target on memory.
func (r *targetRun) reservationLimit(t target.Target) gate.Obstacle {
	if t.Metric.Name != metric.Memory || r.ReservedMemory() == "" {
		return gate.Obstacle{}
	}
	return gate.HeapTooLarge(r.Store + "." + r.ReservedMemory())
}

// brokeDownWith reports whether the run failed or lost a node with a message, given in lower case.
// Only the servers' own words say why they did.
func (r *targetRun) brokeDownWith(message string) bool {
	quotes := func(text string) bool { return strings.Contains(strings.ToLower(text), message) }
	exited := func(w record.Warning) bool { return w.Code == warning.NodeExited.Code && quotes(w.Message) }
	return r.State == record.Failed && quotes(r.account.Error) || slices.ContainsFunc(r.WarningDetails, exited)
}
