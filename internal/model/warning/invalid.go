package warning

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
)

// A result is invalid if [Invalidates] or [MostlyFailed] holds. internal/archive/select_invalid.go has the same rule in SQL.

// Invalidates reports whether an archived warning invalidates the named phase of a run. A warning about
// a node, or about a phase without results, such as a warm-up, concerns all phases.
func Invalidates(details []record.Warning, phase string, hasResults func(phase string) bool) bool {
	return slices.ContainsFunc(details, func(w record.Warning) bool {
		return w.Severity == invalid && (w.Phase == phase || w.Scope == node || !hasResults(w.Phase))
	})
}

// MostlyFailed reports whether [OperationsFailed], which is never archived, invalidates a result of a run with the
// given faults. It spares a phase that waited for the store to recover, which consists mostly of its outage.
func MostlyFailed(s *record.Summary, faults []record.Fault) bool {
	if s.Warmup || s.Errors == 0 || float64(s.Errors) < OperationsFailed.Grade.Invalid*float64(s.Ops+s.Errors) {
		return false
	}
	return !slices.ContainsFunc(faults, func(f record.Fault) bool {
		served := s.Ops > 0 || f.Recovery != nil && f.Recovery.FirstAck != nil
		return f.Phase == s.Phase && f.FillsPhase() && served
	})
}
