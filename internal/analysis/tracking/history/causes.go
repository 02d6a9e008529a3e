package history

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Event is a recorded difference between a point and the one before it.
type Event struct {
	At   int // the first point with the new value
	Kind EventKind
	Key  string // a selection key, "kernel", "client-placement", "hardware", "suite" or a method such as "warm-up"
	From string // empty if unset
	To   string
	Text string // a clause, such as "etcd went from 3.5.15 to 3.5.16"
	// Routine is set if the key changes at most points, as a nightly build number does.
	Routine bool
}

// EventKind classifies events.
type EventKind string

// The kinds of event.
const (
	EventWorkload EventKind = "workload" // its version or parameters, or an option that benchctl chose as a fair setting
	EventMachine  EventKind = "machine"  // hardware, filesystem or hosts
	EventVersion  EventKind = "version"  // of the store
	EventSetup    EventKind = "setup"    // an option, a variable, a guarantee or the endpoints
	EventKernel   EventKind = "kernel"
	EventLabel    EventKind = "label"
	EventPlugin   EventKind = "plugin"
)

// Breaks reports whether results before and after the event say nothing about the store.
func (e Event) Breaks() bool { return e.Kind == EventWorkload || e.Kind == EventMachine }

// changesLoad reports whether results before and after the event answer different requests, such as another offered rate.
func (e Event) changesLoad() bool { return e.Kind == EventWorkload && e.Key != BaselineKey }

// A history treats the kernel apart from the hardware, although the selection key `machine`
// covers both.
const (
	MachineKey = "machine"
	KernelKey  = "kernel"
)

// PlacementKey says whether clients were placed by role or by node number. It changes when benchctl is
// upgraded, and a nightly job must keep its series then, so it is not a selection key.
const PlacementKey = "client-placement"

// endpointsKey has a value only for a running cluster.
const endpointsKey = "endpoints"

// eventKinds lists the kinds of event in the order in which a sentence names them.
var eventKinds = []EventKind{EventWorkload, EventMachine, EventVersion, EventSetup, EventKernel, EventLabel, EventPlugin}

// KindOf returns the kind of event that a change of a key is, or "" if the key always
// separates series.
func KindOf(key string) EventKind {
	switch key {
	case WorkloadKey:
		return EventWorkload
	case MachineKey, "filesystem", "generators", "hosts", selection.NodeHosts:
		return EventMachine
	case "store-version":
		return EventVersion
	case "durability", "held-by", "promised", endpointsKey, PlacementKey:
		return EventSetup
	case KernelKey:
		return EventKernel
	case "plugin", "plugin-version":
		return EventPlugin
	}
	switch {
	case IsMethod(key):
		return EventWorkload
	case strings.HasPrefix(key, selection.OptionPrefix), strings.HasPrefix(key, selection.EnvPrefix):
		return EventSetup
	case strings.HasPrefix(key, selection.LabelPrefix):
		return EventLabel
	}
	return ""
}

// Value returns the setup's value of a key. Unlike a run, it describes the machine's hardware
// instead of numbering it, and tells workloads with the same version number apart.
func (s *SetupRuns) Value(key string) string {
	switch key {
	case MachineKey:
		return s.Host.hardware
	case KernelKey:
		return s.Host.kernel
	case WorkloadKey:
		return s.WorkloadSHA256
	}
	return s.KeyedRun.Value(key)
}

// displayValue returns the setup's value of a key, for a reader.
func (s *SetupRuns) displayValue(key string) string {
	switch key {
	case WorkloadKey:
		return s.WorkloadRef
	case "store-version":
		return strings.TrimPrefix(s.StoreVersion, s.Store+" ")
	}
	return s.Value(key)
}

// Host describes an environment. Its fields are empty if they are not known.
type Host struct{ hardware, kernel string }

// Hardware describes the machine without its software.
func (h *Host) Hardware() string { return h.hardware }

