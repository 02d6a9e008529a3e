package plot

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
)

// actionPhrases precede the name of a fault's target, if it has one.
var actionPhrases = map[load.Action]string{
	load.Kill:          "killing",
	load.Stop:          "stopping",
	load.Pause:         "pausing",
	load.Power:         "a power loss on",
	load.SlowDisk:      "slowing the disk of",
	load.HangDisk:      "a disk hang on",
	load.FailDisk:      "a disk failure on",
	load.FullDisk:      "filling the disk of",
	load.Partition:     "partitioning",
	load.Delay:         "adding delay to",
	load.Loss:          "packet loss at",
	load.Bandwidth:     "throttling the links of",
	load.MoveLeader:    "a leader transfer",
	load.Compact:       "starting a compaction",
	load.Defragment:    "defragmenting",
	load.Snapshot:      "a snapshot of",
	load.ReplaceMember: "replacing",
}

var targetPhrases = map[load.Target]string{
	load.ToLeader:    "the leader",
	load.ToFollower:  "a follower",
	load.ToFollowers: "a minority of followers",
	load.ToAny:       "a node",
	load.ToAll:       "all nodes",
	load.ToMajority:  "a majority",
	load.ToMinority:  "a minority",
	load.ToEach:      "each node in turn",
}

// describeFault turns ACTION:TARGET into words such as "killing the leader".
func describeFault(name string) string {
	if name == comparison.AnyFault {
		return "the fault"
	}
	action, target, _ := strings.Cut(name, ":")
	target, _, _ = strings.Cut(target, ":") // the rest says which links a network fault affects
	words, known := actionPhrases[load.Action(action)]
	if !known {
		return name
	}
	return strings.TrimSpace(words + " " + cmp.Or(targetPhrases[load.Target(target)], target))
}

// headingWithoutOperation returns the heading of a metric that describes a fault or the state of the store, or else "".
// It names the phase only if that tells panels apart.
func headingWithoutOperation(w *concluded.Workload, of workload.MetricName, part comparison.Part) string {
	m := metric.Of(of)
	heading := format.Capitalize(label(w, of))
	inPhase := " in phase " + part.Phase
	if of.OfFaults() {
		repeated := slices.ContainsFunc(partsOf(w, of), func(p comparison.Part) bool { return p.Op == part.Op && p.Phase != part.Phase })
		return heading + " after " + describeFault(part.Op) + format.If(repeated, inPhase)
	}
	describesState := m.Scope == metric.Phase && (m.Recorded || m.Peak)
	if !describesState {
		return ""
	}
	faults := moreslices.Filter(w.Faults, func(p comparison.Part) bool { return p.Phase == part.Phase })
	switch {
	case len(partsOf(w, of)) == 1:
		return heading
	case len(faults) == 1 && faults[0].Name == faults[0].Op: // no other phase has this fault
		return heading + " after " + describeFault(faults[0].Op)
	}
	return heading + inPhase
}
