package load

import "fmt"

// Stage is the unit of execution and archiving: a phase, one step of a rate search, or the warm-up at full speed.
type Stage struct {
	Phase
	Of  int // the phase's position in the load
	Try int // step of a rate search, from 1; 0 for the phase itself
	// FullSpeed marks the stage that executes [Load.FullSpeed]. It has no mix, and Of is the phase that follows.
	FullSpeed bool
}

// Stages returns the stages of a run in order. A rate search has one warm-up stage per
// step, followed by the measured phase at the highest rate that met the latency target.
// These rates are only known at run time.
func (l *Load) Stages() []Stage {
	var stages []Stage
	for i, phase := range l.Phases {
		if phase.Until != nil {
			for try := 1; try <= phase.Steps; try++ {
				one := phase
				one.Name, one.Warmup = fmt.Sprintf("%s-try-%02d", phase.Name, try), true
				stages = append(stages, Stage{Phase: one, Of: i, Try: try})
			}
		}
		stages = append(stages, Stage{Phase: phase, Of: i})
	}
	return l.withFullSpeed(stages)
}
