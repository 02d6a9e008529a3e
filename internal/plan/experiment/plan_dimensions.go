package experiment

import (
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// This file carries the dimensions from a setup to its runs and their drivers.

var (
	setupDimensions = dimension.FieldsOf[Setup]()
	runDimensions   = dimension.FieldsOf[PlannedRun]()
	copyToDriver    = dimension.Copier[driver.Setup, PlannedRun]()
)

// checkDimensions rejects the values that a new run may not have.
func (s Setup) checkDimensions() error {
	for _, d := range dimension.All {
		for _, value := range setupDimensions.List(&s, d) {
			if value == "" && d.Optional {
				continue
			}
			_, err := d.Parse(value)
			if err != nil && d == dimension.Distance {
				return usererr.Errorf(ErrNetwork, "%w", err)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// checkDimensions rejects an archived run with a value that benchctl cannot have planned.
func (r *PlannedRun) checkDimensions() error {
	for _, d := range dimension.All {
		for _, value := range runDimensions.List(r, d) {
			normal, err := d.Normalize(value)
			if err != nil || normal != value || d.Numeric && value[0] == '-' {
				return usererr.Errorf(ErrPlan, "invalid %s %.40q", d.Noun, value)
			}
		}
	}
	return nil
}

// sweepSize returns the number of combinations of the setup's dimensions and named hardware.
func (s Setup) sweepSize() float64 {
	n := float64(max(len(s.Hardware), 1))
	for _, d := range dimension.All {
		if d.Arity == dimension.Swept {
			n *= float64(max(len(setupDimensions.List(&s, d)), 1))
		}
	}
	return n
}

// sweep returns a copy of a run for each combination of the setup's named hardware and of the
// dimensions that the run does not have yet. The order must not change, because a seed has to give
// the same plan in every release.
func (s Setup) sweep(run PlannedRun) []PlannedRun {
	runs := s.onNamedHardware(run)
	for _, d := range slices.Backward(dimension.All) {
		values := setupDimensions.List(&s, d)
		if len(values) == 0 || len(runDimensions.List(&run, d)) > 0 {
			continue
		}
		if d.Location && len(run.Endpoints) > 0 { // benchctl does not place an existing cluster
			continue
		}
		if d.Optional { // a program may have given any spelling
			values = normalForms(d, values)
		}
		perRun := len(values)
		if d.Arity == dimension.Swept {
			perRun = 1
		}
		var expanded []PlannedRun
		for _, r := range runs {
			for value := range slices.Chunk(values, perRun) {
				runDimensions.SetList(&r, d, value)
				expanded = append(expanded, r)
			}
		}
		runs = expanded
	}
	return runs
}

// normalForms returns the normal forms of values that checkDimensions has accepted.
func normalForms(d *dimension.Dimension, values []string) []string {
	forms := make([]string, len(values))
	for i, value := range values {
		forms[i], _ = d.Normalize(value) // fails only for "", which it returns
	}
	return forms
}
