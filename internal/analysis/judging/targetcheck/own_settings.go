package targetcheck

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// SettingLimit returns an obstacle if nodes broke down at a limit with which benchctl had started them.
func (r *CheckedRun) SettingLimit() judge.Obstacle {
	switch {
	case r.Setup.External:
	case r.brokeDownWith("too many open files"):
		return judge.TooFewFiles()
	case r.Setup.Bulk: // a bulk fill measures how much data fits within those limits
	case r.ReservedMemory() != "" && (r.brokeDownWith("java heap space") || r.brokeDownWith("gc overhead limit")):
		return judge.HeapTooSmall(r.Store + "." + r.ReservedMemory())
	case r.brokeDownWith(driver.ErrNoSpace.Error()) && len(r.Account.Faults) == 0: // a fault may fill the disk on purpose
		return judge.TooLittleStorage()
	}
	return judge.Obstacle{}
}

// reservationLimit returns an obstacle if a smaller heap might meet a missed target on memory.
func (r *CheckedRun) reservationLimit(t target.Target) judge.Obstacle {
	if t.Metric.Name != metric.Memory || r.ReservedMemory() == "" {
		return judge.Obstacle{}
	}
	return judge.HeapTooLarge(r.Store + "." + r.ReservedMemory())
}

// brokeDownWith reports whether the run failed or lost a node with a message, given in lower case.
// Only the servers' own words say why they did.
func (r *CheckedRun) brokeDownWith(message string) bool {
	quotes := func(text string) bool { return strings.Contains(strings.ToLower(text), message) }
	exited := func(w record.Warning) bool { return w.Code == warning.NodeExited.Code && quotes(w.Message) }
	return r.State == record.Failed && quotes(r.Account.Error) || slices.ContainsFunc(r.WarningDetails, exited)
}
