package runner

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// maxVariants limits the sets of options that are tried on one store, because each costs a request
// to its plugin for every setup.
const maxVariants = 64

// fairSearch looks for the read mode and the options that make the sides of a plan like for like. It
// knows no store: it asks the plugins for the guarantees of each variant of their setups.
type fairSearch struct {
	job       *Job
	runs      []experiment.PlannedRun
	freeReads func(experiment.PlannedRun) bool // whether the read mode of a run may change
	// remedy allows settings that only the user may choose: weaker durability, and other values for
	// options that are set.
	remedy bool

	plugins  map[string]askedPlugin // by plugin process
	declared map[string]declaration // by experiment.PlannedRun.Deployment
	rejected map[string]error       // likewise; asking again about an unreachable cluster would be slow
}

// askedPlugin is a running plugin, or the reason why it did not start.
type askedPlugin struct {
	executor.Plugin
	description protocol.Description
	err         error
}

// variant is one store with some changed options, and what its plugin then declares.
type variant struct {
	store      string
	options    map[string]string
	overridden int // the number of those options that the user has set
	planned    []difference.PlannedRun
}

// candidate is a read mode and a variant of each store.
type candidate struct {
	reads    driver.Consistency // empty if the runs keep their read modes
	variants []variant
}

func newFairSearch(j *Job, runs []experiment.PlannedRun) *fairSearch {
	return &fairSearch{job: j, runs: runs, plugins: map[string]askedPlugin{}, declared: map[string]declaration{}, rejected: map[string]error{}}
}

func (s *fairSearch) close() {
	for _, p := range s.plugins {
		if p.err == nil {
			_ = p.Close() // no run used the plugin, so the error does not matter
		}
	}
}

// findRemedy returns the smallest change that makes all sides like for like.
func (s *fairSearch) findRemedy(ctx context.Context) (_ design.Settings, confirmed bool) {
	modes := []driver.Consistency{""}
	if !slices.ContainsFunc(s.runs, func(run experiment.PlannedRun) bool { return run.Reads != s.runs[0].Reads }) {
		modes = append(modes, driver.ReadConsistencies...)
	}
	best := cheapest(s.candidates(ctx, modes), func(c candidate) []int {
		return []int{foresee(c.planned()).allOutsiders(), c.overridden(), slices.Index(modes, c.reads), c.timeoutCost(), len(c.settings().Options)}
	})
	// The search used only one load of each workload, and may have omitted a store.
	var planned []difference.PlannedRun
	for _, v := range best.variants {
		own, _ := s.declare(ctx, runsOf(s.runs, v.store), best.reads, v.options)
		planned = append(planned, own...)
	}
	return best.settings(), len(planned) == len(s.runs) && foresee(planned).allOutsiders() == 0
}

// findFairest returns the settings that leave the fewest sides unranked. Among those, it prefers
// stores outside the load generator, and then the strongest read mode that all stores provide.
func (s *fairSearch) findFairest(ctx context.Context) design.Settings {
	modes := []driver.Consistency{""}
	if slices.ContainsFunc(s.runs, s.freeReads) {
		modes = driver.ReadConsistencies
	}
	best := cheapest(s.candidates(ctx, modes), func(c candidate) []int {
		planned := c.planned()
		foreseen := foresee(planned)
		var inProcess, weakerReads int
		for _, p := range planned {
			if p.InProcess() {
				inProcess++
			}
			if foreseen.reads && p.Guarantees.Reads != driver.NotKnown && readsWeaker(p.Guarantees.Reads, p.Setup.Reads) {
				weakerReads++
			}
		}
		mixedTransports := min(inProcess, len(planned)-inProcess, 1) // 1 if only some runs are in process, else 0
		return []int{
			weakerReads,
			foreseen.outsiders,
			mixedTransports,
			inProcess,
			slices.Index(modes, c.reads),
			foreseen.premiseOutsiders,
			c.timeoutCost(),
			len(c.settings().Options),
		}
	})
	if best.reads == driver.Linearizable {
		best.reads = "" // the default
	}
	return best.settings()
}

// declareWith returns what the plugins declare for all runs with some options. It omits a store that rejects them.
func (s *fairSearch) declareWith(ctx context.Context, settings design.Settings) (planned []difference.PlannedRun) {
	for _, store := range s.stores() {
		options := map[string]string{}
		for key, value := range settings.Options {
			if name, isOwn := strings.CutPrefix(key, store+"."); isOwn {
				options[name] = value
			}
		}
		own, _ := s.declare(ctx, runsOf(s.runs, store), settings.Reads, options)
		planned = append(planned, own...)
	}
	return planned
}

// timeoutCost is lower for longer session timeouts. Of the stores' timeouts, the longest is safe for all of them.
func (c candidate) timeoutCost() int {
	timeouts := sessionTimeouts(c.planned())
	if len(timeouts) == 0 {
		return 0
	}
	return -int(timeouts[0].Milliseconds())
}

