package executor

import (
	"context"
	"encoding/json"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/execute/scrape"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// RunWriter stores one run and must be safe for concurrent use. If a method fails, the
// archive accepts no more data for the run and Finish also fails, so callers may ignore
// the earlier error.
type RunWriter interface {
	ID() int64
	LoadWriter
	NoteWriter
	scrape.Writer
	// Finish archives how the run ended. The argument `failure` is empty unless the run
	// failed.
	Finish(ctx context.Context, state record.State, failure string) error
}

// LoadWriter stores the output of a load. Times are relative to the run start.
type LoadWriter interface {
	Started(zero time.Time, storeVersion string) error
	PhaseStarted(phase int, at time.Duration) error
	Offered(phase int, o record.Offered) error
	Chunk(header sample.Header, data []byte) error
	PhaseEnded(phase int, at time.Duration, samples, unstarted int64) error
	Failure(phase int, f record.Failure) error // the phase is not set in f
	Surroundings(phase int, s record.Surroundings) error
	OtherHosts(phase int, did map[string]record.Surroundings) error // keyed by host name
	Verdict(v record.Verdict) error
}

// NoteWriter stores a run's events, faults, resource usage and other metadata.
type NoteWriter interface {
	Event(e record.Event) error
	// Fault stores a fault, replacing any earlier record with the same number.
	Fault(f record.Fault) error
	NodeSecond(s record.NodeSecond) error
	Client(c record.Client) error
	Host(h record.Host) error
	Clock(c record.Clock) error
	LostNodes(n int) error // number of nodes that have exited unexpectedly so far
	AddWarnings(warnings ...record.Warning) error
	// PhaseValue stores a value, replacing any earlier one of the same phase and name.
	PhaseValue(v record.PhaseValue) error
	Profile(p record.Profile) error
	// ReplaceGuarantees corrects the guarantees with which the run began.
	ReplaceGuarantees(document json.RawMessage) error
}

// warnOfRun archives warnings under the name of their run. It drops errors: see RunWriter.
func warnOfRun(into RunWriter, run experiment.PlannedRun, warnings ...record.Warning) {
	if len(warnings) == 0 {
		return
	}
	named := moreslices.Map(warnings, func(w record.Warning) record.Warning { return warning.Named(run.String(), w) })
	_ = into.AddWarnings(named...)
}

// writePhaseValue archives a value of a phase. It drops errors: see RunWriter.
func writePhaseValue(into RunWriter, v record.PhaseValue) { _ = into.PhaseValue(v) }

func (r *running) warn(warnings ...record.Warning) { warnOfRun(r.writer, r.run, warnings...) }

// groupsOf returns the client groups that take part in a phase, as the archive stores them.
func groupsOf(l *load.Load, phase load.Phase, threads int) []record.Group {
	if len(l.Groups) == 0 {
		return nil
	}
	var groups []record.Group
	for _, m := range l.Members(threads) {
		if own, present := phase.Of(m.Name); present {
			groups = append(groups, record.Group{
				Name: m.Name, FirstThread: m.First, Threads: m.Threads,
				FirstWatcher: threads + m.FirstWatcher, Watchers: m.Watchers, OfferedRate: own.Offered(m.Threads),
			})
		}
	}
	if len(groups) > 1 { // the time of a single group is that of the phase
		for i := range groups {
			groups[i].OwnTime = true
			groups[i].Planned = max(phase.For, phase.UntilRecovered)
		}
	}
	return groups
}
