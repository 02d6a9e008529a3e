package scorecard

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// This file describes the stores themselves. No cell depends on the order of the runs, or on the modes that they chose.

// feature is a row that tells a store's own features from those that its driver builds.
type feature struct {
	name       string
	offeredBy  string            // the driver's interface
	field      string            // of driver.Features
	capability driver.Capability // with which a driver offers it
	support    func(driver.Features) driver.Support
	byDriver   string // the text for driver.ByDriver
}

const builtByDriver = "built by the driver"

var features = []feature{
	{"Ephemeral keys", "EphemeralCreator", "EphemeralKeys", driver.CapabilityCreateEphemeral,
		func(f driver.Features) driver.Support { return f.EphemeralKeys }, builtByDriver},
	{"Sequential keys", "SequentialCreator", "SequentialKeys", driver.CapabilityCreateSequential,
		func(f driver.Features) driver.Support { return f.SequentialKeys }, builtByDriver},
	{"Watches", "Watcher", "Watches", driver.CapabilityWatch, func(f driver.Features) driver.Support { return f.Watches }, builtByDriver},
	{"Compare-and-set", "CompareAndSetter", "CompareAndSet", driver.CapabilityCompareAndSet,
		func(f driver.Features) driver.Support { return f.CompareAndSet }, builtByDriver},
	{"Transactions", "Transactor", "Transactions", driver.CapabilityTransaction,
		func(f driver.Features) driver.Support { return f.Transactions }, builtByDriver},
	{"Locks", "EphemeralSequentialCreator", "Locks", driver.CapabilityEphemeralSequential,
		func(f driver.Features) driver.Support { return f.Locks }, "by a client recipe"},
}

// FeatureRow is a row of [Columns.Capabilities], with the Go names through which a driver fills it.
type FeatureRow struct {
	Name, Interface, Field string
	Capability             driver.Capability
	Offered, Declared      func(*DeclaredRun) bool // whether the run's driver has the interface, and the field
}

// FeatureRows describes every row that [Columns.Capabilities] can return.
func FeatureRows() (rows []FeatureRow) {
	for _, f := range features {
		rows = append(rows, FeatureRow{
			Name:       f.name,
			Interface:  f.offeredBy,
			Field:      f.field,
			Capability: f.capability,
			Offered:    func(r *DeclaredRun) bool { return f.cell([]*DeclaredRun{r}).State == Declared },
			Declared:   func(r *DeclaredRun) bool { return f.supportIn([]*DeclaredRun{r}) != "" },
		})
	}
	return rows
}

// DeclaredRun is a run with the guarantees that its plugin declared.
type DeclaredRun struct {
	*record.Run
	Guarantees *driver.Guarantees
}

// Columns holds the runs of each column.
type Columns struct{ runs [][]*DeclaredRun }

// ColumnsOf returns columns that the caller has formed.
func ColumnsOf(runs [][]*DeclaredRun) *Columns { return &Columns{runs: runs} }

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

// Capabilities returns a row for each feature that some column declared or lacks.
func (c *Columns) Capabilities() (rows []Property) {
	for _, f := range features {
		rows = append(rows, c.property(f.name, func(column int) Cell { return f.cell(c.runs[column]) })...)
	}
	return rows
}

// cell describes the feature in a column. One run that has it is enough, because a setup may lack a
// feature of its store.
func (f feature) cell(runs []*DeclaredRun) Cell {
	offered := func(r *DeclaredRun) bool {
		return slices.ContainsFunc(r.Capabilities, func(c string) bool { return f.comesWith(driver.Capability(c)) })
	}
	withheld := func(r *DeclaredRun) bool { return slices.ContainsFunc(r.Guarantees.Lacks, f.comesWith) }
	described := func(r *DeclaredRun) bool { return r.Capabilities != nil }
	switch {
	case slices.ContainsFunc(runs, offered):
		return Cell{State: Declared, Text: f.describe(runs)}
	case slices.ContainsFunc(runs, withheld) && f.supportIn(runs) == driver.BuiltIn:
		return Cell{State: NotSupported, Text: "yes, not in this setup"}
	case slices.ContainsFunc(runs, withheld):
		return Cell{State: NotSupported, Text: "not in this setup"}
	case slices.ContainsFunc(runs, described):
		return Cell{State: NotSupported, Text: "not in this driver"}
	}
	return emptyCell(NotMeasured)
}

// comesWith reports whether a capability provides the feature. A native lock replaces the recipe's keys.
func (f feature) comesWith(c driver.Capability) bool {
	return c == f.capability || f.capability == driver.CapabilityEphemeralSequential && c == driver.CapabilityNativeLock
}

