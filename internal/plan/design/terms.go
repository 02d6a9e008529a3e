package design

import (
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
)

// Terms are the settings shared by all runs of an experiment.
type Terms struct {
	Name    string            `json:"name,omitempty"`    // optional
	Summary string            `json:"summary,omitempty"` // one line
	Source  string            `json:"source,omitempty"`  // original text of the experiment file
	Seed    uint64            `json:"seed"`              // seeds the run order; each run's seed is Seed plus its repeat number
	Labels  map[string]string `json:"labels,omitempty"`
	Timeout time.Duration     `json:"timeout_ns"` // per operation
	// ReadyTimeout is how long a node may take to become ready. 0 means one minute.
	ReadyTimeout time.Duration `json:"ready_timeout_ns,omitempty"`
	// Verify selects how thoroughly acknowledged operations are verified.
	Verify load.Verify `json:"verify,omitempty"`
	// KeyPrefix is the prefix of the keys of all runs, as returned by experiment.ParseKeyPrefix. If
	// it is empty, driver.DefaultKeyPrefix applies.
	KeyPrefix string `json:"key_prefix,omitempty"`
	// Allow lists the effects outside the key prefix that the user allows on an existing
	// cluster: see executor.Admit.
	Allow []load.Effect `json:"allow,omitempty"`
	// NamedLimits holds the limits that existing clusters do not publish, and their usage, in
	// bytes by names such as "quota-backend-bytes". Only these sizes can raise the storage budget.
	// docs/guides/own-cluster.md lists the names.
	NamedLimits map[string]int64 `json:"named_limits_bytes,omitempty"`
	// StorageLimit limits the usage of the existing clusters in bytes, unless it is 0. If the usage
	// is unknown, it limits benchctl's writes. It never raises the storage budget.
	StorageLimit int64 `json:"storage_limit_bytes,omitempty"`
	// FreeSpace is the free space of the existing clusters in bytes, or 0. benchctl uses at most
	// half of it. It never raises the storage budget.
	FreeSpace int64 `json:"free_space_bytes,omitempty"`
	// ConnectionLimit is the number of connections that each server of an existing cluster
	// accepts, or 0. It replaces a limit that the servers do not publish.
	ConnectionLimit int `json:"connection_limit,omitempty"`
	// DataDir is the directory for the nodes' data during a run. If it is empty, the
	// system's temporary directory is used.
	DataDir string `json:"data_dir,omitempty"`
	// Hosts lists the load generator hosts. The threads are divided among these hosts. If
	// the list is empty, there is one local load generator.
	Hosts []string `json:"hosts,omitempty"`
	// Kube says where the pods run. It is nil if there are none, and in the plans of 0.15.0 and earlier.
	Kube *Kube `json:"kube,omitempty"`
	// KeepData keeps the nodes' data and logs after a run.
	KeepData bool `json:"keep_data,omitempty"`
	// ReuseClusters deploys each store once for all runs with the same setup,
	// instead of afresh for each run.
	ReuseClusters bool `json:"reuse_clusters,omitempty"`
	// UntilDecided is the margin, as a fraction, within which two results count as equal.
	// Combinations are repeated until every pair is decided. If it is 0, all runs are
	// executed.
	UntilDecided float64 `json:"until_decided,omitempty"`
	// Budget, unless it is 0, repeats the experiment only until its headline is decided, and only within
	// this time: see experiment.HeadlineRuns. A gate and a capacity search have budgets of their own.
	Budget time.Duration `json:"budget_ns,omitempty"`
	// Precision, unless it is 0, also repeats such an experiment until the confidence intervals of its
	// headline are within this fraction of their ratios.
	Precision float64 `json:"precision,omitempty"`
	// StopAtVerdict ends such an experiment as soon as its headline is decided. Without it and without a
	// precision, a decided headline gets further repeats: see experiment.HeadlineRuns.
	StopAtVerdict bool `json:"stop_at_verdict,omitempty"`
	// SoftBudget lets the repeats that the first verdict needs exceed Budget, which the user did not choose.
	SoftBudget bool `json:"soft_budget,omitempty"`
	// Adapted says how the planner changed the experiment's defaults, and why.
	Adapted []string `json:"adapted,omitempty"`
	// Paired deploys the sides of each comparison together. The sides then take turns
	// running their measured phases in short time slices. In a Plan, this field is set
	// only if every run is paired: see experiment.Plan.IsPaired.
	Paired bool `json:"paired,omitempty"`
	// Require lists absolute targets, such as p99<50ms, in addition to those of the workloads.
	Require []string `json:"require,omitempty"`
	// Scorecard ends the experiment with a scorecard.
	Scorecard bool `json:"scorecard,omitempty"`
	// Gate ends the experiment with a verdict on its second setup. It may be nil.
	Gate *Gate `json:"gate,omitempty"`
	// Capacity makes the experiment a capacity search. It may be nil.
	Capacity *Capacity `json:"capacity,omitempty"`
	// Sizing, unless it is nil, makes the experiment a sizing experiment. It lists the multiples of
	// the workload's rates at which the targets are judged.
	Sizing []float64 `json:"sizing,omitempty"`
	// Skipped lists the combinations that are omitted because they cannot run.
	Skipped []Skip `json:"skipped,omitempty"`
	// RerunOf is the experiment that this one measures again. It may be nil.
	RerunOf *Origin `json:"rerun_of,omitempty"`
	// Suite is set if the experiment is a built-in suite.
	Suite *Suite `json:"suite,omitempty"`
	// Profile lists the kinds of profile to capture from the nodes in each measured phase, as
	// returned by experiment.ParseProfile.
	Profile []driver.ProfileKind `json:"profile,omitempty"`
	// ScrapeUnderLoad reads server metrics every second, even in a kind of experiment that reads
	// them only between phases.
	ScrapeUnderLoad bool `json:"scrape_under_load,omitempty"`
	// FairChoice holds the settings that benchctl chose to make the stores like for like. The runs have
	// them already. It is nil if all settings are the user's or the defaults.
	FairChoice *Settings `json:"fair_choice,omitempty"`
	// FairSettings would make the sides like for like, according to their plugins. It is nil if they
	// are so already, or if no such settings are known.
	FairSettings *Settings `json:"fair_settings,omitempty"`
}

