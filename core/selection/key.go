// Package selection chooses, groups and names what was measured or is to be: the
// runs of an archive, their operations, and the runs of a plan. It is pure, and
// knows what it works on only by the values of keys.
package selection

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/spelling"
)

// Key is one by which runs and their operations are selected, grouped and told
// apart.
type Key struct {
	Name    string
	Of      Of
	Planned bool // it is known of a run before that is executed
	Role    Role
	Help    string
}

// Of is what has a value of a key.
type Of string

// What has values.
const (
	Runs       Of = "run"
	Operations Of = "operation" // in a phase of a run
)

// Role is what a difference in a key says.
type Role int

// The roles of keys.
const (
	Always   Role = iota // names every series
	Choice               // tells series apart
	Property             // of a store: tells series apart within one, and nothing between two
	Decides              // of how a run was executed: tells series apart that are otherwise the same
	Single               // of one run or operation, or what follows from other keys: it tells no series apart
)

// Keys are the keys that everything has, in the order in which they order
// groups and make names. Parameters, options, variables of the environment and
// labels have keys beside them, which begin with ParamPrefix, OptionPrefix,
// EnvPrefix and LabelPrefix.
var Keys = []Key{
	{"store", Runs, true, Always, "the store"},
	{"nodes", Runs, true, Always, "its nodes"},
	{"threads", Runs, true, Always, "threads of the load"},
	{"workload", Runs, true, Choice, "the workload's name"},
	{"workload-version", Runs, true, Choice, "its version"},
	{"reads", Runs, true, Choice, "consistency that was asked of reads: linearizable, sequential or stale"},
	{NodeHosts, Runs, true, Choice, "the machines that its nodes live on, such as ssh:n1,ssh:n2, where they are not that of the load"},
	{Distance, Runs, true, Choice, "how long it takes from node to node and back, such as 2ms, where that was asked for"},
	{"durability", Runs, false, Decides, "where a write is when it is acknowledged: fsync, interval (synced from time to time), memory or not-known"},
	{"held-by", Runs, false, Decides, "the nodes that hold it there: all, majority, primary, one or not-known"},
	{"promised", Runs, false, Decides, "what the driver promises of reads: linearizable, sequential, stale or not-known"},
	{"store-version", Runs, false, Property, "version of the store"},
	{"plugin-version", Runs, false, Property, "version of its plugin"},
	{"plugin", Runs, false, Decides, "the plugin's binary: the first 12 digits of its SHA-256"},
	{"machine", Runs, false, Decides, "the machine: a number, which comparisons explain"},
	{"filesystem", Runs, false, Decides, "the filesystem that nodes keep their data in"},
	{"generators", Runs, false, Decides, "load generators that its threads were divided among"},
	{"hosts", Runs, false, Decides, "the machines that its load came from, such as ssh:load1, where that was not benchctl's alone"},
	{"endpoints", Runs, false, Decides, "where a store that ran already was reached, in the order of the alphabet"},
	{Paired, Runs, false, Choice, "whether it was measured in slices that alternated with other runs: true or false"},
	{Origin, Runs, false, Choice, "where its figures come from: measured, external (another tool) or published"},
	{"phase", Operations, false, Single, "a phase of the workload"},
	{"op", Operations, false, Single, "an operation: create, set, get and so on"},
	{"state", Runs, false, Single, "running, complete, failed or interrupted"},
	{Lost, Runs, false, Single, "nodes that ended by themselves while the run lasted"},
	{Fault, Runs, false, Single, "what befell the store on purpose, such as kill:leader, with spaces between several"},
	{"run", Runs, false, Single, "a run's number"},
	{"experiment", Runs, false, Single, "an experiment's number"},
	{Started, Runs, false, Single, "when it began: a date such as 2026-01-31, or a range of them"},
}

// Origin is the key of where the figures of a run come from, and Measured its value
// where benchctl has measured them.
const (
	Origin   = "origin"
	Measured = "measured"
)

// Lost is the key of how many nodes a run has lost. Runs that have lost any are
// compared only where it is named.
const Lost = "lost"

// Fault is the key of the kinds of faults that came in a run.
const Fault = "fault"

// NodeHosts is the key of the machines that nodes live on, and OnNetwork its value where that
// is the load's own, with a host in a network there for each node and for the load.
const (
	NodeHosts = "node-hosts"
	OnNetwork = "network"
)

// Distance is the key of how far nodes are from each other.
const Distance = "distance"

// Paired is the key of whether a run was paired. Slices lower throughput, so paired and
// unpaired runs never share a series.
const Paired = "paired"

// Started is the key of when a run began.
const Started = "started"

// What the keys of parameters, options of a store, variables that were added to the
// environment, and labels begin with.
const (
	ParamPrefix  = "param."
	OptionPrefix = "option."
	EnvPrefix    = "env."
	LabelPrefix  = "label."
)

// SetupLabel is the label that holds the name of a run's setup.
const SetupLabel = "setup"

// Lookup finds a key by its name.
func Lookup(name string) (Key, bool) {
	if i := slices.IndexFunc(Keys, func(k Key) bool { return k.Name == name }); i >= 0 {
		return Keys[i], true
	}
	switch {
	case strings.HasPrefix(name, ParamPrefix), strings.HasPrefix(name, EnvPrefix), strings.HasPrefix(name, LabelPrefix):
		return Key{Name: name, Of: Runs, Planned: true, Role: Choice}, true
	case strings.HasPrefix(name, OptionPrefix):
		return Key{Name: name, Of: Runs, Planned: true, Role: Property}, true
	}
	return Key{}, false
}

// Names lists the names of the keys that are of a kind, as a sentence does.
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

// NoKeyOfRuns says that a word is none, which may have been meant, and which there are.
func NoKeyOfRuns(word string) string {
	ofRuns := func(k Key) bool { return k.Of == Runs }
	return fmt.Sprintf("%q is no key of runs%s: there are %s", word, spelling.Meant(word, named(ofRuns)), Names(ofRuns))
}

// Short is a key's name without its kind: of option.sync, sync.
func Short(key string) string {
	if _, name, ok := strings.Cut(key, "."); ok {
		return name
	}
	return key
}