// describe words a feature that the driver offers. Only a built-in one begins with "yes".
func (f feature) describe(runs []*DeclaredRun) string {
	text := "supported"
	switch f.supportIn(runs) {
	case driver.BuiltIn:
		text = "yes"
	case driver.ByDriver:
		text = f.byDriver
	}
	if text == "yes" && f.comesWith(driver.CapabilityNativeLock) {
		text += describeLockStorage(runs)
	}
	if f.capability == driver.CapabilityWatch && slices.ContainsFunc(runs, func(r *DeclaredRun) bool { return r.Guarantees.WatchCoalesces }) {
		text += ", may skip changes"
	}
	return text
}

// describeLockStorage qualifies native locks that are held in memory. It names the stored locks that the driver also
// offers, because a comparison usually measures those.
func describeLockStorage(runs []*DeclaredRun) string {
	declares := func(storage driver.LockStorage) bool {
		return slices.ContainsFunc(runs, func(r *DeclaredRun) bool { return r.Guarantees.NativeLocks == storage })
	}
	hasRecipe := func(r *DeclaredRun) bool {
		return slices.Contains(r.Capabilities, string(driver.CapabilityEphemeralSequential))
	}
	switch {
	case !declares(driver.LocksInMemory):
		return ""
	case declares(driver.LocksStored):
		return ", in memory or stored"
	case slices.ContainsFunc(runs, hasRecipe):
		return ", in memory; stored by a recipe"
	}
	return ", in memory"
}

// supportIn returns the weaker claim if the runs disagree, and "" if none makes a claim.
func (f feature) supportIn(runs []*DeclaredRun) driver.Support {
	for _, claim := range []driver.Support{driver.ByDriver, driver.BuiltIn} {
		if slices.ContainsFunc(runs, func(r *DeclaredRun) bool { return f.support(r.features()) == claim }) {
			return claim
		}
	}
	return ""
}

func (r *DeclaredRun) features() driver.Features {
	return published.Features(r.Run, r.Guarantees.Features)
}

// DeclaresReads reports whether the run has a value for both of the first rows of [Columns.ReadConsistency].
func (r *DeclaredRun) DeclaresReads() bool {
	return weakness(r.features().StrongestReads) >= 0 && weakness(r.features().DefaultReads) >= 0
}

// ReadConsistency returns the rows for the strongest and the default reads of the stores. Their names state that
// drivers declare them for a cluster that can fail over, because a run without failover can have stronger reads.
// A third row follows if some store was measured with weaker reads than its default.
func (c *Columns) ReadConsistency() []Property {
	declare := func(name string, reads func(driver.Features) driver.Consistency) []Property {
		return c.property(name, func(column int) Cell {
			var all []string
			for _, consistency := range driver.ReadConsistencies {
				if slices.ContainsFunc(c.runs[column], func(r *DeclaredRun) bool { return reads(r.features()) == consistency }) {
					all = append(all, string(consistency))
				}
			}
			if all == nil {
				return emptyCell(NotMeasured)
			}
			return Cell{State: Declared, Text: strings.Join(all, " or ")}
		})
	}
	rows := slices.Concat(
		declare("Strongest reads with failover", func(f driver.Features) driver.Consistency { return f.StrongestReads }),
		declare("Default reads with failover", func(f driver.Features) driver.Consistency { return f.DefaultReads }),
	)
	if !slices.ContainsFunc(slices.Concat(c.runs...), (*DeclaredRun).weakened) {
		return rows
	}
	return append(rows, c.property("Reads weakened in these runs", func(column int) Cell { return describeWeakening(c.runs[column]) })...)
}

// weakness ranks read consistencies from 0, the strongest. An unknown one is -1.
func weakness(c driver.Consistency) int { return slices.Index(driver.ReadConsistencies, c) }

// weakened reports whether a run's reads are known to be weaker than its store's default.
func (r *DeclaredRun) weakened() bool {
	byDefault := weakness(r.features().DefaultReads)
	return byDefault >= 0 && weakness(r.Guarantees.Reads) > byDefault
}

func describeWeakening(runs []*DeclaredRun) Cell {
	weakened := moreslices.Filter(runs, func(r *DeclaredRun) bool { return r.weakened() })
	unknown := func(r *DeclaredRun) bool {
		return weakness(r.features().DefaultReads) < 0 || weakness(r.Guarantees.Reads) < 0
	}
	switch {
	case len(runs) == 0, len(weakened) == 0 && slices.ContainsFunc(runs, unknown):
		return emptyCell(NotMeasured)
	case len(weakened) == 0:
		return Cell{State: Declared, Text: "no"}
	}
	weakest := slices.MaxFunc(weakened, func(a, b *DeclaredRun) int { return weakness(a.Guarantees.Reads) - weakness(b.Guarantees.Reads) })
	extent := "yes"
	if len(weakened) < len(runs) {
		extent = "partly"
	}
	return Cell{State: Declared, Text: extent + ", to " + string(weakest.Guarantees.Reads)}
}