// sessionTimeouts returns the distinct session timeouts that set a result of some runs, the shortest first.
func sessionTimeouts(planned []difference.PlannedRun) (timeouts []time.Duration) {
	for _, p := range planned {
		if timeout := p.Premise().Timeout; timeout > 0 {
			timeouts = append(timeouts, timeout)
		}
	}
	slices.Sort(timeouts)
	return slices.Compact(timeouts)
}

func readsWeaker(a, b driver.Consistency) bool {
	return slices.Index(driver.ReadConsistencies, a) > slices.Index(driver.ReadConsistencies, b)
}

// cheapest returns the first item with the lowest costs, which are listed by importance. It returns
// the zero value if there are no items.
func cheapest[T any](items []T, costs func(T) []int) (best T) {
	var lowest []int
	for _, item := range items {
		if own := costs(item); lowest == nil || slices.Compare(own, lowest) < 0 {
			best = item
			lowest = own
		}
	}
	return best
}

// candidates returns, for each read mode and each variant of a store, the variants of the other stores
// that match it best. It omits the modes that fewer stores accept than another mode.
func (s *fairSearch) candidates(ctx context.Context, modes []driver.Consistency) (all []candidate) {
	runs := withOneLoad(s.runs)
	maxStores := 0
	for _, mode := range modes {
		var timeouts []time.Duration
		for _, store := range s.stores() {
			unchanged, _ := s.declare(ctx, runsOf(runs, store), mode, nil)
			timeouts = append(timeouts, sessionTimeouts(unchanged)...)
		}
		slices.Sort(timeouts)
		timeouts = slices.Compact(timeouts)
		var byStore [][]variant
		for _, store := range s.stores() {
			if variants := s.variants(ctx, runsOf(runs, store), mode, timeouts); len(variants) > 0 {
				byStore = append(byStore, variants)
			}
		}
		maxStores = max(maxStores, len(byStore))
		for _, anchor := range slices.Concat(byStore...) {
			all = append(all, candidate{mode, matching(anchor, byStore)})
		}
	}
	return slices.DeleteFunc(all, func(c candidate) bool { return len(c.variants) < maxStores })
}

// matching returns the anchor, and the variant of each other store that is most like it.
func matching(anchor variant, byStore [][]variant) []variant {
	chosen := []variant{anchor}
	for _, variants := range byStore {
		if variants[0].store == anchor.store {
			continue
		}
		chosen = append(chosen, cheapest(variants, func(v variant) []int {
			foreseen := foresee(slices.Concat(anchor.planned, v.planned))
			return []int{foreseen.outsiders, foreseen.premiseOutsiders, v.overridden}
		}))
	}
	return chosen
}

