package load

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// PlannedFault is a fault to inject during a measured phase. Its times are relative to the phase
// start. Either [PlannedFault.At] or [PlannedFault.Every] schedules it.
type PlannedFault struct {
	Do    Action
	By    Amount        // magnitude, for actions that have one
	To    Target        // target nodes; empty if the action applies to the whole store
	From  Peers         // the other end of the affected links; empty means all
	Way   Way           // direction of the affected links; empty means both
	At    time.Duration // time of a single injection
	Every time.Duration // interval of repeated injections; if 0, At applies
	For   time.Duration // duration; if 0, the fault is undone immediately
	Held  bool          // lasts until the store has failed over, and For is only the limit: see [Phase.Hold]
}

// Action is a kind of fault.
type Action string

// The actions.
const (
	Kill  Action = "kill"  // kills nodes with SIGKILL and restarts them
	Stop  Action = "stop"  // shuts nodes down gracefully and restarts them
	Pause Action = "pause" // suspends nodes with SIGSTOP and resumes them

	// Disk faults.
	Power    Action = "power"
	SlowDisk Action = "slow-disk"
	HangDisk Action = "hang-disk"
	FailDisk Action = "fail-disk"
	FullDisk Action = "full-disk"

	// Network faults.
	Partition Action = "partition"
	Delay     Action = "delay"
	Loss      Action = "loss"
	Bandwidth Action = "bandwidth"

	// Maintenance operations. Each action is named after the driver capability that it
	// needs.
	MoveLeader Action = "move-leader"
	Compact    Action = "compact"
	Defragment Action = "defragment"
	Snapshot   Action = "snapshot"
	// ReplaceMember destroys a node and its data, and adds a new member instead.
	ReplaceMember Action = "replace-member"
)

// Needs describes an action's requirements: which fields of Fault must be set, and what
// the cluster must provide.
type Needs struct {
	Action Action
	Target Need    // whether PlannedFault.To is required
	Time   Need    // whether PlannedFault.For is required
	By     Measure // the kind of PlannedFault.By that is required; empty if none is allowed
	Nodes  int     // minimum cluster size; 0 means any
	Rest   bool    // the unaffected nodes must form a majority
	Disk   bool    // needs fault-injecting disks
	Links  bool    // needs an emulated network
	Effect Effect  // on other clients; read it with [Action.Effect]
}

// Need specifies whether a field is forbidden, optional or required.
type Need int

// The values of Need.
const (
	No   Need = iota // forbidden
	May              // optional
	Must             // required
)

// Actions lists every action. Package executor has a handler for each.
var Actions = []Needs{
	{Action: Kill, Target: Must, Time: May},
	{Action: Stop, Target: Must, Time: May},
	{Action: Pause, Target: Must, Time: Must},
	{Action: Power, Target: Must, Time: May, Disk: true},
	{Action: SlowDisk, Target: Must, Time: Must, By: ByTime, Disk: true},
	{Action: HangDisk, Target: Must, Time: Must, Disk: true},
	{Action: FailDisk, Target: Must, Time: Must, Disk: true},
	{Action: FullDisk, Target: Must, Time: Must, Disk: true},
	{Action: Partition, Target: Must, Time: Must, Links: true},
	{Action: Delay, Target: Must, Time: Must, By: ByTime, Links: true},
	{Action: Loss, Target: Must, Time: Must, By: ByShare, Links: true},
	{Action: Bandwidth, Target: Must, Time: Must, By: ByRate, Links: true},
	{Action: MoveLeader, Nodes: 2, Effect: EffectLeaderTransfer},
	{Action: Compact, Effect: EffectCompaction},
	{Action: Defragment, Target: Must, Effect: EffectDefragmentation},
	{Action: Snapshot, Target: Must, Effect: EffectSnapshot},
	{Action: ReplaceMember, Target: Must, Time: May, Rest: true, Effect: EffectMembership},
}

// Needs returns the requirements of an action, and false if the action is unknown.
func (a Action) Needs() (Needs, bool) {
	i := slices.IndexFunc(Actions, func(n Needs) bool { return n.Action == a })
	if i < 0 {
		return Needs{}, false
	}
	return Actions[i], true
}

// NeedsDisk reports whether the fault needs fault-injecting disks.
func (f PlannedFault) NeedsDisk() bool {
	needs, _ := f.Do.Needs()
	return needs.Disk
}

// NeedsNetwork reports whether the fault needs an emulated network.
func (f PlannedFault) NeedsNetwork() bool {
	needs, _ := f.Do.Needs()
	return needs.Links
}

// NeedsNetwork reports whether any fault of the load needs an emulated network.
func (l *Load) NeedsNetwork() bool {
	return slices.ContainsFunc(l.Phases, func(p Phase) bool { return slices.ContainsFunc(p.Faults, PlannedFault.NeedsNetwork) })
}

// ActionNames lists the actions.
func ActionNames() Words[Action] {
	var names Words[Action]
	for _, n := range Actions {
		names = append(names, n.Action)
	}
	return names
}

// Peers selects the other end of the links that a network fault affects.
type Peers string

// The values of Peers.
const (
	FromAll     Peers = "all"
	FromNodes   Peers = "nodes"
	FromClients Peers = "clients"
)

// AllPeers lists the values of Peers.
var AllPeers = Words[Peers]{FromAll, FromNodes, FromClients}

// Way is the direction of traffic that a network fault affects.
type Way string

// The directions.
const (
	Both Way = "both"
	In   Way = "in"  // traffic to the target nodes
	Out  Way = "out" // traffic from the target nodes
)

