package judge

import (
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// OnlySlows reports whether a warning is about a disturbance that can only lengthen latencies. A limit
// on them that was met nevertheless is met.
func OnlySlows(w record.Warning) bool {
	if w.Code == warning.GeneratorLimit.Code { // with numbers, it counts the sessions that the load lacked
		return w.Strings["resource"] == "CPU" && len(w.Numbers) == 0
	}
	return w.Code == warning.BackgroundLoad.Code || w.Code == warning.CPUSteal.Code || w.Code == warning.GeneratorStalled.Code
}

// Disturbed describes a miss during such a disturbance.
func Disturbed(w record.Warning) Obstacle { return describeInvalid(w) }

// RaisedRate describes a miss at a higher rate than the user has stated.
func RaisedRate() Obstacle {
	return Obstacle{
		Reason: "a target was missed at the higher rate that was measured to get enough samples",
		Remedy: "measure for so long that the stated rate yields enough samples",
	}
}
