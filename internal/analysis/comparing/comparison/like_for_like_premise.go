package comparison

import (
	"cmp"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// The values of difference.Cell.SetBy.
const (
	unequalTimeouts    = "unequal session timeouts"
	unequalLockStorage = "unequal lock storage"
)

// Premise holds the settings that decide one result, apart from the guarantees of its whole workload. A
// field is empty if the result does not depend on it, or if its value is unknown.
type Premise struct {
	Driver  string
	Timeout time.Duration // of a session
	Locks   driver.LockStorage
}

// Against returns the reason why two results are not like for like, or "". Within one store, a user
// varies these settings in order to measure their effect.
func (p Premise) Against(other Premise) string {
	switch {
	case p.Driver == other.Driver:
		return ""
	case p.Timeout != 0 && other.Timeout != 0 && p.Timeout != other.Timeout:
		return unequalTimeouts
	case p.Locks != "" && other.Locks != "" && p.Locks != other.Locks:
		return unequalLockStorage
	}
	return ""
}

// Premise returns the premise of a metric over some operations of the run. A sizing judges each store alone.
func (r *ComparedRun) Premise(m RunMetric, parts ...Part) (p Premise) {
	expires := m.Name == metric.LostLeases
	if m.Fault || m.Phase && m.Definition().Group != metric.Search {
		parts = nil // the result describes the cluster, and not an operation
	}
	for _, part := range parts {
		op, err := sample.ParseOp(part.Op)
		if err != nil {
			continue
		}
		expires = expires || op.Expires()
		if op.Locks() && p.Locks != driver.LocksInMemory {
			p.Locks = r.LockStorage(op, part)
		}
	}
	if expires {
		p.Timeout = r.SessionTimeout()
	}
	if p == (Premise{}) || r.OfSizing() {
		return Premise{}
	}
	p.Driver = storename.Driver(r.Store)
	return p
}

// SessionTimeout returns the timeout that the servers granted, or 0 if the store has none.
func (r *ComparedRun) SessionTimeout() time.Duration {
	return cmp.Or(r.Guarantees.SessionTimeout, r.Setup.Duration(driver.OptionSessionTimeout))
}

// PremiseOf returns the premise of one side's result. A row without an operation is a total.
func PremiseOf(m RunMetric, rows []*Row) Premise {
	if len(rows) == 0 {
		return Premise{}
	}
	first := rows[0]
	part := first.Part()
	if part.Op != "" && !m.Phase || first.ComparedIn == nil {
		return first.Premise(m, part)
	}
	var parts []Part
	for _, p := range first.ComparedIn.Parts {
		if p.Phase == part.Phase && (m.Phase || part.Group == "" || p.Group == part.Group) {
			parts = append(parts, p)
		}
	}
	return first.Premise(m, parts...)
}

// LockStorage returns where the locks of an operation were kept. Those of the recipe are ordinary keys.
func (r *ComparedRun) LockStorage(op sample.Op, part Part) driver.LockStorage {
	switch r.lockSupport(op, part) {
	case driver.BuiltIn:
		return published.NativeLocks(r.Run, r.Guarantees)
	case driver.ByDriver:
		return driver.LocksStored
	}
	return ""
}

// IsAboutPremise reports whether a caveat warns of results with unequal premises.
func IsAboutPremise(c Caveat) bool { return warning.UnequalPremise(c.Code) }

// PremisedResult is a measured result that has a premise.
type PremisedResult struct {
	Premise
	Store  string
	label  string // replaces Store in the message
	series string
	values []string // of the series
	part   Part     // has no operation for the lost leases of a phase
}

// unlikeResults returns the results that a reason sets apart from the same result of another store.
func (w *Workload) unlikeResults(reason string) (unlike []PremisedResult) {
	var all []PremisedResult
	add := func(s *Series, m RunMetric, part Part) {
		if p := s.Rows[0].Premise(m, part); p != (Premise{}) {
			all = append(all, PremisedResult{p, s.Store, w.Names.Name(s.Store), s.Name, s.Values, part})
		}
	}
	throughput := MetricOf(workload.FigureThroughput)
	showsLeases := w.Answers.Has(metric.LostLeases) || slices.Contains(w.Requested, metric.LostLeases)
	for _, s := range w.Series {
		for _, o := range s.Operations {
			add(s, throughput, Part{Phase: o.Phase, Group: o.Group, Op: o.Op})
		}
		for _, phase := range w.Phases {
			if showsLeases && s.Answer(metric.LostLeases, Part{Phase: phase}).N > 0 {
				add(s, MetricOf(metric.LostLeases), Part{Phase: phase})
			}
		}
	}
	for _, ofPart := range selection.Partition(all, func(r PremisedResult) Part { return r.part }) {
		for _, own := range ofPart {
			isUnlike := func(other PremisedResult) bool { return own.Against(other.Premise) == reason }
			if !slices.ContainsFunc(ofPart, isUnlike) {
				continue
			}
			isOtherSetting := func(other PremisedResult) bool { return other.Store == own.Store && other.Premise != own.Premise }
			i := slices.IndexFunc(ofPart, isOtherSetting)
			if i >= 0 { // the store's name would also cover that side
				difference := w.nameDifference(own.values, ofPart[i].values).after(" with ")
				own.Store += difference.name
				own.label += difference.label
			}
			unlike = append(unlike, own)
		}
	}
	return unlike
}

// nameDifference names the values of a series that another lacks.
func (w *Workload) nameDifference(own, other []string) mention {
	own = slices.Clone(own)
	for i := range own {
		if own[i] == other[i] {
			own[i] = ""
		}
	}
	const unset = "its defaults"
	return mention{cmp.Or(selection.Name(w.Keys, own), unset), cmp.Or(Label(w.Names, w.Keys, own), unset)}
}

// unequalPremises warns of the results that the session timeouts or the storage of locks set apart.
func unequalPremises(w *Workload) []Caveat {
	if !selection.Varies(w.Runs, "store") {
		return nil
	}
	return WarnOfPremises(w.unlikeResults(unequalTimeouts), w.unlikeResults(unequalLockStorage))
}

// WarnOfPremises takes the results whose session timeouts differ, and those whose locks are kept differently.
func WarnOfPremises(timed, locked []PremisedResult) (caveats []Caveat) {
	if len(timed) > 0 {
		timeouts := listByStore(timed, func(p Premise) string { return format.ExactDuration(p.Timeout) })
		onlyLeases := !slices.ContainsFunc(timed, func(r PremisedResult) bool { return r.part.Op != "" })
		w := warning.UnequalSessionTimeouts.New(timeouts.as("timeouts"), warning.String("metric", format.If(onlyLeases, metric.LostLeases)))
		caveats = NewCaveat(w, affectedBy(timed)...)
	}
	if len(locked) > 0 {
		words := map[driver.LockStorage]string{driver.LocksStored: "stored like a write", driver.LocksInMemory: "only in memory"}
		storage := listByStore(locked, func(p Premise) string { return words[p.Locks] })
		caveats = append(caveats, NewCaveat(warning.UnequalLockStorage.New(storage.as("storage")), affectedBy(locked)...)...)
	}
	return caveats
}

func affectedBy(results []PremisedResult) (affects []Affected) {
	for _, r := range results {
		affects = append(affects, Affected{Series: r.series, Phase: r.part.Phase, Group: r.part.Group, Op: r.part.Op})
	}
	return affects
}

// listByStore lists the values of a setting with their stores, as in "Consul and etcd: 5 s; ZooKeeper: 10 s".
func listByStore(results []PremisedResult, describe func(Premise) string) mention {
	var lists []mention
	for _, alike := range selection.Partition(results, func(r PremisedResult) string { return describe(r.Premise) }) {
		var stores []mention
		for _, r := range alike {
			store := mention{r.Store, cmp.Or(r.label, storename.Label(r.Store))}
			if !slices.Contains(stores, store) {
				stores = append(stores, store)
			}
		}
		lists = append(lists, joinMentions(stores, " and ").before(": "+describe(alike[0].Premise)))
	}
	return joinMentions(lists, "; ")
}
