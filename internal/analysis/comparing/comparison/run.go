package comparison

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// ComparedRun is a run with its JSON documents decoded. Runs with identical documents share the decoded
// values.
type ComparedRun struct {
	*record.Run
	Setup      *driver.Setup
	Guarantees *driver.Guarantees
	Verified   record.Result // empty if verification was skipped or interrupted
	Faults     []record.Fault

	ComparedIn    *Workload              // nil unless the run is compared
	prototype     *ComparedRun           // see ComparedRun.Configured
	Series        string                 // the name of the run's series in that workload
	Used          Usage                  // the guarantees that the workload depends on
	load          string                 // identifies the workload without its faults; set if Measured.Alike
	declared      string                 // all guarantees
	Promise       string                 // the guarantees that the workload uses
	known         bool                   // whether those guarantees are known
	Machine       int64                  // the lowest ID among environments that differ only in the filesystem, or bed.Number
	Bed           *testbed.Bed           // nil unless the run used a remote host
	Host          *history.Host          // describes the machine
	cores         int                    // the number of cores that benchctl could use; 0 if unknown
	Filesystem    string                 // the filesystem of the nodes' data; empty if no node stores any
	GroupIndex    int                    // scratch index of the run's current group
	Sample        *record.Coverage       // nil unless read-back checked only a sample
	Violations    []string               // the violated guarantees, such as read-back
	Costs         map[string]record.Cost // by phase
	Servers       *ServerMetricValues    // shared by all runs
	Offered       map[string]record.Offered
	groups        map[string][]record.Group // the client groups, by phase
	groupTimes    groupTimes
	WatchStart    WatchStart      // as measured; a comparison may use another: see Workload.WatchStart
	listsOrLeases bool            // some operation lists keys or needs a lease
	HasGroups     bool            // the rows have client groups
	achieved      map[Part]rates  // by fixed-rate phase or client group
	invalid       bool            // some measured result is invalid
	distrusted    bool            // see distrustViolators
	controller    int64           // the number of the machine that ran benchctl
	rejected      bool            // see Comparison.RestoreSeverities
	Copied        bool            // both archives of a gate have the run, and the candidate has newer ones
	InBaseline    bool            // a gate's candidate shares the run with the baseline's archive
	Unsettled     bool            // the run was not measured at steady state
	measured      bool            // the run is compared, and has an operation in a measured phase
	phases        map[string]bool // the measured phases; nil unless the run has warnings
	Ceilings      []string        // the phases whose rate search ended at its ceiling
	Timeouts      []record.Failure
	TimedOut      []string // the phases in which operations timed out

	mount         string // see separateDisks
	severalMounts bool

	recipeTimedOut []string              // the phases in which recipes timed out
	leaderChanges  record.ServerReadings // empty unless the run has faults
	impliedOptions map[string]string     // by key, the defaults of options that the driver gained later
	Renamings      imported.Renamings
	StoredWarnings []record.Warning // as archived, whereas a comparison may revise WarningDetails

	PhaseValues []record.PhaseValue // nil unless a metric needs them
	nodeCPU     []record.PhaseValue // see ComparedRun.valuesWithNodeCPU
	evidence    []record.PhaseValue // for Series.Limit; see Measured.ReadEvidence
	Invocation  *record.Invocation  // nil if unknown
	Acceptances []record.Acceptance // those that name the run, unless they were withdrawn
	Peers       *selectedResults    // nil unless the run is a skipped row
	RunDesign
	shown *storename.Sides // nil unless the run was read from a source
}

var _ storename.ShownRun = (*ComparedRun)(nil)

// Shown returns the user's order and names of sides.
func (r *ComparedRun) Shown() storename.Sides {
	if r.shown == nil {
		return storename.Sides{}
	}
	return *r.shown
}

// Usable reports whether a run has a result. One that measured nothing has none, unless its phases
// were omitted on purpose.
func (r *ComparedRun) Usable() bool {
	if r.LostNodes > 0 && r.ComparedIn == nil {
		return false
	}
	return r.State == record.Complete && (r.measured || len(r.OmittedPhases()) > 0)
}

// Reads returns the read consistency that the driver declared, or else the requested
// consistency.
func (r *ComparedRun) Reads() driver.Consistency { return cmp.Or(r.Guarantees.Reads, r.Setup.Reads) }

// SharesConnections reports whether the run's threads shared their connections.
func (r *ComparedRun) SharesConnections() bool {
	return r.Value(dimension.SharingKey) != dimension.NoSharing && r.Guarantees.SharedConnections > 0
}

// SharesCores reports whether the test bed made the nodes compete for cores. A single embedded node
// shares the cores with its client in production too.
func (r *ComparedRun) SharesCores() bool {
	if !r.nodesHere() || r.hasOwnCPU() {
		return false
	}
	loadIsHere := len(r.Setup.Hosts) == 0 || slices.Contains(r.Setup.Hosts, "local")
	return r.Nodes > 1 || loadIsHere && !r.InProcess()
}

// Latencies returns the emulated latencies of the run's disks and network.
func (r *ComparedRun) Latencies() hardware.Latencies {
	return hardware.Parse(r.Setup.Disk, r.Setup.Fsync, r.Setup.Distance)
}

// BackgroundOn returns the fraction of a host's cores that other processes and CPU steal took in a phase.
func (r *ComparedRun) BackgroundOn(host, phase string) (fraction float64) {
	for _, w := range r.WarningDetails {
		if IsInterference(w.Code) && w.Phase == phase && cmp.Or(w.Strings["host"], testbed.Controller) == host {
			fraction += w.Numbers["fraction"]
		}
	}
	return fraction
}

// StaysDownIn reports whether the store acknowledged no write after a fault of a phase.
func (r *ComparedRun) StaysDownIn(phase string) bool {
	return slices.ContainsFunc(r.Faults, func(f record.Fault) bool { return f.Phase == phase && f.Recovery != nil && f.Recovery.FirstAck == nil })
}

// TimedOutWithoutFaults reports whether operations timed out in a phase that had no faults.
func (r *ComparedRun) TimedOutWithoutFaults(phase string) bool {
	return slices.Contains(r.TimedOut, phase) && !r.HasFaultsIn(phase)
}

// Warned returns the run's first warning with one of the codes, or the zero Warning.
func (r *ComparedRun) Warned(codes ...string) record.Warning {
	if i := slices.IndexFunc(r.WarningDetails, func(w record.Warning) bool { return slices.Contains(codes, w.Code) }); i >= 0 {
		return r.WarningDetails[i]
	}
	return record.Warning{}
}

// DataInMemory reports whether some node kept its data on a filesystem in memory.
func (r *ComparedRun) DataInMemory() bool { return r.Warned(warning.DataInMemory.Code).Code != "" }

// FilledDataDir reports whether the run was warned of a full data directory.
func (r *ComparedRun) FilledDataDir() bool { return r.Warned(warning.DataDirFull.Code).Code != "" }

// OfSizing reports whether a run belongs to a sizing experiment.
func (r *ComparedRun) OfSizing() bool { return r.Params[ramp.Param] != "" }

// HasFaultsIn reports whether a fault was injected in a phase.
func (r *ComparedRun) HasFaultsIn(phase string) bool {
	return slices.ContainsFunc(r.Faults, func(f record.Fault) bool { return f.Phase == phase })
}

// HasNonVoters reports whether the cluster has members that the node count omits, such as observers.
func (r *ComparedRun) HasNonVoters() bool {
	return r.Guarantees != nil && testbed.NonVoters(r.Run, r.Guarantees) != ""
}
