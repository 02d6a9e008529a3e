package judge

import (
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// AboutGenerator reports whether a warning says that the load generator could not keep up.
func AboutGenerator(w record.Warning) bool {
	return w.Code == warning.GeneratorLimit.Code || w.Code == warning.GeneratorStalled.Code
}

// GeneratorLimit describes a load generator that was the limit, as a warning shows.
func GeneratorLimit(w record.Warning) Obstacle {
	if w.Code == warning.GeneratorLimit.Code {
		return Obstacle{w.Message, remedyOf(w)}
	}
	return Obstacle{"the load generator, not the store, was the limit: " + w.Message, remedyOf(w)}
}
