package history

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// An upgrade of benchctl can change what an unchanged command measures: named hardware, a suite or a
// workload gets a new definition. The runs then differ in keys that otherwise separate series. This
// file continues the series instead, with a change of the conditions.

// The keys of the events of an upgrade.
const (
	HardwareKey = "hardware"
	SuiteKey    = "suite"
	WorkloadKey = "workload-version"
)

// SuiteLabel is the key of the label that suites give to their runs.
const SuiteLabel = selection.LabelPrefix + SuiteKey

// definition holds the versions of everything that a command names.
type definition struct {
	suite, hardware string
	workload        int
	isRerun         bool // a rerun plans the pairing afresh
}

func (r KeyedRun) definition() definition {
	if r.Invocation == nil || r.Origin != nil {
		return definition{}
	}
	return definition{r.Invocation.Suite, r.Invocation.Hardware, r.WorkloadVersion, r.Invocation.RerunOf != 0}
}

func (d definition) suiteName() string {
	name, _, _ := strings.Cut(d.suite, "@")
	return name
}

// Redefines reports whether a run has another definition than an earlier one, and that can explain
// all their differences in some keys. It also counts those differences.
func (r KeyedRun) Redefines(earlier KeyedRun, keys []string) (differences int, ok bool) {
	old, now := earlier.definition(), r.definition()
	if old == now || old.workload == 0 || now.workload == 0 || old.suiteName() != now.suiteName() {
		return 0, false
	}
	if now.suite != "" && r.Labels["form"] != earlier.Labels["form"] { // quick and thorough are two jobs
		return 0, false
	}
	for _, key := range keys {
		if r.Value(key) == earlier.Value(key) {
			continue
		}
		if !r.explains(earlier, key) {
			return 0, false
		}
		differences++
	}
	return differences, true
}

// explains reports whether a part of the definition changed that can set a key.
func (r KeyedRun) explains(earlier KeyedRun, key string) bool {
	old, now := earlier.definition(), r.definition()
	switch {
	case key == selection.Fsync, key == selection.Disk:
		return old.hardware == selection.Fsync && now.hardware == selection.Disk && earlier.Value(selection.Fsync) == r.Value(selection.Disk)
	case key == selection.Paired:
		return old.suite != now.suite || now.isRerun
	case key == "nodes", key == "threads", key == "reads":
		return old.suite != now.suite
	case key == selection.Without, strings.HasPrefix(key, selection.ParamPrefix):
		return old.suite != now.suite || old.workload != now.workload
	}
	return false
}

// HasFairOption reports whether a key is an option that benchctl chose for the run as a fair setting.
func (r KeyedRun) HasFairOption(key string) bool {
	option, isOption := strings.CutPrefix(key, selection.OptionPrefix)
	return isOption && r.Invocation != nil && r.Invocation.FairChoice[r.Store+"."+option] != ""
}

// era is the setups of one configuration under one definition, in time order.
type era struct {
	setups      []*SetupRuns
	group       int // the index of the configuration
	predecessor *era
	successors  []*era
}

func (e *era) first() *SetupRuns { return e.setups[0] }

// oldest returns the era with which the series began.
func (e *era) oldest() *era {
	if e.predecessor == nil {
		return e
	}
	return e.predecessor.oldest()
}

// configurationsOf groups setups by some keys, and joins the groups that an upgrade separated.
func configurationsOf(setups []*SetupRuns, keys []string) (all [][]*SetupRuns) {
	groups := selection.GroupBy(setups, keys...)
	eras := erasOf(groups)
	if slices.ContainsFunc(eras, func(e *era) bool { return e.first().definition() != setups[0].definition() }) {
		link(eras, keys)
	}
	type place struct {
		group int
		definition
	}
	continued := map[place]bool{}
	for _, e := range eras {
		if e.predecessor != nil {
			continued[place{e.oldest().group, e.first().definition()}] = true
		}
	}
	joined := map[int][]*SetupRuns{}
	for _, e := range eras {
		group := e.oldest().group
		if e.predecessor == nil && continued[place{group, e.first().definition()}] {
			group += len(groups) // it has the old values, but is not the job that had them
		}
		joined[group] = append(joined[group], e.setups...)
	}
	for _, group := range slices.Sorted(maps.Keys(joined)) {
		slices.SortStableFunc(joined[group], CompareTimes)
		all = append(all, joined[group])
	}
	return all
}

