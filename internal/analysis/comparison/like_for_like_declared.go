package comparison

import "github.com/benchctl/benchctl/core/driver"

// DeclaredSetup is a setup with the guarantees that its plugin declares.
type DeclaredSetup struct {
	Setup      driver.Setup
	Guarantees driver.Guarantees
}

// Incomparable returns UnequalGuarantees or DifferentTransports if the two setups would not be
// ranked on a workload that reads and writes, and otherwise "".
func (d DeclaredSetup) Incomparable(other DeclaredSetup) string {
	return Incomparable(d.Conditions().Differ(other.Conditions()))
}

func (d DeclaredSetup) Conditions() (c Conditions) {
	guarantees := d.Guarantees.Of(d.Setup)
	var r Run
	r.Setup, r.Guarantees = &d.Setup, &guarantees
	r.Promise, r.known = r.usedGuarantees(UsesWrites | UsesReads)
	c.Add(&r)
	return c
}

// InProcess reports whether the store is called inside the load generator, without a network.
func (d DeclaredSetup) InProcess() bool { return (&Run{Guarantees: &d.Guarantees}).InProcess() }
