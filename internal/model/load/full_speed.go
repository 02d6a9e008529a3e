package load

import (
	"errors"
	"fmt"
	"slices"
)

// FullSpeedStage names the stage that executes [Load.FullSpeed]. No declared phase has an underscore.
const FullSpeedStage = "full_speed"

// FullSpeed is the first part of the warm-up of a JIT-compiled cluster. The run's sessions and watchers execute
// it after the fills. It has keys of its own and no samples, so it changes neither the workload's data nor a result.
type FullSpeed struct {
	Load *Load `json:"load"` // its last phase is an automatic warm-up in a closed loop
	// Threads is the most threads. A run with fewer sessions shares them, if the driver allows that.
	Threads int `json:"threads"`
}

// Phase returns the phase that runs at full speed.
func (f *FullSpeed) Phase() Phase { return f.Load.Phases[len(f.Load.Phases)-1] }

func (f *FullSpeed) validate() error {
	if f.Load == nil || f.Load.FullSpeed != nil || len(f.Load.Groups) > 0 || f.Threads < 1 {
		return errors.New("full_speed needs threads, and a load without groups or a full_speed of its own")
	}
	err := f.Load.Validate()
	if err != nil {
		return fmt.Errorf("full_speed: %w", err)
	}
	if f.Phase().Auto == nil {
		return errors.New("full_speed must end with an automatic warm-up")
	}
	return nil
}

// withFullSpeed inserts the stage of [Load.FullSpeed] before the first stage that is no fill.
func (l *Load) withFullSpeed(stages []Stage) []Stage {
	next := slices.IndexFunc(stages, func(s Stage) bool { return !s.Fill })
	if l.FullSpeed == nil || next < 0 {
		return stages
	}
	phase := Phase{Name: FullSpeedStage, Warmup: true, For: l.FullSpeed.Phase().For}
	return slices.Insert(stages, next, Stage{Phase: phase, Of: stages[next].Of, FullSpeed: true})
}
