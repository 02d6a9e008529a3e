package comparison

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// HadLiveClients reports whether the row's phase opened live clients, or tried to.
func (r *Row) HadLiveClients() bool {
	return slices.ContainsFunc(warning.OfRun(r.Run.Run), func(w record.Warning) bool {
		return w.Phase == r.Phase && (w.Code == warning.LiveClients.Code || w.Code == warning.SessionsRefused.Code || w.Code == warning.GeneratorLimit.Code)
	})
}

// StaysDownIn reports whether the store acknowledged no write after a fault of a phase.
func (r *Run) StaysDownIn(phase string) bool {
	return slices.ContainsFunc(r.Faults, func(f record.Fault) bool { return f.Phase == phase && f.Recovery != nil && f.Recovery.FirstAck == nil })
}

func (r *Row) ErrorsUnknown() bool { return r.Run != nil && metric.ErrorsUnknown(r.Run.Run, r.Summary) }

// This file relates results to the emulated latencies.

func (r *Run) Latencies() hardware.Latencies {
	return hardware.Parse(r.Setup.Disk, r.Setup.Fsync, r.Setup.Distance)
}

// Run is a run with its JSON documents decoded. Runs with identical documents share the decoded
// values.
type Run struct {
	*record.Run
	Setup      *driver.Setup      `json:"-"` // JSON output uses the archived documents instead
	Guarantees *driver.Guarantees `json:"-"`
	Verified   record.Result      `json:"verified,omitempty"` // empty if verification was skipped or interrupted
	Faults     []record.Fault     `json:"-"`

	ComparedIn *Workload                 `json:"-"` // nil unless the run is compared
	prototype  *Run                      // see Run.Configured
	Series     string                    `json:"-"` // the name of the run's series in that workload
	Used       Usage                     `json:"-"` // the guarantees that the workload depends on
	load       string                    // identifies the workload without its faults; set if Measured.Alike
	declared   string                    // all guarantees
	Promise    string                    `json:"-"` // the guarantees that the workload uses
	known      bool                      // whether those guarantees are known
	Machine    int64                     `json:"-"` // the lowest ID among environments that differ only in the filesystem, or bed.Number
	Bed        *testbed.Bed              `json:"-"` // nil unless the run used a remote host
	Host       *history.Host             `json:"-"` // describes the machine
	cores      int                       // that the machine lets benchctl use; 0 if unknown
	Filesystem string                    `json:"-"` // the filesystem of the nodes' data; empty if no node stores any
	GroupIndex int                       `json:"-"` // scratch index of the run's current group
	Sample     *record.Coverage          `json:"-"` // nil unless read-back checked only a sample
	Costs      map[string]record.Cost    `json:"-"` // by phase
	Servers    *ServerMetricValues       `json:"-"` // shared by all runs
	Offered    map[string]record.Offered `json:"-"`
	groups     map[string][]record.Group // the client groups, by phase
	groupTimes groupTimes
	HasGroups  bool             `json:"-"` // the rows have client groups
	achieved   map[Part]float64 // throughput of all operations, by fixed-rate phase or client group
	controller int64            // the number of the machine that ran benchctl
	rejected   bool             // see Comparison.restoreSeverities
	Copied     bool             `json:"-"` // see difference.CopiedRuns
	InBaseline bool             `json:"-"` // a gate's candidate shares the run with the baseline's archive
	Unsettled  bool             `json:"-"` // the run was not measured at steady state
	measured   bool             // the run is compared, and has an operation in a measured phase
	phases     map[string]bool  // the measured phases; nil unless the run has warnings
	Ceilings   []string         `json:"-"` // the phases whose rate search ended at its ceiling
	Timeouts   []record.Failure `json:"-"`
	TimedOut   []string         `json:"-"` // the phases in which operations timed out

	mount         string // see separateDisks
	severalMounts bool

	recipeTimedOut []string              // the phases in which recipes timed out
	leaderChanges  record.ServerReadings // empty unless the run has faults
	impliedOptions map[string]string     // by key, the defaults of options that the driver gained later
	Renamings      imported.Renamings    `json:"-"`
	StoredWarnings []record.Warning      `json:"-"` // as archived, whereas a comparison may revise WarningDetails

	PhaseValues []record.PhaseValue `json:"-"` // nil unless a metric needs them
	nodeCPU     []record.PhaseValue // see Run.valuesWithNodeCPU
	evidence    []record.PhaseValue // for Series.Limit; see Measured.ReadEvidence
	Invocation  *record.Invocation  `json:"-"` // nil if unknown
	Acceptances []record.Acceptance `json:"-"` // those that name the run, unless they were withdrawn
	Peers       *selectedResults    `json:"-"` // nil unless the run is a skipped row
	RunDesign
	shown *storename.Sides // nil unless the run was read from a source
}

