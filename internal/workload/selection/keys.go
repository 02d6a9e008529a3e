package selection

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Key is an attribute by which runs and operations are selected and grouped.
type Key struct {
	Name    string
	Of      Of
	Planned bool // known before the run is executed
	Role    Role
	Help    string
}

// Of is the kind of item that a key describes.
type Of string

// The kinds of item.
const (
	Runs       Of = "run"
	Operations Of = "operation" // in a phase of a run
)

// Role specifies when a key separates runs into different series.
type Role int

// The roles of keys.
const (
	Always   Role = iota // part of every series name
	Choice               // separates series whenever it varies
	Property             // store-specific: separates series only if it varies within one store
	Decides              // execution condition: separates series only if rows that differ in this key would otherwise share a series
	Single               // per run, per operation or derived: never separates series
)

// Keys lists the fixed keys, in the order used for sorting groups and building names.
// Parameters, options, environment variables and labels have additional keys that start
// with ParamPrefix, OptionPrefix, EnvPrefix and LabelPrefix.
var Keys = slices.Concat([]Key{
	{"store", Runs, true, Always, "the store"},
	{"nodes", Runs, true, Always, "number of nodes"},
	{"threads", Runs, true, Always, "number of load threads"},
	{"workload", Runs, true, Choice, "the workload's name"},
	{"workload-version", Runs, true, Choice, "the workload's version"},
}, dimensionKeys(), []Key{
	{"durability", Runs, false, Decides, "durability of an acknowledged write: fsync, interval (synced periodically), memory or not-known"},
	{"held-by", Runs, false, Decides, "the nodes that hold an acknowledged write: all, majority, primary, one or not-known"},
	{"promised", Runs, false, Decides, "read consistency that the driver guarantees: linearizable, sequential, stale or not-known"},
	{"store-version", Runs, false, Property, "version of the store"},
	{"plugin-version", Runs, false, Property, "version of the plugin"},
	{"plugin", Runs, false, Decides, "the plugin's binary: the first 12 digits of its SHA-256"},
	{machineKey, Runs, false, Decides, "the machine's number, as listed below a comparison; a remote run also matches that of its controller"},
	{controllerKey, Runs, false, Single, "the number of the machine that ran benchctl"},
	{"filesystem", Runs, false, Decides, "filesystem of the nodes' data directory"},
	{hardware.MountKey, Runs, false, Decides, "mount point of the data's disk, with that of a separate log after a plus sign"},
	{"generators", Runs, false, Decides, "number of load generators"},
	{"hosts", Runs, false, Decides, "hosts of the load generators if any is remote, such as ssh:load1"},
	{"endpoints", Runs, false, Decides, "endpoints of an external cluster, sorted alphabetically"},
	{Paired, Runs, false, Choice, "whether the run was measured in slices that alternated with other runs: true or false"},
	{Profile, Runs, false, Choice, "the kinds of profile that were captured, such as cpu+heap, or none"},
	{Without, Runs, false, Choice, "effects that were omitted on an existing cluster, such as compaction"},
	{Origin, Runs, false, Choice, "source of the results: measured, external (another tool) or published"},
	{phaseKey, Operations, false, Single, "a phase of the workload"},
	{ClientGroup, Operations, false, Single, "a client group of the workload"},
	{"op", Operations, false, Single, "an operation: create, set, get and so on"},
	{"invalid", Operations, false, Single, "whether a warning or failed operations invalidate the result: true or false"},
	{"state", Runs, false, Single, "running, complete, failed or interrupted; invalid means complete, with an invalid result"},
	{Lost, Runs, false, Single, "number of nodes that exited unexpectedly during the run"},
	{Fault, Runs, false, Single, "injected faults, such as kill:leader, separated by spaces"},
	{"run", Runs, false, Single, "a run's number"},
	{"experiment", Runs, false, Single, "an experiment's number"},
	{Started, Runs, false, Single, "start time: a date such as 2026-01-31, or a range of them"},
})

func dimensionKeys() (keys []Key) {
	for _, d := range dimension.All {
		keys = append(keys, Key{Name: d.Key, Of: Runs, Planned: true, Role: Choice, Help: d.Help})
	}
	return keys
}

// A remote run has two machine numbers: that of its hosts, and that of its controller.
const (
	machineKey    = "machine"
	controllerKey = "controller"
)

// A result that 0.8.0 or earlier imported without a phase has two: that of its workload, and the name
// under which it was stored. A term on the first key also tests the second, which Keys does not list.
const (
	phaseKey       = "phase"
	storedPhaseKey = "stored-phase"
)

// A list shows a complete run with an invalid result in a state of its own. A term with that state tests the key
// InvalidRun, which Keys does not list, so that state:complete still includes such runs.
const (
	stateKey     = "state"
	invalidState = "invalid"
	InvalidRun   = "invalid-run" // true or false
)