// Ways lists the directions.
var Ways = Words[Way]{Both, In, Out}

// Whom returns the fault's target in command-line syntax, such as "leader" or
// "leader:clients:in".
func (f PlannedFault) Whom() string {
	faultTarget := string(f.To)
	if f.From != "" && f.From != FromAll {
		faultTarget += ":" + string(f.From)
	}
	if f.Way != "" && f.Way != Both {
		faultTarget += ":" + string(f.Way)
	}
	return faultTarget
}

// String describes the fault, such as "kill leader at 5s for 3s".
func (f PlannedFault) String() string {
	text := string(f.Do)
	if f.By != (Amount{}) {
		text += " by " + f.By.String()
	}
	if f.To.Number() > 0 {
		text += " node"
	}
	if f.To != "" {
		text += " " + string(f.To)
	}
	if f.From != "" && f.From != FromAll {
		text += " from " + string(f.From)
	}
	if f.Way != "" && f.Way != Both {
		text += " one way " + string(f.Way)
	}
	if f.Every > 0 {
		text += " every " + f.Every.String()
	} else {
		text += " at " + f.At.String()
	}
	if f.Held {
		text += " until after writes resume,"
	}
	if f.For > 0 {
		text += " for "
		if f.Held {
			text += "at most "
		}
		text += f.For.String()
	}
	return text
}

// DescribeFaults returns one line for each phase that has faults.
func (l *Load) DescribeFaults() []string {
	var lines []string
	for _, phase := range l.Phases {
		var words []string
		for _, fault := range phase.Faults {
			text := fault.String()
			if phase.SizesFailover() {
				text = strings.Replace(text, " for ", " until the store recovers, for at most ", 1)
			}
			words = append(words, text)
		}
		if len(words) > 0 {
			lines = append(lines, phase.Name+": "+strings.Join(words, ", "))
		}
	}
	return lines
}

// Breach validates the fault for a phase and returns the first error, or nil.
func (f PlannedFault) Breach(p Phase) *Breach {
	needs, known := f.Do.Needs()
	if !known {
		return rule(false, "do", "do: %q is not one of %s", f.Do, ActionNames())
	}
	first, field := f.At, "at"
	if f.Every != 0 {
		first, field = f.Every, "every"
	}
	return cmp.Or(
		rule(needs.Target != Must || f.To != "", "do", "%s needs a target (`to`): one of %s, or a node number", f.Do, Targets),
		rule(needs.Target != No || f.To == "", "to", "%s applies to the whole cluster: remove the target (`to`)", f.Do),
		rule(f.To == "" || f.To.Number() > 0 || slices.Contains(Targets, f.To), "to", "to: %q is not one of %s, or a node number starting at 1", f.To, Targets),
		rule(f.Every == 0 || f.At == 0, "at", "a fault needs exactly one of `at` and `every`"),
		rule(first >= 0, field, "%s: %v is negative", field, first),
		rule(f.For >= 0, "for", "for: %v is negative", f.For),
		rule(needs.By != "" || f.By == Amount{}, "by", "%s takes no amount: remove `by`", f.Do),
		rule(needs.By == f.By.measure(), "do", "%s needs an amount (`by`): %s", f.Do, measureHelp[needs.By]),
		rule(needs.Links || f.From == "", "from", "%s is not a network fault: remove `from`", f.Do),
		rule(needs.Links || f.Way == "", "way", "%s is not a network fault: remove `way`", f.Do),
		rule(f.From == "" || slices.Contains(AllPeers, f.From), "from", "from: %q is not one of %s", f.From, AllPeers),
		rule(f.Way == "" || slices.Contains(Ways, f.Way), "way", "way: %q is not one of %s", f.Way, Ways),
		rule(f.To != ToEach || f.Every > 0, "to", "target `each` picks the next node on every repetition: use `every` instead of `at`"),
		f.validateHeld(p),
		rule(needs.Time != Must || f.For > 0, "do", "%s needs a duration, such as @1s+5s (in YAML, `for: 5s`)", f.Do),
		rule(needs.Time != No || f.For == 0, "for", "%s takes no duration: remove `for`", f.Do),
		rule(f.Every == 0 || f.For < f.Every, "for", "a fault that lasts %v and repeats every %v never ends: make `for` shorter than `every`", f.For, f.Every),
		rule(p.For == 0 || first < p.For, field,
			"%s is scheduled at %v, but the phase ends after %v: inject it earlier, or lengthen the phase", f.Do, first, p.For),
	)
}

// validateFaults checks that the phase may have faults, and validates each fault.
func (p Phase) validateFaults() *Breach {
	if len(p.Faults) == 0 {
		return nil
	}
	broken := cmp.Or(
		rule(len(p.Faults) <= MaxFaults, "faults", "too many faults in one phase: %d (the maximum is %d)", len(p.Faults), MaxFaults),
		rule(!p.Warmup, "faults", "a warm-up phase cannot have faults: move them to a measured phase"),
		rule(!p.Fill, "faults", "a fill phase cannot have faults: move them to another phase"),
		rule(len(p.Faults) == 1 || !p.HoldsFault(), "faults",
			"a fault that lasts until the failover must be the only fault of its phase: give it a duration, such as 5s"),
		rule(p.Until == nil, "faults", "faults would distort a rate search: remove `until` or `faults`"),
	)
	for i := 0; i < len(p.Faults) && broken == nil; i++ {
		broken = p.Faults[i].Breach(p)
	}
	return broken
}
