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
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/execution/importrenames"
	"github.com/benchctl/benchctl/internal/execution/testbed"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/display"
	"github.com/benchctl/benchctl/internal/values/hardware"
	"github.com/benchctl/benchctl/internal/values/jvmheap"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/values/transport"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// Run is a run with its JSON documents decoded. Runs with identical documents share the decoded
// values.
type Run struct {
	*record.Run
	Setup      *driver.Setup      `json:"-"` // JSON output uses the archived documents instead
	Guarantees *driver.Guarantees `json:"-"`
	Verified   record.Result      `json:"verified,omitempty"` // empty if verification was skipped or interrupted
	Faults     []record.Fault     `json:"-"`

	workload   *Workload              // nil unless the run is compared
	prototype  *Run                   // see Run.configured
	series     string                 // the name of the run's series in that workload
	used       usage                  // the guarantees that the workload depends on
	load       string                 // identifies the workload without its faults; set if Measured.Alike
	declared   string                 // all guarantees
	promise    string                 // the guarantees that the workload uses
	known      bool                   // whether those guarantees are known
	machine    int64                  // the lowest ID among environments that differ only in the filesystem, or bed.Number
	bed        *testbed.Bed           // nil unless the run used a remote host
	host       *history.Host          // describes the machine
	cores      int                    // that the machine lets benchctl use; 0 if unknown
	filesystem string                 // the filesystem of the nodes' data; empty if no node stores any
	group      int                    // scratch index of the run's current group
	sample     *record.Coverage       // nil unless read-back checked only a sample
	costs      map[string]record.Cost // by phase
	servers    *serverMetrics         // shared by all runs
	offered    map[string]record.Offered
	groups     map[string][]record.Group // the client groups, by phase
	groupTimes groupTimes
	grouped    bool             // the rows have client groups
	achieved   map[Part]float64 // throughput of all operations, by fixed-rate phase or client group
	controller int64            // the number of the machine that ran benchctl
	rejected   bool             // see Comparison.restoreSeverities
	copied     bool             // see Comparison.copiedRuns
	inBaseline bool             // a gate's candidate shares the run with the baseline's archive
	unsettled  bool             // the run was not measured at steady state
	measured   bool             // the run is compared, and has an operation in a measured phase
	phases     map[string]bool  // the measured phases; nil unless the run has warnings
	ceilings   []string         // the phases whose rate search ended at its ceiling
	timeouts   []record.Failure
	timedOut   []string // the phases in which operations timed out

	mount         string // see separateDisks
	severalMounts bool

	recipeTimedOut []string              // the phases in which recipes timed out
	leaderChanges  record.ServerReadings // empty unless the run has faults
	impliedOptions map[string]string     // by key, the defaults of options that the driver gained later
	renamings      importrenames.Renamings
	storedWarnings []record.Warning // as archived, whereas a comparison may revise WarningDetails

	phaseValues []record.PhaseValue // nil unless a metric needs them
	nodeCPU     []record.PhaseValue // see Run.valuesWithNodeCPU
	evidence    []record.PhaseValue // for Series.Limit; see Measured.readEvidence
	invocation  *record.Invocation  // nil if unknown
	acceptances []record.Acceptance // those that name the run, unless they were withdrawn
	peers       *selectedResults    // nil unless the run is a skipped row
	runDesign
	shown *display.Sides // nil unless the run was read from a source
}

var _ display.Run = (*Run)(nil)

// Shown returns the user's order and names of sides.
func (r *Run) Shown() display.Sides {
	if r.shown == nil {
		return display.Sides{}
	}
	return *r.shown
}

// Row is one operation of a measured phase of a run, or of one client group in that phase.
type Row struct {
	*Run
	*record.Summary
}

// workloadHash is an internal key that identifies a workload definition exactly.
const workloadHash = "workload-sha256"

// Occasion is the key that identifies a point in a history. Its value is the experiment
// for a measured run. For an imported run it is the start time, because one import can
// hold results from many dates.
const Occasion = "occasion"

