package experiment

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ExistingClusters holds what a plan has learned about its existing clusters. The name of a run's
// cluster is [PlannedRun.Where].
type ExistingClusters struct {
	Names quota.Names
	Found map[string]protocol.Inspection // the latest, by name
}

// NeedsConsent reports whether a run has effects on an existing cluster that the user has not
// allowed.
func (p *Plan) NeedsConsent(run PlannedRun) bool {
	essential, optional := run.Load.Effects()
	return len(run.Endpoints) > 0 && len(protocol.Inspection{}.Forbidden(slices.Concat(essential, optional), p.Allow)) > 0
}

// EffectNames returns the names by which the user allows the effects.
func EffectNames(effects []load.Effect) []string {
	return moreslices.Map(effects, func(e load.Effect) string { return string(e) })
}

// EffectOverload is the effect of every capacity search on an existing cluster.
const EffectOverload load.Effect = "overload"

// MaxPinnedNodes returns the size of the largest cluster whose nodes are pinned to cores, or 0.
func (p *Plan) MaxPinnedNodes() (nodes int) {
	for _, run := range p.Runs {
		if run.NodeCores > 0 {
			nodes = max(nodes, run.Nodes)
		}
	}
	return nodes
}

// RemoteHosts returns the names of the remote hosts that the runs use.
func (p *Plan) RemoteHosts(runs []PlannedRun) []string {
	names := moreslices.Filter(p.Hosts, func(name string) bool { return name != Local })
	for _, run := range runs {
		if !run.Here() {
			names = append(names, run.NodeHosts[:min(len(run.NodeHosts), run.Nodes)]...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// UsesController reports whether a node or a load generator of a run is on benchctl's own machine.
func (p *Plan) UsesController(r PlannedRun) bool {
	return len(p.Hosts) == 0 || slices.Contains(p.Hosts, Local) || slices.Contains(r.NodeHosts, Local)
}

// Spec describes a requested experiment. Its runs are the Cartesian product of its lists,
// minus the exclusions.
type Spec struct {
	design.Terms
	Stores    []string
	Setups    []Setup
	Workloads []Workload
	Threads   []int
	// Repeat is the number of runs of each combination. With 0, a comparison repeats until its headline is
	// decided (see [Spec.Adapt]), and any other experiment runs once.
	Repeat  int
	Exclude []*selection.Expression
	// SkipUnsupported skips the combinations that cannot run, instead of failing. Package runner lists them
	// in Skipped. If only one side of a paired workload remains, that side runs unpaired.
	SkipUnsupported bool
	// Origins says which settings are defaults, which [Spec.Adapt] may change.
	Origins Origins
	// Required lists the stores that must not be skipped as a whole.
	Required []string
	// DefaultNodes means that the user did not choose the cluster sizes, so package runner may replace
	// those that a store cannot deploy.
	DefaultNodes bool
	// StatedThreads means that Threads were chosen, even if they equal the default. A workload can replace only the default.
	StatedThreads bool
	// Fair lets package runner choose the read mode and the options that the spec leaves unset, so that
	// the stores are compared like for like.
	Fair bool
	// FairAlways means that the user has asked for Fair explicitly: see [Spec.ChoosesSettings].
	FairAlways bool

	// SizingPooled makes a sizing experiment judge the runs of each step together.
	SizingPooled bool
	// SizingHold is the minimum total time for which a pooled sizing experiment measures the stated load.
	// It is ignored if the workload is given a duration.
	SizingHold time.Duration
	// SizingRuns is the number of runs among which SizingHold is divided. The default is two.
	SizingRuns int

	// BriefSingleNode measures single nodes only to show what replication costs: with the most threads,
	// and after a brief warm-up. It applies if every store also has a larger cluster.
	BriefSingleNode bool
	// OtherSetupsFor limits the duration of each measured phase outside the main setup of a paired comparison.
	// 0 means no limit. Setting a limit also saves time in three other ways:
	//   - The main setup measures reads for half as long as writes.
	//   - Brief single nodes run in only one repeat.
	//   - Only JIT-compiled servers get a long warm-up.
	OtherSetupsFor time.Duration
	// OtherSizesFor replaces the limit OtherSetupsFor in the runs that have the main setup's thread count but
	// another cluster size. 0 keeps that limit. Any other value also changes which runs the other sizes get:
	//   - They also run with one thread, if Threads lists 1.
	//   - They run with the remaining thread counts only if the user chose those.
	//   - Single nodes run in every repeat if there are at least two larger sizes.
	OtherSizesFor time.Duration

	// ShareConnections makes package runner fill SharingStores with the stores whose threads can share connections.
	ShareConnections bool
	// SharingStores lists the stores that also run the main setup of a paired comparison with one connection for each node.
	SharingStores []string
	// ShareIfCompared leaves SharingStores empty if only one of several stores can share connections.
	ShareIfCompared bool

	// MaySweep lets [Spec.Adapt] add the values that the workload lists for its sweep.
	MaySweep bool
	// Swept means that [Spec.Adapt] has added those values.
	Swept bool

	// Peers lists stores that are not measured, but that count when fair settings are chosen. [Spec.ReplaceStores] sets it.
	Peers     []Peer
	omissions []omission // see Plan.Again
}

// Setup describes how stores are deployed. Its lists are also part of the Cartesian
// product of a [Spec].
type Setup struct {
	Name      string // optional; archived as the label "setup"
	Nodes     []int
	Reads     []driver.Consistency           // empty means linearizable, or the mode that [Spec.Fair] chooses
	Options   map[string]map[string][]string // values by store and option, as the user gave them
	Env       map[string]string              // variables added to the environment of plugins and nodes
	Endpoints map[string][]string            // external clusters, by store; other stores are deployed
	NodeHosts []string                       // hosts for the nodes, assigned round-robin; empty means this machine
	// Distance lists emulated round-trip times between nodes, in addition to the network's
	// own latency. It may be empty.
	Distance []time.Duration
	// Disk lists emulated disks, by the mean sync time of etcd's fio test on each. It may be empty,
	// and cannot be combined with Fsync.
	Disk []time.Duration
	// Fsync lists emulated minimum durations of the nodes' syncs. It may be empty.
	Fsync []time.Duration
	// Hardware lists named combinations of Disk and Distance, such as "cloud", in place of those
	// lists. It may be empty.
	Hardware []string
	// NodeCores pins each node to this many cores of its own, and the load generator to the cores
	// that the largest cluster leaves. It may be 0.
	NodeCores int
	// NodeCPU lists CPU quotas for each node, such as 0.5 or 500m, and NodeMemory memory limits, such as 256MiB.
	// LogDir lists directories for the nodes' write-ahead logs. In each list, "" means runs without the setting.
	NodeCPU    []string
	NodeMemory []string
	LogDir     []string
	// Clients lists placements of the clients: spread, leader or followers. Empty means spread.
	Clients []string
	// NoServerMetrics turns the collection of server metrics off.
	NoServerMetrics bool
	// DefaultNodes is like [Spec.DefaultNodes], for this setup only.
	DefaultNodes bool
	// Libraries lists, by store, the adapters of further client libraries for failovers: the names of shipped
	// adapters, and the absolute paths of programs. Package runner moves the option `libraries` here,
	// because it is neither a sweep nor a setting of the store.
	Libraries map[string][]string
	// ClusterSizes holds the size of each existing cluster, by store. Package runner sets it.
	ClusterSizes map[string]int
}

// Workload is a workload definition together with the parameter values to sweep.
type Workload struct {
	Definition *workload.Definition
	Params     map[string][]string
	// Unversioned means that the user gave only the workload's name, without a version.
	Unversioned bool
	// SuiteWarmUp means that the parameter warmup is a suite's, and not the user's.
	SuiteWarmUp bool
	// Axis is set by [Spec.Raise].
	Axis *design.Axis

	// Each of these fields, if it is not zero, overrides the corresponding setting of the
	// Spec and its setups.
	Threads []int
	Nodes   []int
	Reads   []driver.Consistency
	Repeat  int
	Paired  *bool
}

// Plan is the ordered list of an experiment's runs.
type Plan struct {
	design.Terms
	Runs []PlannedRun `json:"runs"`

	plugins    map[string]protocol.Description // by store; see NotePlugin
	archived   map[[2]string][]archivedRun     // by store and workload hash; see NoteArchived
	hashes     map[string]string               // of the workloads, by name@version; see NoteArchived
	secrets    secretNumbers                   // of an archived plan
	unshuffled []int                           // of an archived plan: see design.Plan
	cancelled  []PlannedRun                    // follow Runs, if an extension was ended
	shortages  []string                        // see Spec.withSizingPhases
	Clusters   ExistingClusters                `json:"-"` // see Admit

	mayUnpair    bool // a new plan is paired only by default
	wholeRepeats bool // see design.Plan.ForecastsWholeRepeats
}

// NewPlan expands a spec into runs. Each repeat executes every combination once, in an
// order reshuffled from the seed, so that performance drift affects all combinations
// equally. A run's seed depends only on its repeat, so within a repeat every store gets
// the same operations. [Spec.Adapt] must have filled in the defaults of a comparison.
func NewPlan(spec Spec) (*Plan, error) {
	spec.rememberSecrets()
	plan, err := newPlan(spec)
	return plan, secret.Input.Error(err)
}

func newPlan(spec Spec) (*Plan, error) {
	if err := spec.check(); err != nil {
		return nil, err
	}
	sized, shortages, err := spec.withSizingPhases()
	if err != nil {
		return nil, err
	}
	combinations, err := sized.combinations()
	if err != nil {
		return nil, err
	}
	included := spec.withFocus(spec.withBriefSingleNode(spec.included(combinations)))
	if len(included) == 0 {
		return nil, errors.New("every run is excluded: nothing is left to run")
	}
	spec.markTrend(included)
	for _, run := range included {
		if err := spec.checkDivided(run); err != nil {
			return nil, err
		}
	}
	if err := spec.checkGroups(included); err != nil {
		return nil, err
	}
	if err := spec.checkTargets(included); err != nil {
		return nil, err
	}
	if err := checkKeyPrefix(spec.KeyPrefix, included); err != nil {
		return nil, err
	}
	if err := checkTotalDuration(included); err != nil {
		return nil, err
	}
	if err := checkUnmasked(included); err != nil {
		return nil, err
	}
	plan := &Plan{Terms: maskTerms(spec.Terms), shortages: shortages}
	plan.mayUnpair = spec.Origins.Pairing == Default
	plan.Paired = spec.settlePairing(included)
	if spec.Capacity == nil {
		plan.addRuns(included)
	} else if err := plan.planSearches(spec, included); err != nil {
		return nil, err
	}
	plan.name()
	if _, err := plan.FitRounds(0, func(PlannedRun) Footprint { return Footprint{} }); err != nil {
		return nil, err
	}
	if err := plan.checkPairs(); err != nil {
		return nil, err
	}
	return plan, nil
}

// Sentinel errors for an invalid spec, for use with errors.Is.
var (
	ErrNoStore   = errors.New("no store")
	ErrNumber    = errors.New("number out of range") // repeats, threads or nodes
	ErrEndpoints = errors.New("unusable endpoints")
	ErrOption    = errors.New("option for a store that is not in the experiment")
	ErrHosts     = errors.New("unusable load generator hosts")
)

// repeats returns the number of runs of each combination.
func (s Spec) repeats() int { return cmp.Or(s.Repeat, 1) }

// size returns the number of runs before exclusions. It is a float because the product
// could overflow an integer.
func (s Spec) size() (runs float64) {
	for _, w := range s.Workloads {
		own := s.of(w)
		deployed := 0.0
		for _, setup := range own.Setups {
			for _, store := range s.Stores {
				deployed += float64(len(setup.Nodes)) * choices(setup.Options[store]) * setup.sweepSize()
			}
		}
		runs += deployed * float64(len(own.Threads)) * choices(w.Params) * float64(own.repeats())
	}
	return runs
}

// combinations returns one run for each distinct combination, even if lists overlap.
func (s Spec) combinations() ([]PlannedRun, error) {
	// Workloads with the same settings are expanded together. If no workload has its own
	// settings, a seed therefore gives the same run order as in earlier versions.
	var batches []batch
	for _, w := range s.Workloads {
		bound, err := w.bind()
		if err != nil {
			return nil, err
		}
		bound, err = s.of(w).fitThreads(bound)
		if err != nil {
			return nil, err
		}
		if last := len(batches) - 1; last >= 0 && batches[last].shared && !w.hasSettings() {
			batches[last].loads = append(batches[last].loads, bound...)
		} else {
			batches = append(batches, batch{Spec: s.of(w), loads: bound, shared: !w.hasSettings()})
		}
	}
	var runs []PlannedRun
	var conflict error
	index := map[string]int{}
	add := func(run PlannedRun) {
		id := run.Combination()
		first, seen := index[id]
		if !seen {
			index[id] = len(runs)
			runs = append(runs, run)
		} else if !slices.Equal(runs[first].Libraries, run.Libraries) {
			conflict = fmt.Errorf("two setups of %s differ only in their libraries: list them all in one", run.Store)
		}
	}
	for _, b := range batches {
		b.expand(add)
	}
	return runs, conflict
}

// batch holds workloads and the settings that they run with.
type batch struct {
	Spec
	loads  []PlannedRun // only the workload fields are set
	shared bool         // the settings are those of the experiment
}

func (b batch) expand(add func(PlannedRun)) {
	for _, store := range b.Stores {
		for _, run := range b.deployed(store) {
			run.Paired, run.repeats = b.Paired, b.repeats()
			for _, threads := range b.Threads {
				for _, load := range b.loads {
					run.Threads = cmp.Or(b.ownThreads(load.Load), threads)
					run.Workload = load.Workload
					run.Params = load.Params
					run.Definition = load.Definition
					run.Load = load.Load
					run.Axis = load.Axis
					run.DefaultWarmUp = load.DefaultWarmUp
					add(run.onNetwork())
				}
			}
		}
	}
}

// deployed returns one run for each deployment configuration of a store.
func (s Spec) deployed(store string) []PlannedRun {
	var runs []PlannedRun
	for _, setup := range s.Setups {
		for _, nodes := range setup.Nodes {
			for _, reads := range setup.readModes() {
				for _, options := range products(setup.Options[store]) {
					run := PlannedRun{
						Store: store, Setup: setup.Name, Nodes: cmp.Or(setup.clusterSize(store), nodes), Reads: reads,
						Options: options, Env: setup.Env, Endpoints: setup.Endpoints[store],
						NoServerMetrics: setup.NoServerMetrics,
						Libraries:       setup.Libraries[store],
					}
					runs = append(runs, setup.sweep(run)...)
				}
			}
		}
	}
	return runs
}

// PlainSetup returns the setup of a run whose plugin failed to describe itself. It uses
// the options as given, without defaults.
func (p *Plan) PlainSetup(run PlannedRun) (driver.Setup, error) {
	unknown := protocol.Description{Name: run.Store, Ops: run.Load.Ops(), LoadFeatures: run.Load.Features()}
	for name := range run.Options {
		unknown.Options = append(unknown.Options, driver.Option{Name: name, Type: driver.String})
	}
	return p.DriverSetup(unknown, run)
}
