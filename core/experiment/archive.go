package experiment

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/warning"
)

// Archive keeps experiments.
type Archive interface {
	// Environment and Workload keep what runs refer to, once.
	Environment(ctx context.Context, e record.Environment) (id int64, err error)
	Workload(ctx context.Context, w record.Workload) error
	BeginExperiment(ctx context.Context, e record.Experiment) (id int64, err error)
	BeginRun(ctx context.Context, r record.Run, phases []record.Phase) (RunWriter, error)
}

// RunWriter keeps one run. It is used by several goroutines at once. An error of
// its methods means that the archive takes no more of the run: Finish then
// returns one too.
type RunWriter interface {
	ID() int64
	LoadWriter
	NoteWriter
	// Finish archives how the run ended; failure is empty unless it failed.
	Finish(ctx context.Context, state record.State, failure string) error
}

// LoadWriter keeps what a load produces. Times count from the run's zero.
type LoadWriter interface {
	Started(zero time.Time, storeVersion string) error
	PhaseStarted(phase int, at time.Duration) error
	Offered(phase int, o record.Offered) error
	Chunk(header sample.Header, data []byte) error
	PhaseEnded(phase int, at time.Duration, samples, unstarted int64) error
	Failure(phase int, f record.Failure) error // its phase is not set
	Surroundings(phase int, s record.Surroundings) error
	OtherHosts(phase int, did map[string]record.Surroundings) error // by name
	Verdict(v record.Verdict) error
}

// NoteWriter keeps what else is known of a run.
type NoteWriter interface {
	Event(e record.Event) error
	// Fault keeps a fault, in the place of what was said of the one with its number.
	Fault(f record.Fault) error
	NodeSecond(s record.NodeSecond) error
	Client(c record.Client) error
	Host(h record.Host) error
	Clock(c record.Clock) error
	LostNodes(n int) error // that have ended by themselves so far
	Warn(texts ...string) error
}

// WarningWriter is a RunWriter that archives warnings in structured form. Other writers
// receive the texts through Warn.
type WarningWriter interface {
	AddWarnings(warnings ...record.Warning) error
}

// warn archives warnings under the name of their run. It drops errors: see RunWriter.
func warn(into RunWriter, run Run, warnings ...record.Warning) {
	if len(warnings) == 0 {
		return
	}
	named := make([]record.Warning, len(warnings))
	for i, w := range warnings {
		named[i] = warning.Named(run.String(), w)
	}
	if structured, ok := into.(WarningWriter); ok {
		_ = structured.AddWarnings(named...)
		return
	}
	_ = into.Warn(warning.Texts(named)...)
}

// inPhase sets the phase of warnings.
func inPhase(name string, warnings []record.Warning) []record.Warning {
	for i := range warnings {
		warnings[i].Phase = name
	}
	return warnings
}
