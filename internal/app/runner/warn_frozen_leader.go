package runner

import (
	"slices"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// warnOfFreeze warns if a leader that should go silent will only freeze.
func (j *Job) warnOfFreeze() {
	if !slices.ContainsFunc(j.Runs, silencesLocalLeader) {
		return
	}
	err := host.CheckDropPackets()
	if err != nil {
		j.runner.warn("the leader will freeze instead of going silent, and clients can take far longer to recover from that; " +
			"benchctl cannot drop its packets: " + err.Error())
	}
}

// silencesLocalLeader reports whether a run silences a leader on this machine. It ignores nodes on other hosts
// and on the emulated network, whose agents have their own privileges.
func silencesLocalLeader(run experiment.PlannedRun) bool {
	silences := func(p load.Phase) bool { return p.SizesFailover() && p.Faults[0].Do == load.Pause }
	return len(run.NodeHosts)+len(run.Endpoints) == 0 && slices.ContainsFunc(run.Load.Phases, silences)
}