// Origin is the key for the source of a run's results. Its value is Measured if benchctl
// measured them.
const (
	Origin   = "origin"
	Measured = "measured"
)

// ClientGroup is the key for the client group that executed an operation.
const ClientGroup = "group"

// Lost is the key for the number of nodes that a run lost. Runs that lost nodes are
// compared only if the selection names this key.
const Lost = "lost"

// Fault is the key for the kinds of fault injected in a run.
const Fault = "fault"

// NodeHosts is the key for the machines that nodes run on. Its value is OnNetwork if the
// nodes and the load generator run on an emulated network on the local machine.
const (
	NodeHosts = "node-hosts"
	OnNetwork = "network"
)

// Distance is the key for the emulated round-trip time between nodes.
const Distance = "distance"

// Disk is the key for the latency of an emulated disk. Its value is empty for a run without one.
const Disk = "disk"

// Fsync is the key for the emulated minimum duration of a sync. Its value is empty for a run
// without that emulation, so such a run never shares a series with an emulated one.
const Fsync = "fsync"

// Paired is the key for whether a run was paired. A paired run executes in time slices,
// which lowers throughput, so paired and unpaired runs never share a series.
const Paired = "paired"

// Profile is the key for the kinds of profile that a run captured, joined by plus signs.
// Profiling slows the servers, so runs with different values never share a series.
const (
	Profile     = "profile"
	NotProfiled = "none"
)

// Without is the key for the effects on other clients that were removed from a run's workload.
const Without = "without"

// Started is the key for a run's start time.
const Started = "started"

// Key prefixes for workload parameters, store options, added environment variables and
// labels.
const (
	ParamPrefix  = "param."
	OptionPrefix = "option."
	EnvPrefix    = "env."
	LabelPrefix  = "label."
)

// SetupLabel is the label that holds the name of a run's setup.
const SetupLabel = "setup"

// BisectionLabel is the label whose value identifies the bisection that a run belongs to.
const BisectionLabel = "bisection"

// Lookup finds a key by its name.
func Lookup(name string) (Key, bool) {
	if i := slices.IndexFunc(Keys, func(k Key) bool { return k.Name == name }); i >= 0 {
		return Keys[i], true
	}
	switch {
	case name == storedPhaseKey:
		return Key{Name: name, Of: Operations, Role: Single}, true
	case name == InvalidRun:
		return Key{Name: name, Of: Runs, Role: Single}, true
	case strings.HasPrefix(name, ParamPrefix), strings.HasPrefix(name, EnvPrefix), strings.HasPrefix(name, LabelPrefix):
		return Key{Name: name, Of: Runs, Planned: true, Role: Choice}, true
	case strings.HasPrefix(name, OptionPrefix):
		return Key{Name: name, Of: Runs, Planned: true, Role: Property}, true
	}
	return Key{}, false
}

// Names returns an English list of the keys that satisfy the predicate `of`, followed by
// the prefixed keys.
func Names(of func(Key) bool) string {
	names := append(named(of), ParamPrefix+"NAME", OptionPrefix+"NAME", EnvPrefix+"NAME")
	return strings.Join(names, ", ") + " and " + LabelPrefix + "NAME"
}

func named(of func(Key) bool) (names []string) {
	for _, k := range Keys {
		if of(k) {
			names = append(names, k.Name)
		}
	}
	return names
}

// NoKeyOfRuns returns the error text for a word that is not a run key, with a suggestion
// and the valid keys.
func NoKeyOfRuns(word string) string {
	ofRuns := func(k Key) bool { return k.Of == Runs }
	return fmt.Sprintf("unknown run key %q%s; the keys are %s", word, usererr.DidYouMean(word, named(ofRuns)), Names(ofRuns))
}

// Short returns a key without its prefix: "sync" for "option.sync".
func Short(key string) string {
	if _, name, ok := strings.Cut(key, "."); ok {
		return name
	}
	return key
}

// numbers are the keys whose values are whole numbers.
var numbers = []string{"nodes", "threads", "workload-version", "run", "experiment", "lost"}

// ValuesOfKey returns the allowed values of an enumerated key, and nil for other keys. Imported operations may have other names too.
func ValuesOfKey(key string) []string {
	if d := dimension.Find(key); d != nil {
		return slices.Clone(d.Choices)
	}
	switch key {
	case stateKey:
		return []string{"running", "complete", "failed", "interrupted", invalidState}
	case "durability":
		return []string{"fsync", "interval", "memory", "not-known"}
	case "held-by":
		return []string{"all", "majority", "primary", "one", "not-known"}
	case "promised":
		return []string{"linearizable", "sequential", "stale", "not-known"}
	case Paired, "invalid", InvalidRun:
		return []string{"true", "false"}
	case Origin:
		return []string{Measured, "external", "published"}
	case "op":
		return moreslices.Map(sample.Ops(), sample.Op.String)
	}
	return nil
}
