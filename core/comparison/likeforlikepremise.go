package comparison

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/execution/provenance"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// The values of Cell.SetBy.
const (
	unequalTimeouts    = "unequal session timeouts"
	unequalLockStorage = "unequal lock storage"
)

// premise holds the settings that decide one result, apart from the guarantees of its whole workload. A
// field is empty if the result does not depend on it, or if its value is unknown.
type premise struct {
	driver  string
	timeout time.Duration // of a session
	locks   driver.LockStorage
}

// against returns the reason why two results are not like for like, or "". Within one store, a user
// varies these settings in order to measure their effect.
func (p premise) against(other premise) string {
	switch {
	case p.driver == other.driver:
		return ""
	case p.timeout != 0 && other.timeout != 0 && p.timeout != other.timeout:
		return unequalTimeouts
	case p.locks != "" && other.locks != "" && p.locks != other.locks:
		return unequalLockStorage
	}
	return ""
}

// premise returns the premise of a metric over some operations of the run. A sizing judges each store alone.
func (r *Run) premise(m Metric, parts ...Part) (p premise) {
	expires := m.Name == metric.LostLeases
	if m.fault || m.phase && m.definition().Group != metric.Search {
		parts = nil // the result describes the cluster, and not an operation
	}
	for _, part := range parts {
		op, err := sample.ParseOp(part.Op)
		if err != nil {
			continue
		}
		expires = expires || op.Expires()
		if op.Locks() && p.locks != driver.LocksInMemory {
			p.locks = r.lockStorage(op, part)
		}
	}
	if expires {
		p.timeout = r.Setup.Duration(driver.OptionSessionTimeout)
	}
	if p == (premise{}) || r.OfSizing() {
		return premise{}
	}
	p.driver = storename.Driver(r.Store)
	return p
}

// premiseOf returns the premise of one side's result. A row without an operation is a total.
func premiseOf(m Metric, rows []*Row) premise {
	if len(rows) == 0 {
		return premise{}
	}
	first := rows[0]
	part := first.part()
	if part.Op != "" && !m.phase || first.workload == nil {
		return first.premise(m, part)
	}
	var parts []Part
	for _, p := range first.workload.Parts {
		if p.Phase == part.Phase && (m.phase || part.Group == "" || p.Group == part.Group) {
			parts = append(parts, p)
		}
	}
	return first.premise(m, parts...)
}

// lockStorage returns where the locks of an operation were kept. Those of the recipe are ordinary keys.
func (r *Run) lockStorage(op sample.Op, part Part) driver.LockStorage {
	switch r.lockSupport(op, part) {
	case driver.BuiltIn:
		return provenance.NativeLocks(r.Run, r.Guarantees)
	case driver.ByDriver:
		return driver.LocksStored
	}
	return ""
}

// ignorePremises makes the sides comparable whatever their premises, as they are for a gate.
func (d *Differences) ignorePremises() {
	for _, t := range d.Tables {
		for _, row := range t.Rows {
			for side := range row.samples {
				row.samples[side].premise = premise{}
				row.Cells[side].SetBy = ""
			}
		}
	}
	d.Caveats = slices.DeleteFunc(slices.Clone(d.Caveats), isOfPremise)
}

func isOfPremise(c Caveat) bool { return warning.UnequalPremise(c.Code) }

// comparesStores reports whether some row has results of different stores.
func (d *Differences) comparesStores() bool {
	return slices.ContainsFunc(d.Compared(), func(c Compared) bool {
		baseline := c.RowsOf(0)
		side := c.RowsOf(c.Side)
		return len(baseline) > 0 && len(side) > 0 && baseline[0].Store != side[0].Store
	})
}

// premised is a measured result that has a premise.
type premised struct {
	premise
	store  string
	series string
	part   Part // has no operation for the lost leases of a phase
}

