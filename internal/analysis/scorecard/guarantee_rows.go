package scorecard

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Property is a row of words.
type Property struct {
	Name  string
	Cells []Cell // one per column
}

// property returns one row, or none if nothing is known about any column.
func (c *Columns) property(name string, cellOf func(column int) Cell) []Property {
	p := Property{Name: name}
	for i := range c.runs {
		p.Cells = append(p.Cells, cellOf(i))
	}
	if !slices.ContainsFunc(p.Cells, func(cell Cell) bool { return cell.State != NotMeasured }) {
		return nil
	}
	return []Property{p}
}

// failedWorkload returns the row of a workload in which every run failed.
func (c *Columns) failedWorkload(ref string, runs []*Run) Property {
	p := Property{Name: "Workload " + ref}
	for _, own := range splitRuns(runs, len(c.runs), c.columnOf) {
		cell := emptyCell(NotMeasured)
		if len(own) > 0 {
			cell = allFailed(own)
		}
		p.Cells = append(p.Cells, cell)
	}
	return p
}

// dataLoss returns a row if some selected runs of a write-only workload were verified after a power
// loss. The row covers all settings and includes failed runs, so that no loss is hidden.
func (c *Columns) dataLoss(selected []*Run) []Property {
	runs := c.split(slices.DeleteFunc(countedRuns(selected), func(r *Run) bool {
		return !slices.ContainsFunc(r.Faults, func(f record.Fault) bool { return f.Action == "power" })
	}))
	return c.property("Data loss", func(column int) Cell { return summarizeChecks(runs[column], "none", "lost writes") })
}

// verification returns a row if any run was verified.
func (c *Columns) verification() []Property {
	return c.property("Verification", func(column int) Cell { return summarizeChecks(c.runs[column], "passed", "failed") })
}

// summarizeChecks summarizes the verification of runs. A sampled check does not count as a pass.
func summarizeChecks(runs []*Run, passed, failed string) Cell {
	var held, sampled, violated []*Run
	for _, r := range runs {
		switch {
		case r.Verified == record.Violated:
			violated = append(violated, r)
		case r.Verified == record.Held && r.Sampled:
			sampled = append(sampled, r)
		case r.Verified == record.Held:
			held = append(held, r)
		}
	}
	in := func(word string, n int) string {
		return fmt.Sprintf("%s in %s of %s", word, format.Integer(n), format.Count(len(runs), "run"))
	}
	switch {
	case len(violated) > 0:
		return Cell{State: Failed, Text: in(failed, len(violated)), Runs: runIDs(violated)}
	case len(sampled) > 0:
		text := fmt.Sprintf("%s (%s only sampled)", in(passed, len(held)+len(sampled)), format.Integer(len(sampled)))
		return Cell{State: Measured, Text: text, Runs: runIDs(slices.Concat(held, sampled))}
	case len(held) > 0:
		return Cell{State: Measured, Text: in(passed, len(held)), Runs: runIDs(held)}
	}
	return emptyCell(NotMeasured)
}

// guarantees returns the guarantees that the plugins declared. Failure detection is included only
// if some workload has faults.
func (c *Columns) guarantees(faults bool) (rows []Property) {
	type declaration struct {
		setup      *driver.Setup
		guarantees *driver.Guarantees
	}
	declare := func(name string, words func(*Run) string) {
		row := c.property(name, func(column int) Cell {
			var all []string
			seen := map[declaration]bool{}
			for _, r := range c.runs[column] {
				if both := (declaration{r.Setup, r.Guarantees}); !seen[both] {
					seen[both], all = !r.OwnReadMode, append(all, words(r))
				}
			}
			slices.Sort(all)
			all = slices.DeleteFunc(slices.Compact(all), func(w string) bool { return w == "" })
			if len(all) == 0 {
				return Cell{State: NotMeasured, Text: "not known"}
			}
			return Cell{State: Declared, Text: strings.Join(all, " or ")}
		})
		rows = append(rows, row...)
	}
	declare("Writes acknowledged", func(r *Run) string {
		if d := r.Guarantees.Durability; d == "" || d == driver.NotKnown {
			return ""
		}
		writes, _ := r.Guarantees.PromiseParts()
		return strings.TrimPrefix(writes, "writes acknowledged ")
	})
	declare("Reads", func(r *Run) string {
		if r.OwnReadMode && !slices.Contains(c.keys, readMode) {
			return ""
		}
		return strings.TrimPrefix(r.Reads, driver.NotKnown)
	})
	if faults {
		declare("Failure detection", func(r *Run) string {
			if published.NoFailover(r.Run, r.Setup, r.Guarantees) {
				return finding.NoFailoverCell
			}
			return r.Guarantees.FailureDetection
		})
	}
	return rows
}

// lacks returns a function that reports whether a column lacks a capability. This is the
// case if the setup declared the capability as missing, or if the plugin's list of
// capabilities omits it.
func (c *Columns) lacks(column int) func(driver.Capability) bool {
	return func(capability driver.Capability) bool {
		return slices.ContainsFunc(c.runs[column], func(r *Run) bool {
			return slices.Contains(r.Guarantees.Lacks, capability) || r.Capabilities != nil && !slices.Contains(r.Capabilities, string(capability))
		})
	}
}