// Origin identifies the experiment that a rerun measures again.
type Origin struct {
	Experiment int64  `json:"experiment"`    // its number at that time, which a merge may change
	UID        string `json:"uid,omitempty"` // empty if its archive had none yet
	// AddsStores means that the rerun has a store that its origin lacks, so the two experiments compare stores.
	AddsStores bool `json:"adds_stores,omitempty"`
}

// Kube holds the Kubernetes flags of an experiment, with the context and the namespace that applied.
type Kube struct {
	Context   string        `json:"context,omitempty"`
	Namespace string        `json:"namespace,omitempty"`
	Image     string        `json:"image,omitempty"`
	Patch     string        `json:"patch,omitempty"` // an absolute path
	Patience  time.Duration `json:"patience_ns,omitempty"`
}

// Settings are a read mode and options that replace those of a plan's runs.
type Settings struct {
	Reads   driver.Consistency `json:"reads,omitempty"`   // empty if the read mode stays
	Options map[string]string  `json:"options,omitempty"` // by STORE.KEY
}

// IsEmpty reports whether the settings change nothing.
func (s Settings) IsEmpty() bool { return s.Reads == "" && len(s.Options) == 0 }

// Gate holds the thresholds by which an experiment's second setup is compared with its first.
type Gate struct {
	Baseline  string              `json:"baseline"`  // setup name
	Candidate string              `json:"candidate"` // setup name
	FailOn    map[string][]string `json:"fail_on"`   // thresholds by workload (name@version)
	// Accept names the differences between the setups, such as durability, despite which the
	// thresholds are judged.
	Accept []string `json:"accept,omitempty"`
	// Budget, unless it is 0, makes the gate adaptive: it repeats a workload only until its results
	// are decided, and only within this time. The planned repeats are then a maximum.
	Budget time.Duration `json:"budget_ns,omitempty"`
	// FailOnInconclusive makes a result that stays inconclusive fail the gate.
	FailOnInconclusive bool `json:"fail_on_inconclusive,omitempty"`
}

// Capacity makes an experiment a capacity search: the values of one parameter of each workload
// are steps, which run in ascending order until one misses a target.
type Capacity struct {
	Axes []Axis `json:"axes"`
	// Budget, unless it is 0, limits the time that each execution spends on one store.
	Budget time.Duration `json:"time_limit_ns,omitempty"`
}

// Axis is the parameter that a capacity search raises in one workload.
type Axis struct {
	Name  string `json:"name"`
	Param string `json:"param"`
	Noun  string `json:"noun,omitempty"` // follows a value in a sentence, as in "400 Kubernetes nodes"
	// Grow keeps the cluster for the next step, whose fill then adds only the missing keys.
	Grow      bool `json:"grow,omitempty"`
	OnRequest bool `json:"-"` // see experiment.Spec.ChooseAxes
}

// Skip is a store, or one workload on a store, that an experiment omits.
type Skip struct {
	Store    string `json:"store"`
	Workload string `json:"workload,omitempty"` // name@version; empty means all
	Reason   string `json:"reason"`
	// Unallowed lists the effects that lack consent, if they are the reason. It is known only during planning.
	Unallowed string `json:"-"`
}

// String says what is skipped, and why.
func (s Skip) String() string {
	what := s.Store
	if s.Workload != "" {
		what = s.Workload + " on " + s.Store
	}
	return fmt.Sprintf("skipped %s: %s", what, s.Reason)
}

// Covers reports whether the skip applies to a run.
func (s Skip) Covers(run RunTerms) bool {
	return s.Store == run.Store && (s.Workload == "" || s.Workload == run.Workload)
}

// Suite identifies the built-in suite that an experiment comes from.
type Suite struct {
	Ref        string   `json:"ref"` // name@version
	Form       string   `json:"form"`
	SHA256     string   `json:"sha256"`
	Overridden []string `json:"overridden,omitempty"` // the settings that the user changed
	Adapted    []string `json:"adapted,omitempty"`    // [Terms.Adapted], in a plan of 0.14.0 or earlier
	Continues  int64    `json:"continues,omitempty"`  // the experiment after which the suite went on with more threads, or 0
}

// Labels returns the labels that a suite gives to its runs.
func (s Suite) Labels() map[string]string { return map[string]string{"suite": s.Ref, "form": s.Form} }

// NoteAdaptation adds a clause to [Terms.Adapted]. Copies of the terms do not get it.
func (t *Terms) NoteAdaptation(clause string) {
	if !slices.Contains(t.Adapted, clause) {
		t.Adapted = append(slices.Clip(t.Adapted), clause)
	}
}
