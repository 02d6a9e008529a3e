package judge

import (
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// checkValidity lets shared load through if the interval decides nevertheless, because such load
// only widens it.
func checkValidity(e Evidence) (Obstacle, bool) {
	switch {
	case len(e.Invalid) > 0:
		return describeInvalid(e.Invalid[0]), true
	case len(e.SharedLoad) > 0 && e.Position != Within:
		return describeInvalid(e.SharedLoad[0]), true
	}
	return Obstacle{}, false
}

// describeInvalid describes a warning that invalidates a measurement.
func describeInvalid(w record.Warning) Obstacle {
	if AboutGenerator(w) {
		w.Message = GeneratorLimit(w).Reason
	}
	return Obstacle{"the measurement is invalid: " + w.Message, remedyOf(w)}
}

// remedyOf returns the remedy that the catalogue gives for a warning, as a clause.
func remedyOf(w record.Warning) string {
	kind := warning.Lookup(w.Code)
	if kind == nil || kind.Remedy == "" {
		return "remove the cause, and repeat the run"
	}
	return strings.ToLower(kind.Remedy[:1]) + strings.TrimSuffix(kind.Remedy[1:], ".")
}
