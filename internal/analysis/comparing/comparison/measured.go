package comparison

import (
	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Measured is the input of a comparison.
type Measured struct {
	Runs         []record.Run // the selected runs
	Verified     map[int64]record.Result
	Sampled      map[int64]record.Coverage // runs in which read-back checked only a sample
	Violations   map[int64][]string
	Unsettled    map[int64]bool   // runs that were not measured at steady state
	Summaries    []record.Summary // not necessarily grouped by run
	Failures     []record.Failure
	Environments map[int64]record.Environment    // all environments in the archive
	Definitions  map[string]*workload.Definition // by SHA-256; omits definitions that cannot be parsed
	Offered      map[int64]map[string]record.Offered
	Faults       []record.Fault                   // in order of injection
	Costs        map[int64]map[string]record.Cost // by run and phase, if requested
	Latency      bool                             // the summaries have percentiles
	Metrics      []string                         // compared in addition to the default ones
	Keep         func(*Row) bool                  // a filter for operations; nil keeps all
	Lost         bool                             // also compare runs that lost nodes
	Incomplete   bool                             // compare runs in any state
	Alike        bool                             // merge workloads that differ only in their faults
	Damaged      []string                         // further warnings, about selected runs that are missing from the Runs field

	// Groups holds the client groups by run and phase. The Summaries of such a run are those
	// of its groups.
	Groups map[int64]map[string][]record.Group
	// Values holds the per-phase values by run, if a metric needs them.
	Values map[int64][]record.PhaseValue
	// Acceptances holds the levels that users accepted in a history, the oldest first.
	Acceptances []record.Acceptance
	// Invocations holds the commands of all experiments in the archive, the oldest first.
	Invocations []record.Invocation
	// RemoteHosts holds the hosts of all runs in the archive that used a remote host, by run.
	RemoteHosts map[int64][]record.Host

	ShownAs  *storename.Sides
	Corrupt  []CorruptRun
	evidence map[int64][]record.PhaseValue // by run; a run without any uses Values
	NodeCPU  map[int64][]record.PhaseValue // by run, recorded or derived; if nil, Values is used
	Servers  ServerReadings
	Designs  map[int64]RunDesign // by run
	Required *Requirements       // nil if no target is required
	// impliedOptions holds the result of storeoption.Implied.
	impliedOptions map[int64]map[string]string
	// Renamings holds the names of old imported results, by run.
	Renamings map[int64]imported.Renamings
	// UsedBefore holds the skipped rows whose operation has an earlier result, by run.
	UsedBefore map[int64]bool
	// leaderChanges holds the readings of that server metric, by run.
	leaderChanges map[int64]record.ServerReadings
	// Unaggregated omits series, estimates and caveats. A history forms its own series.
	Unaggregated bool
	OverTime     history.Tables // the tables that a history describes
	Requested    runchoice.Request
	UserOrder    UserOrder
	Gated        bool // the thresholds of a query apply
	// TwoSelections is set if two selections are compared. Package results then adds no history, so the survey
	// itself checks whether a contradiction between experiments is a change that a history lists.
	TwoSelections bool
	// JobScope and SetupScope are those of a history gate's selection, for the keys of history.NamesJob
	// and history.NamesSetup.
	JobScope, SetupScope history.Scope
	// FindChanges finds the changes in a workload whose runs belong to several experiments.
	FindChanges func(*Workload) LevelChanges
}

// UserOrder records the order in which the user gave the values of keys.
type UserOrder struct {
	Selections  []*selection.Expression
	Experiments map[int64]record.Experiment // with their commands and plans
}
