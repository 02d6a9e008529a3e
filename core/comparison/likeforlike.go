package comparison

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/values/target"
	"github.com/benchctl/benchctl/internal/values/transport"
)

// DifferentTransports is the result of Cell.Incomparable in two cases: one side is called
// in-process and the other over sockets, or only one side uses TLS.
const DifferentTransports = "different transports"

// usage is the set of guarantees that operations depend on.
type usage = sample.Dependency

const (
	usesWrites = sample.OnWrites
	usesReads  = sample.OnReads
)

// usageOf returns the guarantees that an operation depends on. An imported operation that
// benchctl does not know may depend on all of them.
func usageOf(name string) usage {
	op, err := sample.ParseOp(name)
	if err != nil {
		return usesWrites | usesReads
	}
	return op.DependsOn()
}

// usageOfLoad returns the guarantees that the measured operations of a load depend on.
func usageOfLoad(l *load.Load) (used usage) {
	for _, clients := range target.ClientsOf(l, 1) {
		for _, op := range clients.Ops {
			used |= usageOf(op)
		}
	}
	return used
}

// usages caches usageOf, which is needed for every summary of an archive.
type usages map[string]usage

func (u usages) of(op string) usage {
	if u[op] == 0 {
		u[op] = usageOf(op)
	}
	return u[op]
}

// usedGuarantees describes the run's guarantees, limited to the ones that its workload
// depends on. It also reports whether all of these guarantees are known.
func (r *Run) usedGuarantees(used usage) (words string, known bool) {
	g := *r.Guarantees
	g.Reads = r.comparedReads()
	writes, reads := g.PromiseParts()
	// If only the read or only the write guarantees are used, replace the others with
	// known values, so that g.Known checks only the used ones.
	switch used {
	case usesWrites:
		g.Reads = driver.Linearizable
		return writes, g.Known()
	case usesReads:
		g.Durability, g.HeldBy = driver.DurableFsync, driver.Majority
		return reads, g.Known()
	}
	return g.Promise(), g.Known()
}

// comparedReads returns the read guarantee under which a run is compared. A single node has no replica
// that could lag, so some drivers declare its sequential reads linearizable. That costs the store
// nothing, and must not set it apart from the others that were asked for the same mode.
func (r *Run) comparedReads() driver.Consistency {
	single := r.Setup.Nodes == 1 && !r.Setup.External
	if single && r.Setup.Reads == driver.Sequential && r.reads() == driver.Linearizable {
		return driver.Sequential
	}
	return r.reads()
}

// narrowGuarantees restricts each run's guarantees to those that the workload depends on,
// so that unused guarantees do not affect the comparison.
func narrowGuarantees(runs []*Run, used usage) {
	first := map[declaration]*Run{}
	for _, r := range runs {
		r.used = used
		both := declaration{r.Setup, r.Guarantees}
		if same := first[both]; same != nil {
			r.promise, r.known = same.promise, same.known
			continue
		}
		r.promise, r.known = r.usedGuarantees(used)
		first[both] = r
	}
}

// inProcess reports whether the store is called inside the load generator, without a network.
func (r *Run) inProcess() bool {
	return transport.InProcess(r.Guarantees)
}

// encrypted reports whether the store is reached over TLS. Not every driver declares TLS, so
// the options and endpoints of an existing cluster count too.
func (r *Run) encrypted() bool {
	return transport.Encrypted(r.Setup, r.Guarantees)
}

// conditions holds the transports of a set of runs, and the guarantees that their workload
// depends on.
type conditions struct {
	promises                []string // sorted
	drivers                 []string // nil for a setup that is only declared
	unknown, unsettled      bool
	inProcess, sockets, tls bool // sockets means without TLS
}

func (c *conditions) add(r *Run) {
	if i, found := slices.BinarySearch(c.promises, r.promise); !found {
		c.promises = slices.Insert(c.promises, i, r.promise)
	}
	if r.Run != nil && !slices.Contains(c.drivers, storename.Driver(r.Store)) {
		c.drivers = append(c.drivers, storename.Driver(r.Store))
	}
	c.unknown, c.unsettled = c.unknown || !r.known, c.unsettled || r.unsettled
	c.inProcess, c.sockets = c.inProcess || r.inProcess(), c.sockets || !r.inProcess() && !r.encrypted()
	c.tls = c.tls || r.encrypted()
}

// differ reports whether two sides differ in their guarantees, and whether they differ in
// their transports. Unknown guarantees differ, unless both sides are the same store.
func (c conditions) differ(other conditions) (guarantees, transports bool) {
	oneStore := len(c.drivers) == 1 && slices.Equal(c.drivers, other.drivers)
	return (c.unknown || other.unknown) && !oneStore || !slices.Equal(c.promises, other.promises),
		c.inProcess != other.inProcess || c.sockets != other.sockets || c.tls != other.tls
}

// incomparable returns the reason why neither side can be called better, or "".
func incomparable(guarantees, transports bool) string {
	switch {
	case guarantees:
		return UnequalGuarantees
	case transports:
		return DifferentTransports
	}
	return ""
}

// Incomparable returns UnequalGuarantees, DifferentTransports, SetBy or "reserved memory" if the cell's side
// cannot be called better or worse than the baseline, and otherwise "".
func (c Cell) Incomparable() string {
	return cmp.Or(incomparable(c.Unequal, c.OtherTransport), c.SetBy, phrase.If(c.ReservedBy != "", reservedMemory))
}
