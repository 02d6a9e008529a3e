package condition

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file states the numbers that define a load. It takes them from the workload's phases, because a parameter
// may have any name.

// loads holds the measured phases of each set of parameters among some runs.
type loads []*load.Load

// loadsOf returns nil if the load of any run is unknown.
func loadsOf(w *concluded.Workload) (all loads) {
	const maxBound = 64 // binding is slow, and so many loads have little in common
	if w.Details.Definition == nil {
		return nil
	}
	seen := map[string]bool{}
	for _, r := range w.Runs {
		if r.Origin != nil || r.WorkloadSHA256 != w.Runs[0].WorkloadSHA256 {
			return nil
		}
		id := format.Pairs(r.Params)
		if seen[id] {
			continue
		}
		seen[id] = true
		bound, _, err := w.Details.Definition.Bind(r.Params)
		if err != nil || len(all) == maxBound {
			return nil
		}
		measured := *bound
		measured.Phases = moreslices.Filter(bound.Phases, func(p load.Phase) bool { return !p.Warmup })
		all = append(all, &measured)
	}
	return all
}

// common returns a description if it is the same for all loads, and otherwise "".
func (all loads) common(describe func(*load.Load) string) string {
	if len(all) == 0 {
		return ""
	}
	text := describe(all[0])
	if slices.ContainsFunc(all[1:], func(l *load.Load) bool { return describe(l) != text }) {
		return ""
	}
	return text
}

// count states the highest number of something in any phase, if that is the same in all loads and not 0.
func (all loads) count(noun string, in func(*load.Load, load.Phase) int) string {
	return all.common(func(l *load.Load) string {
		highest := 0
		for _, phase := range l.Phases {
			highest = max(highest, in(l, phase))
		}
		if highest > 0 {
			return format.Count(highest, noun)
		}
		return ""
	})
}

// haveClients reports whether the runs are described by their clients, instead of their threads.
func (all loads) haveClients(runs []*comparison.ComparedRun) bool {
	for _, r := range runs {
		if !slices.ContainsFunc(all, func(l *load.Load) bool { return l.DescribingClients(r.Threads) > 0 }) {
			return false
		}
	}
	return true
}

// describeThreads states the threads, or the clients from whose rates they follow.
func describeThreads(w *concluded.Workload, all loads) string {
	if all.haveClients(w.Runs) {
		return all.count("client", func(l *load.Load, _ load.Phase) int { return l.Clients })
	}
	return countOf(w.Runs, "threads", "thread")
}

// describeCoordination states what the measured phases have besides their threads.
func describeCoordination(w *concluded.Workload, all loads) []string {
	stored := all.count("key", func(l *load.Load, _ load.Phase) int { return l.Keys.Count })
	listed := all.count("key", listedKeys)
	live := all.count("live client", func(_ *load.Load, p load.Phase) int { return p.LiveClients })
	if all.haveClients(w.Runs) { // they would read as further clients
		live = all.count("ephemeral key", func(_ *load.Load, p load.Phase) int { return p.LiveClients })
	}
	return []string{
		describeScale(w),
		all.count("active thread", activeThreads),
		all.count("watcher", watchers),
		all.count("lock", locks),
		all.common(describeHold),
		describeLockStorage(w),
		live,
		format.If(listed != "" && !w.AboutSizing(), "lists of about "+listed),
		format.If(w.Answers.Has(metric.DiskSize), stored+all.common(describeDataSize)),
		describeSessionTimeout(w),
		describeLockDelay(w),
	}
}

// describeScale states the parameters that size a simulated system, such as the nodes of a Kubernetes cluster.
func describeScale(w *concluded.Workload) string {
	var texts []string
	for _, name := range slices.Sorted(maps.Keys(w.Runs[0].Params)) {
		key := selection.ParamPrefix + name
		n, scaled := w.OnScale(key, w.Runs[0].Params[name])
		if scaled && !selection.Varies(w.Runs, key) && !w.AboutSizing() && w.Definition.ParamScale(name) != name {
			texts = append(texts, "a simulated "+name+" of "+format.Exact(n)+" "+w.Definition.ParamScale(name))
		}
	}
	return format.JoinNames(texts...)
}

func describeDataSize(l *load.Load) string {
	if l.Keys.Count > 0 {
		return " with " + format.Size(int64(l.Keys.Count)*int64(l.Values.Size))
	}
	return ""
}

// describeSessionTimeout states the timeout that decides the results, if all runs have the same.
func describeSessionTimeout(w *concluded.Workload) string {
	timeoutOf := func(r *comparison.ComparedRun) time.Duration { return r.Premise(w.Primary(), w.Parts...).Timeout }
	timeout := timeoutOf(w.Runs[0])
	differs := slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return timeoutOf(r) != timeout })
	if timeout > 0 && !differs {
		return "a session timeout of " + format.ExactDuration(timeout)
	}
	return ""
}

// describeLockDelay states the delays that are part of a takeover, whose time the session timeout would not explain.
func describeLockDelay(w *concluded.Workload) string {
	if !slices.ContainsFunc(w.Parts, takesOver) {
		return ""
	}
	var texts []string
	for _, store := range groupByStore(w.Runs) {
		delay := store.Rows[0].Setup.Duration(driver.OptionLockDelay)
		if delay > 0 && !selection.Varies(store.Rows, selection.OptionPrefix+driver.OptionLockDelay) {
			texts = append(texts, "a lock delay of "+format.ExactDuration(delay)+" on "+w.Names.Name(store.Values[0]))
		}
	}
	return format.JoinNames(texts...)
}