// HostOf describes an environment.
func HostOf(e record.Environment) *Host {
	h := &Host{kernel: e.Kernel}
	if e.Known() {
		// The usable memory differs by a few megabytes between kernels, and even between boots.
		const gibibyte = 1 << 30
		memory := e.MemoryBytes
		if memory > gibibyte {
			memory = int64(math.Round(float64(memory)/gibibyte)) * gibibyte
		}
		h.hardware = format.JoinNames(format.Machine(e.CPU, e.Cores, memory), format.Limits(e.CPULimit, e.MemoryLimitBytes), e.Virtualization)
	}
	if e.OS != "" && e.Kernel != "" {
		h.kernel += " (" + format.JoinNames(e.OS, e.ClockSource) + ")"
	}
	return h
}

// HostOfTestbed describes the machines of a run with remote hosts.
func HostOfTestbed(b *testbed.Bed) *Host {
	return &Host{hardware: b.Describe(testbed.Shape.Hardware), kernel: b.Describe(testbed.Shape.System)}
}

// eventsBetween returns the differences between two setups in some keys. `at` is the point of the
// second setup. Unlike [DifferingKeys], it keeps a difference that follows from another, because a history lists every event.
func eventsBetween(a, b *SetupRuns, keys []string, at int) (events []Event) {
	events = upgradesBetween(a, b, keys, at)
	newSuite := slices.ContainsFunc(events, func(e Event) bool { return e.Key == SuiteKey })
	for _, key := range keys {
		if KindOf(key) == "" || IsMethod(key) || newSuite && key == SuiteLabel {
			continue
		}
		if differs(key, a.Value(key), b.Value(key)) {
			e := Event{At: at, Kind: KindOf(key), Key: key, From: a.displayValue(key), To: b.displayValue(key)}
			if a.HasFairOption(key) || b.HasFairOption(key) { // benchctl has changed what the command measures
				e.Kind = EventWorkload
			}
			events = append(events, e.withText(b.storeLabel))
		}
	}
	return events
}

// Conditions returns the description of a host by key: [MachineKey] and [KernelKey].
func (h *Host) Conditions() map[string]string {
	return map[string]string{MachineKey: h.hardware, KernelKey: h.kernel}
}

// DescribeEvent returns the [Event.Text] of a change.
func DescribeEvent(key, store, from, to string) string {
	return Event{Key: key, From: from, To: to}.withText(store).Text
}

// CompareCauses orders keys as a sentence names their events.
func CompareCauses(a, b string) int {
	return slices.Index(eventKinds, KindOf(a)) - slices.Index(eventKinds, KindOf(b))
}

func (e Event) withText(store string) Event {
	subject := cmp.Or(methodOf(e.Key).subject, selection.Short(e.Key))
	unset := "none"
	from, to := e.From, e.To
	switch e.Key {
	case "store-version":
		subject = store
		unset = "an unknown version"
	case endpointsKey:
		subject = store
		unset = "a cluster that benchctl deployed"
		from = format.If(from != "", "the running cluster at "+from)
		to = format.If(to != "", "the running cluster at "+to)
	case WorkloadKey:
		subject = "the workload"
	case HardwareKey:
		subject = "the emulated hardware"
	case SuiteKey:
		subject = "the suite"
	case selection.Paired:
		subject = "pairing"
	case PlacementKey:
		subject = "client placement"
	case "promised":
		subject = "the read consistency"
	case "held-by":
		subject = "the nodes that hold a write"
	case "plugin":
		subject = "the plugin's binary"
	case "plugin-version":
		subject = "the plugin"
	case MachineKey, KernelKey, "filesystem":
		subject = "the " + e.Key
		unset = "an unknown one"
		if e.Key == MachineKey && from != "" && to != "" {
			from, to = "("+from+")", "("+to+")"
		}
	}
	if strings.HasPrefix(e.Key, selection.OptionPrefix) {
		subject = "the option " + subject
		unset = "its default"
	}
	e.Text = subject + " went from " + cmp.Or(from, unset) + " to " + cmp.Or(to, unset)
	if e.From == e.To {
		e.Text = fmt.Sprintf("%s changed and returned to %s", subject, cmp.Or(to, unset))
	}
	return e
}

