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
	return incomparable(d.conditions().differ(other.conditions()))
}

func (d DeclaredSetup) conditions() (c conditions) {
	guarantees := d.Guarantees.Of(d.Setup)
	var r Run
	r.Setup, r.Guarantees = &d.Setup, &guarantees
	r.promise, r.known = r.usedGuarantees(usesWrites | usesReads)
	c.add(&r)
	return c
}

// InProcess reports whether the store is called inside the load generator, without a network.
func (d DeclaredSetup) InProcess() bool { return (&Run{Guarantees: &d.Guarantees}).inProcess() }