func describeHold(l *load.Load) string {
	var longest time.Duration
	for _, phase := range l.Phases {
		longest = max(longest, phase.LongestHold())
	}
	if longest > 0 {
		return "a hold of " + format.ExactDuration(longest)
	}
	return ""
}

// locksInMemory reports whether a run took locks that no log records.
func locksInMemory(w *concluded.Workload, r *comparison.ComparedRun) bool {
	return slices.ContainsFunc(w.Parts, func(p comparison.Part) bool {
		op, err := sample.ParseOp(p.Op)
		return err == nil && op.Locks() && r.LockStorage(op, p) == driver.LocksInMemory
	})
}

// describeLockStorage says which runs kept their locks only in memory, or returns "" if none did.
func describeLockStorage(w *concluded.Workload) string {
	const text = "locks only in memory"
	var inMemory, others []*comparison.ComparedRun
	for _, r := range w.Runs {
		if locksInMemory(w, r) {
			inMemory = append(inMemory, r)
		} else {
			others = append(others, r)
		}
	}
	if inMemory == nil {
		return ""
	}
	if others == nil {
		return text
	}
	for _, key := range append([]string{"store"}, w.Keys...) {
		values := selection.ValuesOf(inMemory, key)
		switch {
		case slices.ContainsFunc(others, func(r *comparison.ComparedRun) bool { return slices.Contains(values, r.Value(key)) }):
		case key == "store":
			return text + " on " + finding.List(w.Names.Each(values))
		case len(values) == 1:
			return text + " with " + selection.Short(key) + "=" + values[0]
		}
	}
	return "some " + text
}

// activeThreads returns 0 if all threads are active, or if their number changes.
func activeThreads(_ *load.Load, p load.Phase) int {
	if p.ActiveTo > 0 {
		return 0
	}
	return p.Active
}

func watchers(_ *load.Load, phase load.Phase) (n int) {
	for _, p := range phase.Each() {
		n += p.Watchers
	}
	return n
}

func hasTarget(p load.Phase, target sample.Target) bool {
	return slices.ContainsFunc(p.Mix, func(s load.Share) bool { return s.Weight > 0 && s.Op.Target() == target })
}

func locks(l *load.Load, phase load.Phase) (n int) {
	counted := map[string]bool{} // groups with the same owner share their locks
	for _, group := range l.Members(1) {
		p, _ := phase.Of(group.Name)
		if hasTarget(p, sample.TargetLock) && !counted[group.Owner] {
			counted[group.Owner] = true
			n += group.Keys.Count
		}
	}
	return n
}

// listedKeys returns the number of keys with which the largest listed directory of a shared space begins.
func listedKeys(l *load.Load, phase load.Phase) (maxKeys int) {
	for _, group := range l.Members(1) {
		p, _ := phase.Of(group.Name)
		if !hasTarget(p, sample.TargetFolder) {
			continue
		}
		directories := math.Pow(float64(max(group.Keys.FanOut, 1)), float64(group.Keys.Depth))
		n := int(math.Ceil(float64(group.Keys.Count) / directories))
		if p.Limit > 0 {
			n = min(n, p.Limit)
		}
		maxKeys = max(maxKeys, n)
	}
	return maxKeys
}

// describeGroups gives the rate of each client group, or its threads if it has no fixed rate. It returns ""
// if a rate differs between phases.
func describeGroups(l *load.Load) string {
	var texts []string
	for _, group := range l.Members(1) {
		var paces []string
		for _, phase := range l.Phases {
			p, present := phase.Of(group.Name)
			pace := "with " + format.Count(group.Threads, "thread")
			if p.Rate > 0 {
				pace = "at " + format.Exact(math.Round(100*p.Offered(group.Threads))/100) + "/s"
			}
			if present && !slices.Contains(paces, pace) {
				paces = append(paces, pace)
			}
		}
		if group.Name == "" || len(paces) > 1 {
			return ""
		}
		for _, pace := range paces {
			texts = append(texts, group.Name+" "+pace)
		}
	}
	return format.JoinNames(texts...)
}

// describeFaults names the faults with their sizes and durations, which bound an outage. It returns "" if none has either.
func describeFaults(l *load.Load) string {
	var texts []string
	sized := false
	for _, phase := range l.Phases {
		for _, f := range phase.Faults {
			size := format.If(f.By != (load.Amount{}), " by "+f.By.String())
			if f.For > 0 && phase.UntilRecovered == 0 {
				size += " for " + format.Duration(f.For)
			}
			if f.Held {
				size += " until the phase ends"
			}
			sized = sized || size != ""
			text := string(f.Do) + format.If(f.To != "", ":"+string(f.To)) + size
			if !slices.Contains(texts, text) {
				texts = append(texts, text)
			}
		}
	}
	if sized && len(texts) <= maxListed {
		return "with " + finding.List(texts)
	}
	return ""
}

// describeWrites returns the percentage of writes in the mix of a load's only phase, or "".
func describeWrites(l *load.Load) string {
	if len(l.Phases) != 1 {
		return ""
	}
	var writes, all float64
	for _, s := range l.Phases[0].Mix {
		all += s.Weight
		if s.Op.Writes() {
			writes += s.Weight
		}
	}
	if all > 0 {
		return format.Exact(math.Round(1e4*writes/all)/100) + " %"
	}
	return ""
}