// Label names the new value for a table or a chart, as in "etcd 3.6.4".
func (e Event) Label(names storename.Names, store string) string {
	name := names.Name(store)
	switch {
	case e.Key == "store-version" && e.To == "":
		return name + " of unknown version"
	case e.Key == "store-version":
		return names.Versioned(store, e.To)
	case e.Key == MachineKey:
		return "other machine"
	case IsMethod(e.Key):
		return methodOf(e.Key).label
	case e.Key == "plugin":
		return "rebuilt plugin"
	case e.Key == "promised":
		return name + " " + e.To + " reads"
	case e.Key == endpointsKey && e.From == "":
		return store + " on a running cluster"
	case e.Key == endpointsKey && e.To == "":
		return store + " deployed by benchctl"
	case e.Key == endpointsKey:
		return store + " on other endpoints"
	}
	return format.If(KindOf(e.Key) == EventSetup || KindOf(e.Key) == EventPlugin, store+" ") + selection.Short(e.Key) + " " + cmp.Or(e.To, "unset")
}

// classifyEvents marks the routine events, and sets the breaks.
func (s *Series) classifyEvents() {
	const fewestRoutine = 3
	counts := map[string]int{}
	for _, e := range s.Events {
		counts[e.Key]++
	}
	for i := range s.Events {
		e := &s.Events[i]
		e.Routine = counts[e.Key] >= fewestRoutine && 2*counts[e.Key] >= len(s.Points)
		if e.Routine && (e.Key == "hosts" || e.Key == selection.NodeHosts) { // hosts that are created for each experiment
			e.Kind = EventSetup
		}
		if e.Breaks() {
			s.Breaks = append(s.Breaks, e.At)
		}
	}
	s.Breaks = slices.Compact(s.Breaks)
}

// eventsIn returns the events at the points from first to last.
func (s *Series) eventsIn(first, last int) []Event {
	index := func(at int) int {
		i, _ := slices.BinarySearchFunc(s.Events, at, func(e Event, at int) int { return cmp.Compare(e.At, at) })
		return i
	}
	return s.Events[index(first):index(last+1)]
}

// CausesIn returns one event for each key that changed at the points from first to last, the
// likeliest cause first.
func (s *Series) CausesIn(first, last int) (causes []Event) {
	for _, e := range s.eventsIn(first, last) {
		if i := slices.IndexFunc(causes, func(event Event) bool { return event.Key == e.Key }); i >= 0 {
			causes[i].To = e.To
			causes[i] = causes[i].withText(s.Names.Name(s.Store))
		} else {
			causes = append(causes, e)
		}
	}
	rank := func(e Event) int {
		if e.Routine && !e.Breaks() {
			return len(eventKinds) + slices.Index(eventKinds, e.Kind)
		}
		return slices.Index(eventKinds, e.Kind)
	}
	slices.SortStableFunc(causes, func(a, b Event) int { return cmp.Compare(rank(a), rank(b)) })
	return causes
}

// causeAt identifies the likeliest cause of a change at a point, so that it can be matched with
// that in other series. `rare` says whether the identity includes the values.
func (s *Series) causeAt(at int) (id string, rare bool) {
	causes := s.CausesIn(at, at)
	if len(causes) == 0 {
		return "", false
	}
	e := causes[0]
	id = e.Key
	if e.Kind == EventVersion || e.Kind == EventPlugin || e.Kind == EventSetup {
		id += "\x00" + s.Store
	}
	if e.Routine {
		return id, false
	}
	return id + "\x00" + e.From + "\x00" + e.To, true
}

// findCauses sets the events of a change. A change that comes with other conditions, such as a new machine,
// is never a regression of the store.
func (c *Change) findCauses() {
	lead := c.Effects[0].Typical
	c.Events = []Event{}
	if lead.End == 0 { // an event during a drift is not its cause
		c.Events = append(c.Events, lead.Line.Series.CausesIn(c.window())...)
	}
	c.Conditions = slices.ContainsFunc(c.Events, Event.Breaks)
	c.Regression = lead.Worse && !c.Conditions
}
