package kinds

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	planned "github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// actionPhrases precede the name of a fault's target, if it has one.
var actionPhrases = map[planned.Action]string{
	planned.Kill:          "killing",
	planned.Stop:          "stopping",
	planned.Pause:         "pausing",
	planned.Power:         "a power loss on",
	planned.SlowDisk:      "slowing the disk of",
	planned.HangDisk:      "a disk hang on",
	planned.FailDisk:      "a disk failure on",
	planned.FullDisk:      "filling the disk of",
	planned.Partition:     "partitioning",
	planned.Delay:         "adding delay to",
	planned.Loss:          "packet loss at",
	planned.Bandwidth:     "throttling the links of",
	planned.MoveLeader:    "a leader transfer",
	planned.Compact:       "a compaction",
	planned.Defragment:    "defragmenting",
	planned.Snapshot:      "a snapshot of",
	planned.ReplaceMember: "replacing",
}

var targetPhrases = map[planned.Target]string{
	planned.ToLeader:   "the leader",
	planned.ToFollower: "a follower",
	planned.ToAny:      "a node",
	planned.ToAll:      "all nodes",
	planned.ToMajority: "a majority",
	planned.ToMinority: "a minority",
	planned.ToEach:     "each node in turn",
}

// describeFault turns ACTION:TARGET into words such as "killing the leader".
func describeFault(name string) string {
	if name == comparison.AnyFault {
		return "the fault"
	}
	action, target, _ := strings.Cut(name, ":")
	words, known := actionPhrases[planned.Action(action)]
	if !known {
		return name
	}
	return strings.TrimSpace(words + " " + cmp.Or(targetPhrases[planned.Target(target)], target))
}

// headingWithoutOperation returns the heading of a metric that describes a fault or the state of the store, or else "".
// It names the phase only if that tells panels apart.
func headingWithoutOperation(l *conclusion.Workload, of workload.Figure, part comparison.Part) string {
	m := metric.Of(of)
	heading := phrase.Capitalize(label(l, of))
	inPhase := " in phase " + part.Phase
	if of.OfFaults() {
		repeated := slices.ContainsFunc(partsOf(l, of), func(p comparison.Part) bool { return p.Op == part.Op && p.Phase != part.Phase })
		return heading + " after " + describeFault(part.Op) + phrase.If(repeated, inPhase)
	}
	if m.Scope != metric.Phase || !m.Recorded && !m.Peak {
		return ""
	}
	faults := slices.DeleteFunc(slices.Clone(l.Faults), func(p comparison.Part) bool { return p.Phase != part.Phase })
	switch {
	case len(partsOf(l, of)) == 1:
		return heading
	case len(faults) == 1 && faults[0].Name == faults[0].Op: // no other phase has this fault
		return heading + " after " + describeFault(faults[0].Op)
	}
	return heading + inPhase
}