// pluginKey identifies a build of a plugin. It can be selected and compared, but a rebuilt plugin
// does not start a new series.
const pluginKey = "plugin"

// loadKey is an internal key that identifies a workload without its faults.
const loadKey = "load"

// promiseWords is the key whose value describes the guarantees that a run's workload
// depends on.
const promiseWords = "promise"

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
		return string(r.reads())
	case pluginKey:
		return r.PluginSHA256[:min(12, len(r.PluginSHA256))]
	case "machine":
		return strconv.FormatInt(r.machine, 10)
	case "controller":
		return strconv.FormatInt(r.controller, 10)
	case "filesystem":
		return r.filesystem
	case hardware.MountKey:
		return r.mount
	case hardware.SeveralMountsKey:
		return phrase.If(r.severalMounts, "true")
	case "durability":
		return string(r.Guarantees.Durability)
	case "held-by":
		return string(r.Guarantees.HeldBy)
	case promiseWords:
		return r.promise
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
	case Occasion:
		if r.Origin != nil {
			return r.Value(selection.Started)
		}
		return r.Value("experiment")
	case workloadHash:
		return r.WorkloadSHA256
	}
	if d := dimension.Find(key); d != nil {
		return d.Of(r.Setup)
	}
	return cmp.Or(r.Given().Value(key), r.impliedOptions[key])
}

func (r *Run) sharesConnections() bool {
	return r.Value(transport.SharingKey) != transport.NoSharing && r.Guarantees.SharedConnections > 0
}

// placement says how the run's clients were assigned to its nodes.
func (r *Run) placement() string {
	unknown := func(w record.Warning) bool { return w.Code == warning.LeaderUnknown.Code }
	if r.Setup.ByRole && !slices.ContainsFunc(r.WarningDetails, unknown) {
		return "leader first"
	}
	return "node-1 first"
}

// reads returns the read consistency that the driver declared, or else the requested
// consistency.
func (r *Run) reads() driver.Consistency { return cmp.Or(r.Guarantees.Reads, r.Setup.Reads) }

// Given returns the run's parameters, options, environment variables and labels.
func (r *Run) Given() selection.Given {
	return selection.Given{Params: r.Params, Options: r.Setup.Options, Env: r.Setup.Env, Labels: r.Labels}
}

// Value returns the row's value of a key.
func (r *Row) Value(key string) string {
	switch key {
	case "phase":
		return r.Phase
	case storedPhaseKey:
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
	return warning.Invalidates(r.storedWarnings, r.storedPhase(), r.hasStoredPhase) || warning.MostlyFailed(r.Summary, r.Faults)
}

// PerThread returns the throughput of one thread.
func (r *Row) PerThread() float64 {
	threads := r.Threads
	if g, known := r.clients(r.Phase, r.Group); known {
		threads = g.Threads
	}
	return r.Throughput / float64(max(threads, 1))
}

// ErrDocument marks errors caused by an invalid JSON document in an archive.
var ErrDocument = errors.New("the archive is corrupt")

// decoder decodes JSON documents, caching each distinct one.
type decoder struct {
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

func newDecoder() decoder {
	return decoder{map[string]*driver.Setup{}, map[string]*driver.Guarantees{}, map[declaration]string{}, map[contradiction]*driver.Guarantees{}}
}

func (d decoder) run(r *record.Run, verified record.Result) (*Run, error) {
	run := &Run{Run: r, Verified: verified.InAll(r.State), storedWarnings: r.WarningDetails}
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
		whole.Reads = run.reads()
		said = whole.String()
		d.declared[both] = said
	}
	run.declared = said
	return run, nil
}

// Declared describes a run's setup and guarantees in words. If the documents cannot be decoded,
// it returns them verbatim.
func Declared(r record.Run) (setup, guarantees string) {
	run, err := newDecoder().run(&r, "")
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
	options := jvmheap.Options(run.Setup)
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