func (s *fairSearch) stores() (names []string) {
	for _, run := range s.runs {
		names = append(names, run.Store)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func runsOf(runs []experiment.PlannedRun, store string) []experiment.PlannedRun {
	return moreslices.Filter(runs, func(run experiment.PlannedRun) bool { return run.Store == store })
}

// variants returns the variants of one store's runs that differ in their guarantees, transport or premises,
// each with the fewest changes that give it. There are none if the store rejects the read mode.
// `timeouts` are the session timeouts of all stores.
func (s *fairSearch) variants(ctx context.Context, runs []experiment.PlannedRun, mode driver.Consistency, timeouts []time.Duration) (found []variant) {
	unchanged, accepted := s.declare(ctx, runs, mode, nil)
	if !accepted {
		return nil
	}
	seen := map[string]bool{}
	for _, options := range s.optionSets(ctx, runs, timeouts) {
		planned, accepted := s.declare(ctx, runs, mode, options)
		if !accepted || !s.remedy && changesWrites(unchanged, planned) {
			continue
		}
		v := variant{store: runs[0].Store, options: options, planned: planned}
		for name := range options {
			if len(givenValues(runs, name)) > 0 {
				v.overridden++
			}
		}
		if key := v.conditions(); !seen[key] {
			seen[key] = true
			found = append(found, v)
		}
	}
	return found
}

// conditions returns a key that is equal for variants that compare alike.
func (v variant) conditions() string {
	var key strings.Builder
	for _, p := range v.planned {
		fmt.Fprintln(&key, p.Guarantees.Promise(), p.InProcess(), p.Guarantees.TLS, p.Premise())
	}
	return key.String()
}

// changesWrites reports whether the same runs have other write guarantees after a change.
func changesWrites(before, after []difference.PlannedRun) bool {
	return !slices.EqualFunc(before, after, func(a, b difference.PlannedRun) bool {
		old, _ := a.Guarantees.PromiseParts()
		changed, _ := b.Guarantees.PromiseParts()
		return old == changed
	})
}

// givenValues returns the distinct values that runs give to an option.
func givenValues(runs []experiment.PlannedRun, option string) (values []string) {
	for _, run := range runs {
		if value, given := run.Options[option]; given && !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return values
}

// mayChange reports whether the search may try other values of an option for one store's runs.
func (s *fairSearch) mayChange(runs []experiment.PlannedRun, option string) bool {
	isTimeout := option == driver.OptionSessionTimeout
	given := len(givenValues(runs, option))
	switch {
	case given > 1: // a sweep differs on purpose
		return false
	case slices.ContainsFunc(runs, usesExistingCluster): // options do not change its servers, but a client asks for its own timeout
		return s.remedy && isTimeout
	case isTimeout && slices.ContainsFunc(runs, func(run experiment.PlannedRun) bool { return run.Load.SessionTimeout > 0 }):
		return s.remedy
	}
	return given == 0 || s.remedy
}

// optionSets returns the sets of options to try on one store's runs, the smallest first.
func (s *fairSearch) optionSets(ctx context.Context, runs []experiment.PlannedRun, timeouts []time.Duration) []map[string]string {
	sets := []map[string]string{{}}
	for _, option := range s.plugin(ctx, runs[0]).description.Options {
		if !s.mayChange(runs, option.Name) {
			continue
		}
		given := givenValues(runs, option.Name)
		current := option.Default
		if len(given) == 1 {
			current = given[0]
		}
		for _, earlier := range slices.Clone(sets) {
			for _, value := range s.otherValues(option, current, timeouts) {
				sets = append(sets, withEntry(earlier, option.Name, value))
			}
		}
		slices.SortStableFunc(sets, func(a, b map[string]string) int { return len(a) - len(b) })
		sets = sets[:min(len(sets), maxVariants)]
	}
	return sets
}

// otherValues returns the values of an option that are worth trying instead of the current one.
func (s *fairSearch) otherValues(option driver.Option, current string, timeouts []time.Duration) []string {
	var values []string
	switch {
	case option.Name == driver.OptionSkipVerify || strings.HasSuffix(option.Name, ".*"):
	case option.Name == driver.OptionSessionTimeout:
		for _, timeout := range timeouts {
			values = append(values, timeout.String())
		}
	case len(option.Allowed) > 0:
		values = slices.Clone(option.Allowed)
	case option.Type == driver.Bool && current == "": // such an option is off
		values = []string{"true"}
	case option.Type == driver.Bool:
		values = []string{"true", "false"}
	case s.remedy && (option.Type == driver.String || option.Type == driver.Duration):
		for _, window := range s.syncWindows() {
			values = append(values, window.String())
		}
		if current != option.Default && option.Default != "" {
			values = append(values, option.Default)
		}
	}
	return slices.DeleteFunc(values, func(value string) bool { return value == current })
}

// syncWindows returns the intervals at which the planned stores sync their logs. Another store may
// have an option for that interval.
func (s *fairSearch) syncWindows() (windows []time.Duration) {
	for _, d := range s.job.declared {
		if d.guarantees.Window > 0 {
			windows = append(windows, d.guarantees.Window)
		}
	}
	slices.Sort(windows)
	return slices.Compact(windows)
}

// declare asks a plugin about runs with another read mode and options. An error only rules out these
// settings: the check of the final plan reports the errors that matter.
func (s *fairSearch) declare(
	ctx context.Context, runs []experiment.PlannedRun, mode driver.Consistency, options map[string]string,
) (planned []difference.PlannedRun, accepted bool) {
	for _, run := range runs {
		if mode != "" && s.freeReads(run) {
			run.Reads = mode
		}
		for name, value := range options {
			run.Options = withEntry(run.Options, name, value)
		}
		d, err := s.ask(ctx, run)
		if err != nil {
			return nil, false
		}
		planned = append(planned, plannedRun(run, d))
	}
	return planned, true
}

func (s *fairSearch) ask(ctx context.Context, run experiment.PlannedRun) (d declaration, err error) {
	if d, asked := s.declared[run.Deployment()]; asked {
		return d, nil
	}
	if err = s.rejected[run.Deployment()]; err != nil {
		return d, err
	}
	plugin := s.plugin(ctx, run)
	if plugin.err != nil {
		return d, plugin.err
	}
	if d.setup, err = s.job.Plan.SetupOf(plugin.description, run); err != nil {
		return d, err
	}
	if d.guarantees, d.ports, err = plugin.Setups.Prepare(ctx, d.setup); err != nil {
		s.rejected[run.Deployment()] = err
		return d, err
	}
	s.declared[run.Deployment()] = d
	return d, nil
}

// plugin returns the plugin of a run, which it starts on first use.
func (s *fairSearch) plugin(ctx context.Context, run experiment.PlannedRun) askedPlugin {
	process := pluginProcess(run)
	if p, started := s.plugins[process]; started {
		return p
	}
	var p askedPlugin
	p.Plugin, p.description, p.err = s.job.launchDescribed(ctx, run)
	s.plugins[process] = p
	return p
}

func (c candidate) planned() (all []difference.PlannedRun) {
	for _, v := range c.variants {
		all = append(all, v.planned...)
	}
	return all
}

func (c candidate) overridden() (n int) {
	for _, v := range c.variants {
		n += v.overridden
	}
	return n
}

func (c candidate) settings() design.Settings {
	s := design.Settings{Reads: c.reads}
	for _, v := range c.variants {
		for _, name := range slices.Sorted(maps.Keys(v.options)) {
			s.Options = withEntry(s.Options, v.store+"."+name, v.options[name])
		}
	}
	return s
}