func erasOf(groups []selection.Group[*SetupRuns]) (all []*era) {
	for i, g := range groups {
		for _, setups := range selection.Partition(g.Rows, (*SetupRuns).definition) {
			all = append(all, &era{setups: setups, group: i})
		}
	}
	return all
}

// succession is a pair of eras that may belong to one job.
type succession struct {
	old, next *era
	last      *SetupRuns // of the old era, before the next began
	distance  int
}

// link sets the predecessors. A series has at most one era for each definition. The same command
// wins, then the fewest differences, and then the most recent era.
func link(eras []*era, keys []string) {
	var candidates []succession
	for _, next := range eras {
		for _, old := range eras {
			distance, ok := next.first().Redefines(old.first().KeyedRun, keys)
			if !ok {
				continue
			}
			before, together := slices.BinarySearchFunc(old.setups, next.first(), CompareTimes)
			if before == 0 || together {
				continue
			}
			last := old.setups[before-1]
			if !slices.ContainsFunc(next.setups, func(s *SetupRuns) bool { return s.Invocation.Command == last.Invocation.Command }) {
				distance += len(keys) + 1
			}
			candidates = append(candidates, succession{old, next, last, distance})
		}
	}
	slices.SortStableFunc(candidates, func(a, b succession) int {
		return cmp.Or(a.distance-b.distance, CompareTimes(b.last, a.last))
	})
	for _, s := range candidates {
		d := s.next.first().definition()
		if s.next.predecessor == nil && !s.old.oldest().leadsTo(d) {
			s.next.predecessor = s.old
			s.old.successors = append(s.old.successors, s.next)
		}
	}
}

// leadsTo reports whether the era, or one that continues it, has a definition.
func (e *era) leadsTo(d definition) bool {
	return e.first().definition() == d || slices.ContainsFunc(e.successors, func(next *era) bool { return next.leadsTo(d) })
}

// upgradesBetween returns the events by which an upgrade changed the conditions of a series. `keys`
// are the keys that vary in the series.
func upgradesBetween(a, b *SetupRuns, keys []string, at int) (events []Event) {
	var hardware, configuration, options bool
	for _, key := range keys {
		switch {
		case strings.HasPrefix(key, selection.OptionPrefix):
			options = options || a.Value(key) != b.Value(key)
		case KindOf(key) != "", a.Value(key) == b.Value(key):
		case key == selection.Fsync, key == selection.Disk:
			hardware = true
		default:
			configuration = true
		}
	}
	if hardware {
		e := Event{At: at, Kind: EventMachine, Key: HardwareKey, From: a.emulatedStorage(), To: b.emulatedStorage()}
		events = append(events, e.withText(b.storeLabel))
	}
	old, now := a.definition(), b.definition()
	newVersion := old.suiteName() == now.suiteName() && (options || old.workload != now.workload)
	if old.suite != now.suite && (configuration || newVersion) {
		e := Event{At: at, Kind: EventWorkload, Key: SuiteKey, From: old.suite, To: now.suite}
		events = append(events, e.withText(b.storeLabel))
	}
	if from, to := a.Value(selection.Paired), b.Value(selection.Paired); from != to && old.suite == now.suite {
		e := Event{At: at, Kind: EventWorkload, Key: selection.Paired, From: from, To: to}
		events = append(events, e.withText(b.storeLabel))
	}
	for _, e := range MethodChanges(a.Runs, b.Runs) {
		e.At = at
		events = append(events, e)
	}
	return events
}

func (s *SetupRuns) emulatedStorage() string {
	if disk := s.Value(selection.Disk); disk != "" {
		return selection.Disk + " " + disk
	}
	return selection.Fsync + " " + s.Value(selection.Fsync)
}

// RecentBreaks returns the changes of the conditions because of which the newest results have no
// reference yet.
func (s *Series) RecentBreaks() (events []Event) {
	last := len(s.Points) - 1
	points := s.comparablePoints(last)
	if len(points) >= lasting {
		return nil
	}
	return moreslices.Filter(s.CausesIn(max(0, last-lasting+2), last), func(e Event) bool { return e.Breaks() && e.From != e.To })
}
