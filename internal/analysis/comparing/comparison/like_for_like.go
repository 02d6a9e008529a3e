package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// DifferentTransports is the result of difference.Cell.Incomparable in two cases: one side is called
// in-process and the other over sockets, or only one side uses TLS.
const DifferentTransports = "different transports"

// Usage is the set of guarantees that operations depend on.
type Usage = sample.Dependency

// The guarantees that an operation can depend on.
const (
	UsesWrites = sample.OnWrites
	UsesReads  = sample.OnReads
)

// UsageOf returns the guarantees that an operation depends on. An imported operation that
// benchctl does not know may depend on all of them.
func UsageOf(name string) Usage {
	op, err := sample.ParseOp(name)
	if err != nil {
		return UsesWrites | UsesReads
	}
	return op.DependsOn()
}

// UsageOfLoad returns the guarantees that the measured operations of a load depend on.
func UsageOfLoad(l *load.Load) (used Usage) {
	for _, clients := range target.ClientsOf(l, 1) {
		for _, op := range clients.Ops {
			used |= UsageOf(op)
		}
	}
	return used
}

// usages caches UsageOf, which is needed for every summary of an archive.
type usages map[string]Usage

func (u usages) of(op string) Usage {
	if u[op] == 0 {
		u[op] = UsageOf(op)
	}
	return u[op]
}

// usedGuarantees describes the run's guarantees, limited to the ones that its workload
// depends on. It also reports whether all of these guarantees are known.
func (r *ComparedRun) usedGuarantees(used Usage) (words string, known bool) {
	g := *r.Guarantees
	g.Reads = r.comparedReads()
	writes, reads := g.PromiseParts()
	// If only the read or only the write guarantees are used, replace the others with
	// known values, so that g.Known checks only the used ones.
	switch used {
	case UsesWrites:
		g.Reads = driver.Linearizable
		return writes, g.Known()
	case UsesReads:
		g.Durability, g.HeldBy = driver.DurableFsync, driver.Majority
		return reads, g.Known()
	}
	return g.Promise(), g.Known()
}

// comparedReads returns the read guarantee under which a run is compared. A single node has no replica
// that could lag, so some drivers declare its sequential reads linearizable. That costs the store
// nothing, and must not set it apart from the others that were asked for the same mode.
func (r *ComparedRun) comparedReads() driver.Consistency {
	single := r.Setup.Nodes == 1 && !r.Setup.External
	if single && r.Setup.Reads == driver.Sequential && r.Reads() == driver.Linearizable {
		return driver.Sequential
	}
	return r.Reads()
}

// NarrowGuarantees restricts each run's guarantees to those that the workload depends on,
// so that unused guarantees do not affect the comparison.
func NarrowGuarantees(runs []*ComparedRun, used Usage) {
	first := map[declaration]*ComparedRun{}
	for _, r := range runs {
		r.Used = used
		both := declaration{r.Setup, r.Guarantees}
		if same := first[both]; same != nil {
			r.Promise, r.known = same.Promise, same.known
			continue
		}
		r.Promise, r.known = r.usedGuarantees(used)
		first[both] = r
	}
}

// InProcess reports whether the store is called inside the load generator, without a network.
func (r *ComparedRun) InProcess() bool {
	return dimension.InProcess(r.Guarantees)
}

// Encrypted reports whether the store is reached over TLS. Not every driver declares TLS, so
// the options and endpoints of an existing cluster count too.
func (r *ComparedRun) Encrypted() bool {
	return dimension.Encrypted(r.Setup, r.Guarantees)
}

// Conditions holds the transports of a set of runs, and the guarantees that their workload
// depends on.
type Conditions struct {
	Promises                []string // sorted
	Drivers                 []string // nil for a setup that is only declared
	Unknown, Unsettled      bool
	InProcess, Sockets, TLS bool // Sockets means without TLS
}

// Add includes the transport and guarantees of a run.
func (c *Conditions) Add(r *ComparedRun) {
	if i, found := slices.BinarySearch(c.Promises, r.Promise); !found {
		c.Promises = slices.Insert(c.Promises, i, r.Promise)
	}
	if r.Run != nil && !slices.Contains(c.Drivers, storename.Driver(r.Store)) {
		c.Drivers = append(c.Drivers, storename.Driver(r.Store))
	}
	c.Unknown, c.Unsettled = c.Unknown || !r.known, c.Unsettled || r.Unsettled
	c.InProcess = c.InProcess || r.InProcess()
	c.Sockets = c.Sockets || !r.InProcess() && !r.Encrypted()
	c.TLS = c.TLS || r.Encrypted()
}

// Differ reports whether two sides differ in their guarantees, and whether they differ in
// their transports. Unknown guarantees differ, unless both sides are the same store.
func (c Conditions) Differ(other Conditions) (guarantees, transports bool) {
	oneStore := len(c.Drivers) == 1 && slices.Equal(c.Drivers, other.Drivers)
	unknown := c.Unknown || other.Unknown
	guarantees = unknown && !oneStore || !slices.Equal(c.Promises, other.Promises)
	transports = c.InProcess != other.InProcess || c.Sockets != other.Sockets || c.TLS != other.TLS
	return guarantees, transports
}

// Incomparable returns the reason why neither side can be called better, or "".
func Incomparable(guarantees, transports bool) string {
	switch {
	case guarantees:
		return UnequalGuarantees
	case transports:
		return DifferentTransports
	}
	return ""
}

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

// Conditions returns the conditions that the setup would have in a workload that reads and writes.
func (d DeclaredSetup) Conditions() (c Conditions) {
	guarantees := d.Guarantees.Of(d.Setup)
	var r ComparedRun
	r.Setup, r.Guarantees = &d.Setup, &guarantees
	r.Promise, r.known = r.usedGuarantees(UsesWrites | UsesReads)
	c.Add(&r)
	return c
}

// InProcess reports whether the store is called inside the load generator, without a network.
func (d DeclaredSetup) InProcess() bool { return dimension.InProcess(&d.Guarantees) }