var _ storename.ShownRun = (*Run)(nil)

// Shown returns the user's order and names of sides.
func (r *Run) Shown() storename.Sides {
	if r.shown == nil {
		return storename.Sides{}
	}
	return *r.shown
}

// Row is one operation of a measured phase of a run, or of one client group in that phase.
type Row struct {
	*Run
	*record.Summary
}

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

// profiled returns the value of the key selection.Profile.
func profiled(kinds []driver.ProfileKind) string {
	if len(kinds) == 0 {
		return selection.NotProfiled
	}
	text := string(kinds[0])
	for _, kind := range kinds[1:] {
		text += "+" + string(kind)
	}
	return text
}

// Value returns the run's value of a key.
func (r *Run) Value(key string) string {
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
		return format.If(r.severalMounts, "true")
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
	case storename.SourceKey:
		if r.Origin == nil {
			return ""
		}
		return r.Origin.Source
	case "state":
		return string(r.State)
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

func (r *Run) SharesConnections() bool {
	return r.Value(dimension.SharingKey) != dimension.NoSharing && r.Guarantees.SharedConnections > 0
}

// placement says how the run's clients were assigned to its nodes.
func (r *Run) placement() string {
	unknown := func(w record.Warning) bool { return w.Code == warning.LeaderUnknown.Code }
	if r.Setup.ByRole && !slices.ContainsFunc(r.WarningDetails, unknown) {
		return "leader first"
	}
	return "node-1 first"
}

// Reads returns the read consistency that the driver declared, or else the requested
// consistency.
func (r *Run) Reads() driver.Consistency { return cmp.Or(r.Guarantees.Reads, r.Setup.Reads) }

// Given returns the run's parameters, options, environment variables and labels.
func (r *Run) Given() selection.Given {
	return selection.Given{Params: r.Params, Options: r.Setup.Options, Env: r.Setup.Env, Labels: r.Labels}
}

// Value returns the row's value of a key.
func (r *Row) Value(key string) string {
	switch key {
	case "phase":
		return r.Phase
	case StoredPhaseKey:
		return r.storedPhase()
	case selection.ClientGroup:
		return r.Group
	case "op":
		return r.Op
	case "invalid":
		return strconv.FormatBool(r.IsInvalid())
	}
	return r.Run.Value(key)
}

// IsInvalid returns the row's column `invalid` in the view `results`.
func (r *Row) IsInvalid() bool {
	return warning.Invalidates(r.StoredWarnings, r.storedPhase(), r.hasStoredPhase) || warning.MostlyFailed(r.Summary, r.Faults)
}

// PerThread returns the throughput of one thread.
func (r *Row) PerThread() float64 {
	threads := r.Threads
	if g, known := r.Clients(r.Phase, r.Group); known {
		threads = g.Threads
	}
	return r.Throughput / float64(max(threads, 1))
}

// ErrDocument marks errors caused by an invalid JSON document in an archive.
var ErrDocument = errors.New("the archive is corrupt")

// Decoder decodes JSON documents, caching each distinct one.
type Decoder struct {
	setups     map[string]*driver.Setup
	guarantees map[string]*driver.Guarantees
	declared   map[declaration]string
	withdrawn  map[contradiction]*driver.Guarantees
}

// declaration is the pair of documents that determines a run's guarantees.
type declaration struct {
	setup      *driver.Setup
	guarantees *driver.Guarantees
}

func NewDecoder() Decoder {
	return Decoder{map[string]*driver.Setup{}, map[string]*driver.Guarantees{}, map[declaration]string{}, map[contradiction]*driver.Guarantees{}}
}

func (d Decoder) Run(r *record.Run, verified record.Result) (*Run, error) {
	run := &Run{Run: r, Verified: verified.InAll(r.State), StoredWarnings: r.WarningDetails}
	var err error
	if run.Setup, err = decode(d.setups, r.Setup); err != nil {
		return nil, fmt.Errorf("%w: the setup of run %d: %w", ErrDocument, r.ID, err)
	}
	if run.Guarantees, err = decode(d.guarantees, r.Guarantees); err != nil {
		return nil, fmt.Errorf("%w: the guarantees of run %d: %w", ErrDocument, r.ID, err)
	}
	run.Guarantees = d.withoutContradicted(run.Guarantees, r.WarningDetails)
	both := declaration{run.Setup, run.Guarantees}
	said, known := d.declared[both]
	if !known {
		whole := *run.Guarantees
		whole.Reads = run.Reads()
		said = whole.String()
		d.declared[both] = said
	}
	run.declared = said
	return run, nil
}

// DescribeDeclared describes a run's setup and guarantees in words. If the documents cannot be decoded,
// it returns them verbatim.
func DescribeDeclared(r record.Run) (setup, guarantees string) {
	run, err := NewDecoder().Run(&r, "")
	if err != nil {
		return string(r.Setup), string(r.Guarantees)
	}
	var words []string
	for _, d := range dimension.All {
		if value := d.Of(run.Setup); value != "" && d.Describe(value) != "" {
			words = append(words, d.Describe(value))
		}
	}
	if run.Setup.External {
		words = append(words, "external cluster at "+strings.Join(run.Setup.Endpoints, ", "))
	}
	options := storeoption.HeapOptions(run.Setup)
	maps.DeleteFunc(options, func(_, value string) bool { return value == "" })
	for _, given := range []map[string]string{options, run.Setup.Env} {
		if len(given) > 0 {
			words = append(words, format.Pairs(given))
		}
	}
	words = append(words, "operation timeout "+format.Duration(run.Setup.Timeout))
	if request := run.Guarantees.PutRequest; request != "" {
		words = append(words, "put sent as "+request)
	}
	return strings.Join(words, ", "), run.declared
}

func decode[T any](known map[string]*T, document json.RawMessage) (*T, error) {
	if value, ok := known[string(document)]; ok {
		return value, nil
	}
	value := new(T)
	if err := json.Unmarshal(document, value); err != nil {
		return nil, err
	}
	known[string(document)] = value
	return value, nil
}

// BackgroundOn returns the fraction of a host's cores that other processes and CPU steal took in a phase.
func (r *Run) BackgroundOn(host, phase string) (fraction float64) {
	for _, w := range r.WarningDetails {
		if IsInterference(w.Code) && w.Phase == phase && cmp.Or(w.Strings["host"], testbed.Controller) == host {
			fraction += w.Numbers["fraction"]
		}
	}
	return fraction
}

func (r *Run) TimedOutWithoutFaults(phase string) bool {
	return slices.Contains(r.TimedOut, phase) && !r.HasFaultsIn(phase)
}

// SharesCores reports whether the test bed made the nodes compete for cores. A single embedded node
// shares the cores with its client in production too.
func (r *Run) SharesCores() bool {
	if !r.nodesHere() || r.hasOwnCPU() {
		return false
	}
	loadIsHere := len(r.Setup.Hosts) == 0 || slices.Contains(r.Setup.Hosts, "local")
	return r.Nodes > 1 || loadIsHere && !r.InProcess()
}

// Usable reports whether a run has a result. One that measured nothing has none, unless its phases
// were omitted on purpose.
func (r *Run) Usable() bool {
	if r.LostNodes > 0 && r.ComparedIn == nil {
		return false
	}
	return r.State == record.Complete && (r.measured || len(r.OmittedPhases()) > 0)
}