// unlikeResults returns the results that a reason sets apart from the same result of another store.
func (l *Workload) unlikeResults(reason string) (unlike []premised) {
	byPart := map[Part][]premised{}
	var parts []Part
	add := func(s *Series, m Metric, part Part) {
		p := s.Rows[0].premise(m, part)
		if p == (premise{}) {
			return
		}
		if byPart[part] == nil {
			parts = append(parts, part)
		}
		byPart[part] = append(byPart[part], premised{p, s.Rows[0].Store, s.Name, part})
	}
	throughput := metricOf(workload.FigureThroughput)
	showsLeases := l.Answers.Has(metric.LostLeases) || slices.Contains(l.requested, metric.LostLeases)
	for _, s := range l.Series {
		for _, o := range s.Operations {
			add(s, throughput, Part{Phase: o.Phase, Group: o.Group, Op: o.Op})
		}
		for _, phase := range l.Phases {
			if showsLeases && s.Answer(metric.LostLeases, Part{Phase: phase}).N > 0 {
				add(s, metricOf(metric.LostLeases), Part{Phase: phase})
			}
		}
	}
	for _, part := range parts {
		for _, own := range byPart[part] {
			if slices.ContainsFunc(byPart[part], func(other premised) bool { return own.against(other.premise) == reason }) {
				unlike = append(unlike, own)
			}
		}
	}
	return unlike
}

// unequalPremises warns of the results that the session timeouts or the storage of locks set apart.
func unequalPremises(l *Workload) []Caveat {
	if !selection.Varies(l.Runs, "store") {
		return nil
	}
	return warnOfPremises(l.unlikeResults(unequalTimeouts), l.unlikeResults(unequalLockStorage))
}

// warnOfPremises takes the results whose session timeouts differ, and those whose locks are kept differently.
func warnOfPremises(timed, locked []premised) (caveats []Caveat) {
	if len(timed) > 0 {
		timeouts := listByStore(timed, func(p premise) string { return format.ExactDuration(p.timeout) })
		onlyLeases := !slices.ContainsFunc(timed, func(r premised) bool { return r.part.Op != "" })
		w := warning.UnequalSessionTimeouts.New(warning.String("timeouts", timeouts), warning.String("metric", phrase.If(onlyLeases, metric.LostLeases)))
		caveats = caveat(w, affectedBy(timed)...)
	}
	if len(locked) > 0 {
		words := map[driver.LockStorage]string{driver.LocksStored: "stored like a write", driver.LocksInMemory: "only in memory"}
		storage := listByStore(locked, func(p premise) string { return words[p.locks] })
		caveats = append(caveats, caveat(warning.UnequalLockStorage.New(warning.String("storage", storage)), affectedBy(locked)...)...)
	}
	return caveats
}

func affectedBy(results []premised) (affects []Affected) {
	for _, r := range results {
		affects = append(affects, Affected{Series: r.series, Phase: r.part.Phase, Group: r.part.Group, Op: r.part.Op})
	}
	return affects
}

// listByStore lists a setting of each store, as in "etcd: 5 s; zookeeper: 10 s".
func listByStore(results []premised, describe func(premise) string) string {
	var stores []string
	values := map[string][]string{}
	for _, r := range results {
		store := r.store
		if values[store] == nil {
			stores = append(stores, store)
		}
		if !slices.Contains(values[store], describe(r.premise)) {
			values[store] = append(values[store], describe(r.premise))
		}
	}
	var texts []string
	for _, store := range stores {
		texts = append(texts, store+": "+strings.Join(values[store], " or "))
	}
	return strings.Join(texts, "; ")
}

// equalTimeouts returns the options, by STORE.KEY, that give all stores the same session timeout. That is the
// longest, because servers refuse short ones. It returns none if a store's timeout was varied on purpose.
func equalTimeouts(unlike []premised) map[string]string {
	if len(unlike) == 0 {
		return nil
	}
	longest := slices.MaxFunc(unlike, func(a, b premised) int { return cmp.Compare(a.timeout, b.timeout) })
	options := map[string]string{}
	for _, r := range unlike {
		if slices.ContainsFunc(unlike, func(other premised) bool { return other.driver == r.driver && other.timeout != r.timeout }) {
			return nil
		}
		if r.timeout != longest.timeout {
			options[r.driver+"."+driver.OptionSessionTimeout] = longest.timeout.String()
		}
	}
	return options
}
