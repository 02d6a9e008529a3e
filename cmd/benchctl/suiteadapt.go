package main

import (
	"strings"

	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
)

// adapts reports whether a suite, as the user named it, changes its defaults instead of rejecting a
// command. Version 1 of the comparison was released without that.
func adapts(ref string) bool {
	name, version, _ := strings.Cut(ref, "@")
	return name == nextcommand.ComparisonSuite && version != "1"
}

// adapt lets a suite change the settings that no flag has chosen.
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
