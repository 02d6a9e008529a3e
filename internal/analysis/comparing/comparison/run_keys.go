package comparison

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// WorkloadHashKey is an internal key that identifies a workload definition exactly.
const WorkloadHashKey = "workload-sha256"

// OccasionKey is the key that identifies a point in a history. Its value is the experiment
// for a measured run. For an imported run it is the start time, because one import can
// hold results from many dates.
const OccasionKey = "occasion"

// PluginKey identifies a build of a plugin. It can be selected and compared, but a rebuilt plugin
// does not start a new series.
const PluginKey = "plugin"

// loadKey is an internal key that identifies a workload without its faults.
const loadKey = "load"

// PromiseKey is the key whose value describes the guarantees that a run's workload
// depends on.
const PromiseKey = "promise"

// Value returns the run's value of a key.
func (r *ComparedRun) Value(key string) string {
	switch key {
	case "store":
		return r.Store
	case "nodes":
		if r.Nodes == 0 {
			return "" // an imported run whose source gives no node count
		}
		return strconv.Itoa(r.Nodes)
	case "threads":
		if r.Threads == 0 {
			return ""
		}
		return strconv.Itoa(r.Threads)
	case "generators":
		return strconv.Itoa(max(1, r.Generators))
	case "workload":
		return r.Workload
	case "workload-version":
		return strconv.Itoa(r.WorkloadVersion)
	case "hosts":
		return strings.Join(r.Setup.Hosts, ",")
	case "endpoints":
		if !r.Setup.External {
			return ""
		}
		return strings.Join(slices.Sorted(slices.Values(r.Setup.Endpoints)), ",")
	case history.GroupTimeKey:
		return r.groupTimeRule()
	case history.WarmUpKey:
		return r.warmUp()
	case history.WatchStartKey:
		return string(r.WatchStart)
	case history.MemoryScopeKey:
		return r.memoryScope()
	case history.PostgresKey:
		return r.postgresDriver()
	case history.ConsulLockKey:
		return r.consulLock()
	case history.PlacementKey:
		return r.placement()
	case selection.Paired:
		return strconv.FormatBool(r.Setup.Paired)
	case selection.Profile:
		return profiled(r.Setup.Profile)
	case selection.Without:
		return strings.Join(r.Setup.Without, "+")
	case "promised":
		return string(r.Reads())
	case PluginKey:
		return r.PluginSHA256[:min(12, len(r.PluginSHA256))]
	case "machine":
		return strconv.FormatInt(r.Machine, 10)
	case "controller":
		return strconv.FormatInt(r.controller, 10)
	case "filesystem":
		return r.Filesystem
	case hardware.MountKey:
		return r.mount
	case hardware.SeveralMountsKey:
		if !r.severalMounts {
			return ""
		}
		return "true"
	case "durability":
		return string(r.Guarantees.Durability)
	case "held-by":
		return string(r.Guarantees.HeldBy)
	case PromiseKey:
		return r.Promise
	case "store-version":
		return r.StoreVersion
	case "plugin-version":
		return r.PluginVersion
	case selection.Origin:
		if r.Origin == nil {
			return selection.Measured
		}
		return string(r.Origin.Kind)
	case "state":
		return string(r.State)
	case selection.InvalidRun:
		return strconv.FormatBool(r.State == record.Complete && r.invalid)
	case "lost":
		return strconv.Itoa(r.LostNodes)
	case selection.Fault:
		return r.faultKinds()
	case loadKey:
		return r.load
	case "run":
		return strconv.FormatInt(r.ID, 10)
	case "experiment":
		return strconv.FormatInt(r.Experiment, 10)
	case selection.Started:
		return r.StartedAt.UTC().Format(time.RFC3339Nano)
	case OccasionKey:
		if r.Origin != nil {
			return r.Value(selection.Started)
		}
		return r.Value("experiment")
	case WorkloadHashKey:
		return r.WorkloadSHA256
	}
	if d := dimension.Find(key); d != nil {
		return d.Of(r.Setup)
	}
	return cmp.Or(r.Given().Value(key), r.impliedOptions[key])
}

// profiled returns the value of the key selection.Profile.
func profiled(kinds []driver.ProfileKind) string {
	if len(kinds) == 0 {
		return selection.NotProfiled
	}
	names := moreslices.Map(kinds, func(kind driver.ProfileKind) string { return string(kind) })
	return strings.Join(names, "+")
}

// placement says how the run's clients were assigned to its nodes.
func (r *ComparedRun) placement() string {
	if r.Setup.ByRole && !warning.LeaderUnknown.IsIn(r.Run) {
		return "leader first"
	}
	return "node-1 first"
}

// Given returns the run's parameters, options, environment variables and labels.
func (r *ComparedRun) Given() selection.Given {
	return selection.Given{Params: r.Params, Options: r.Setup.Options, Env: r.Setup.Env, Labels: r.Labels}
}
