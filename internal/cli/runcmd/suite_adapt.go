package runcmd

import "github.com/benchctl/benchctl/internal/plan/experiment"

// adapt lets a suite change the settings that no flag has chosen, instead of rejecting a command.
func (f *runFlags) adapt(spec experiment.Spec, given func(flag string) bool) experiment.Spec {
	_, hasDuration := f.given["duration"]
	spec.DefaultNodes = !given("nodes")
	spec.Adaptable = &experiment.Adaptable{
		Pairing:  !given("paired"),
		Nodes:    !given("nodes"),
		Threads:  !given("threads"),
		Duration: !hasDuration,
		Repeat:   !given("repeat"),
		Budget:   !given("budget"),
	}
	return spec.Adapt()
}
