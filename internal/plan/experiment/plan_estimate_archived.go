package experiment

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

// maxArchivedRuns is the number of runs of one store and workload that estimates consider.
const maxArchivedRuns = 100

// archivedRun is a complete run whose phase durations predict those of similar runs.
type archivedRun struct {
	record.Run
	setup  driver.Setup
	phases map[string]time.Duration
}

// NoteArchived records archived runs, oldest first, and their phases for [Plan.Estimates].
func (p *Plan) NoteArchived(runs []record.Run, phases []record.Phase) {
	took := map[int64]map[string]time.Duration{}
	for _, phase := range phases {
		if phase.Ended <= phase.Started {
			continue
		}
		if took[phase.RunID] == nil {
			took[phase.RunID] = map[string]time.Duration{}
		}
		took[phase.RunID][phase.Name] = phase.Ended - phase.Started
	}
	p.archived = map[[2]string][]archivedRun{}
	for _, run := range slices.Backward(runs) {
		old := archivedRun{Run: run, phases: took[run.ID]}
		key := [2]string{run.Store, run.WorkloadSHA256}
		if run.State == record.Complete && len(p.archived[key]) < maxArchivedRuns && json.Unmarshal(run.Setup, &old.setup) == nil {
			p.archived[key] = append(p.archived[key], old)
		}
	}
	p.hashes = map[string]string{}
	for _, d := range p.Definitions() {
		p.hashes[d.Ref()] = d.SHA256()
	}
}

// archivedDuration returns the mean duration of a phase in the archived runs that are most like
// a planned run. It returns false if the phase has a fixed duration or no run is similar enough.
func (p *Plan) archivedDuration(run PlannedRun, phase load.Phase) (_ time.Duration, found bool) {
	if phase.Auto == nil && phase.For > 0 && phase.UntilRecovered == 0 { // the duration is fixed
		return 0, false
	}
	if phase.Auto != nil && (run.Guest || run.ShortWarmUp || run.WarmsUpCluster()) { // an archived run may have had a longer warm-up
		return 0, false
	}
	if phase.Failover && len(run.Libraries) > 0 { // an archived setup does not say which libraries it had
		return 0, false
	}
	var sum, n time.Duration
	best := 0
	for _, old := range p.archived[[2]string{run.Store, p.hashes[run.Workload]}] {
		took, known := old.phases[phase.Name]
		if !known || !old.predicts(run, phase, took) {
			continue
		}
		switch like := old.similarity(run); {
		case like > best:
			best = like
			sum = took
			n = 1
		case like == best:
			sum, n = sum+took, n+1
		}
	}
	if n == 0 {
		return 0, false
	}
	if phase.Auto != nil {
		return min(sum/n, phase.For), true
	}
	return sum / n, true
}

// predicts reports whether the duration of an archived phase says anything about a planned one.
func (a archivedRun) predicts(run PlannedRun, phase load.Phase, took time.Duration) bool {
	if a.setup.External != (len(run.Endpoints) > 0) {
		return false
	}
	if phase.Auto != nil { // a shorter warm-up than the minimum was that of a guest
		return a.Params["warmup"] == run.Params["warmup"] && took >= phase.Auto.Min
	}
	for name, value := range run.Params { // any other parameter may change the amount of work
		if a.Params[name] != value && name != "warmup" && name != "duration" {
			return false
		}
	}
	if dependsOnSpeed(run, phase) && !a.sameCluster(run) {
		return false
	}
	return a.Threads == run.Threads
}

// archivedOverhead returns the time that the newest similar run spent outside its phases, or 0. It
// applies to runs that measure a count of operations, whose keys can take as long to verify as to write.
func (p *Plan) archivedOverhead(run PlannedRun) time.Duration {
	phases := run.Load.Phases
	counted := slices.IndexFunc(phases, func(phase load.Phase) bool { return !phase.Warmup && dependsOnSpeed(run, phase) })
	if counted < 0 {
		return 0
	}
	for _, old := range p.archived[[2]string{run.Store, p.hashes[run.Workload]}] {
		if old.setup.Paired || !old.predicts(run, phases[counted], 0) { // a paired run also waits for the others
			continue
		}
		overhead := old.EndedAt.Sub(old.StartedAt)
		for _, took := range old.phases {
			overhead -= took
		}
		return overhead
	}
	return 0
}

func (a archivedRun) sameCluster(run PlannedRun) bool {
	if a.setup.External {
		return slices.Equal(a.setup.Endpoints, run.Endpoints)
	}
	return a.setup.Nodes == run.Nodes && a.sameHardware(run) && a.sameOptions(run)
}

func (a archivedRun) sameOptions(run PlannedRun) bool {
	for name, value := range run.Options {
		if a.setup.Options[name] != value {
			return false
		}
	}
	return true
}

func (a archivedRun) sameHardware(run PlannedRun) bool {
	return !slices.ContainsFunc(dimension.All, func(d *dimension.Dimension) bool {
		return d.Preset && d.Of(&a.setup) != runDimensions.Value(&run, d)
	})
}

// similarity returns a positive rank. Each setting outweighs all that follow it.
func (a archivedRun) similarity(run PlannedRun) int {
	rank := 1
	for _, same := range []bool{a.sameHardware(run), a.setup.Nodes == run.Nodes, a.sameOptions(run), a.Threads == run.Threads} {
		rank *= 2
		if same {
			rank++
		}
	}
	return rank
}
