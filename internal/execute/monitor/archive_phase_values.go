package monitor

import "github.com/benchctl/benchctl/internal/model/record"

// PhaseValueWriter is a RunWriter that archives values that are measured once per phase.
// With other writers, runs have no such values.
type PhaseValueWriter interface {
	// PhaseValue stores a value, replacing any earlier one of the same phase and name.
	PhaseValue(v record.PhaseValue) error
}

// WritePhaseValue archives a value of a phase. It drops errors: see RunWriter.
func WritePhaseValue(into RunWriter, v record.PhaseValue) {
	if w, ok := into.(PhaseValueWriter); ok {
		_ = w.PhaseValue(v)
	}
}
