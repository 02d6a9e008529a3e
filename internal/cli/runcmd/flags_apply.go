package runcmd

import (
	"cmp"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/app/catalog"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/text/input"
)

// applyDimensions replaces the dimensions of a setup whose flags were given. Named hardware in a
// flag replaces the latencies in a file, and the other way round.
func (f *runFlags) applyDimensions(setup *experiment.Setup, given func(flag string) bool) error {
	for _, d := range dimension.All {
		if d.Preset && given("hardware") {
			setupDimensions.SetList(setup, d, nil)
		}
		if !given(d.Key) {
			continue
		}
		values, err := f.dimensions.parse(d)
		if err != nil {
			return err
		}
		setupDimensions.SetList(setup, d, values)
		if d.Preset {
			setup.Hardware = nil
		}
	}
	if given("hardware") {
		setup.Hardware = f.hardware
	}
	return nil
}

func (f *runFlags) nodeHosts() []string { return f.dimensions[dimension.NodeHosts]() }

func (f *runFlags) catalog() catalog.Catalog {
	return catalog.Catalog{Versions: f.kept.workloads, Archived: f.archived}
}

// spec builds an experiment specification from the argument and the flags.
func (f *runFlags) spec(ref string, given func(flag string) bool) (experiment.Spec, error) {
	spec, fromFile, err := f.catalog().Load(ref)
	if err != nil {
		return spec, err
	}
	spec.MaySweep = !fromFile
	if fromFile {
		return f.override(spec, given)
	}
	return f.complete(spec, given)
}

// complete is like override, for the specification of a workload, which has no stores yet.
func (f *runFlags) complete(spec experiment.Spec, given func(flag string) bool) (experiment.Spec, error) {
	spec.Stores = f.stores
	spec.Setups[0].Nodes = f.nodes
	spec.DefaultNodes = !given("nodes") && !given("endpoints")
	return f.override(spec, given)
}

// override applies the flags to a specification.
func (f *runFlags) override(spec experiment.Spec, given func(flag string) bool) (_ experiment.Spec, err error) {
	for i, store := range f.stores {
		if f.stores[i], err = input.Name("store", store); err != nil {
			return spec, cmdenv.Usagef("--store: %w", err)
		}
	}
	if err := f.applyTerms(&spec, given); err != nil {
		return spec, err
	}
	if given("store") {
		replaceStores(&spec, f.stores)
		spec.Required = f.stores
	}
	for _, option := range f.options { // a store that the user names must not be skipped
		store, _, _ := strings.Cut(option, ".")
		spec.Required = append(slices.Clip(spec.Required), store)
	}
	if err := f.applyAxes(&spec, given); err != nil {
		return spec, err
	}
	if err := f.applyGate(&spec, given); err != nil {
		return spec, err
	}
	if given("threads") {
		spec.Threads = f.threads
	}
	if given("until-decided") {
		margin, err := stats.ParseMargin(f.untilDecided)
		if err != nil {
			return spec, cmdenv.Usagef("--until-decided: %w", err)
		}
		spec.DecideWithin(margin)
	}
	if given("paired") {
		spec.Paired = f.paired
	}
	if given("profile") {
		if spec.Profile, err = experiment.ParseProfile(f.profile); err != nil {
			return spec, cmdenv.Usagef("--profile: %w", err)
		}
	}
	if given("repeat") {
		if err := experiment.CheckRepeat(f.repeat); err != nil {
			return spec, &cmdenv.UsageError{Err: err}
		}
		spec.Repeat = f.repeat
	}
	if given("fair") {
		spec.SetFair(f.fair)
	}
	dropWorkloadSettings(spec.Workloads, given)
	if given("endpoints") {
		if err := f.applyEndpoints(&spec, spec.Source != "" && spec.Suite == nil, given); err != nil {
			return spec, err
		}
	}
	if err := f.applySetup(spec.Setups, given); err != nil {
		return spec, err
	}
	shareOptions(spec)
	if err := f.applyParams(spec.Workloads, given); err != nil {
		return spec, err
	}
	spec.Origins.Fix(given)
	if _, hasDuration := f.given["duration"]; hasDuration { // --param can give it too
		spec.Origins.Duration = experiment.Fixed
	}
	err = f.applyComparisonBudget(&spec, given)
	return spec, err
}

// applyComparisonBudget applies --budget to an experiment that has no budget of its own kind. It needs
// the other flags to have been applied, because they decide whether anything is compared.
func (f *runFlags) applyComparisonBudget(spec *experiment.Spec, given func(flag string) bool) error {
	if !given("budget") || spec.Gate != nil || spec.Capacity != nil {
		return nil
	}
	if spec.Budget == 0 && spec.LacksRivals() {
		return cmdenv.Usagef("--budget needs an experiment with `fail_on`, or a comparison of stores, versions or options")
	}
	spec.Budget = f.budget
	return nil
}

// applyGate applies the flags that need thresholds.
func (f *runFlags) applyGate(spec *experiment.Spec, given func(flag string) bool) error {
	for _, name := range []string{"accept", "fail-on-inconclusive"} {
		if given(name) && spec.Gate == nil {
			return cmdenv.Usagef("--%s needs an experiment with `fail_on`", name)
		}
	}
	if given("accept") {
		spec.Gate.Accept = f.accept
	}
	if given("budget") {
		if f.budget <= 0 {
			return cmdenv.Usagef("--budget %v should be above 0", f.budget)
		}
		switch {
		case spec.Gate != nil:
			spec.SetBudget(f.budget)
		case spec.Capacity != nil:
			spec.Capacity.Budget = f.budget
		}
	}
	if given("fail-on-inconclusive") {
		spec.Gate.FailOnInconclusive = f.strict
	}
	return nil
}

// dropWorkloadSettings removes the per-workload settings that a flag replaces.
func dropWorkloadSettings(all []experiment.Workload, given func(flag string) bool) {
	for i := range all {
		w := &all[i]
		if given("threads") {
			w.Threads = nil
		}
		if given("nodes") || given("endpoints") {
			w.Nodes = nil
		}
		if given("repeat") || given("until-decided") {
			w.Repeat = 0
		}
		if given("reads") {
			w.Reads = nil
		}
		if given("paired") {
			w.Paired = nil
		}
	}
}

// applyTerms applies the flags that are the same for all runs.
func (f *runFlags) applyTerms(spec *experiment.Spec, given func(flag string) bool) error {
	if given("seed") {
		spec.Seed = f.seed
	}
	if given("hosts") {
		for _, name := range f.hosts {
			if _, err := launcher.ParseHosts(name); err != nil && name != experiment.Local {
				return err
			}
		}
		spec.Hosts = f.hosts
	}
	if given("timeout") {
		if f.timeout <= 0 {
			return cmdenv.Usagef("--timeout %v should be above 0", f.timeout)
		}
		spec.Timeout = f.timeout
	}
	if given("ready-timeout") {
		if f.ready <= 0 {
			return cmdenv.Usagef("--ready-timeout %v should be above 0", f.ready)
		}
		spec.ReadyTimeout = f.ready
	}
	if given("verify") {
		spec.Verify = load.Verify(f.verify)
		if !slices.Contains(load.Verifications, spec.Verify) {
			return cmdenv.Usagef("invalid --verify %q: want none, read-back or linearizable", f.verify)
		}
	}
	if given("key-prefix") {
		var err error
		if spec.KeyPrefix, err = parseKeyPrefix(f.keyPrefix); err != nil {
			return err
		}
	}
	for _, l := range f.labels {
		name, value, ok := strings.Cut(l, "=")
		if !ok || name == "" {
			return cmdenv.Usagef("--label %q should be key=value", l)
		}
		name, value, err := input.Label(name, value)
		if err != nil {
			return cmdenv.Usagef("--label: %w", err)
		}
		spec.Labels[name] = value
	}
	if given("data-dir") {
		dir, err := filepath.Abs(f.dataDir) // the experiment may be resumed from another directory
		if err != nil {
			return cmdenv.Usagef("--data-dir %s: %v", f.dataDir, err)
		}
		spec.DataDir = dir
	}
	if given("server-metrics") {
		spec.ScrapeUnderLoad = f.metrics
	}
	spec.Require = append(spec.Require, f.require...)
	spec.KeepData, spec.ReuseClusters = f.keepData, f.reuse
	return f.applyConsent(&spec.Terms)
}

// applyConsent allows the effects named in --allow, and those of the actions in --fault, and
// applies the stated limits. An experiment file cannot give consent, because someone else may
// have written it.
func (f *runFlags) applyConsent(terms *design.Terms) error {
	if strings.Contains(f.storageLimit, "=") {
		named, err := quota.ParseNamed(f.storageLimit)
		if err != nil {
			return cmdenv.Usagef("--storage-limit: %w", err)
		}
		terms.NamedLimits = named
	} else if f.storageLimit != "" {
		limit, err := safety.ParseStorageLimit(f.storageLimit)
		if err != nil {
			return cmdenv.Usagef("--storage-limit: %w", err)
		}
		terms.StorageLimit = limit
	}
	if f.freeSpace != "" {
		free, err := safety.ParseStorageLimit(f.freeSpace)
		if err != nil {
			return cmdenv.Usagef("--free-space: %w", err)
		}
		terms.FreeSpace = free
	}
	if f.connections < 0 || f.connections > math.MaxInt32 {
		return cmdenv.Usagef("invalid --connection-limit %d: want 1 to %d", f.connections, math.MaxInt32)
	}
	terms.ConnectionLimit = cmp.Or(f.connections, terms.ConnectionLimit)
	allowed, err := safety.ParseEffects(f.allow)
	if err != nil {
		return cmdenv.Usagef("--allow: %w", err)
	}
	for fault := range strings.FieldsSeq(strings.Join(f.faults, " ")) {
		end := strings.IndexAny(fault+"@", ":=@/") // the added @ ends a fault that is only an action
		action := load.Action(fault[:end])
		if needs, _ := action.Needs(); needs.Effect != "" {
			allowed = append(allowed, needs.Effect)
		}
	}
	terms.Allow = slices.Compact(slices.Sorted(slices.Values(append(allowed, terms.Allow...))))
	return nil
}

// replaceStores sets the list of stores, and deletes the options and endpoints of other
// stores.
func replaceStores(spec *experiment.Spec, stores []string) {
	remains := func(store string) bool { return slices.Contains(stores, store) }
	spec.Stores = stores
	for _, setup := range spec.Setups {
		maps.DeleteFunc(setup.Options, func(store string, _ map[string][]string) bool { return !remains(store) })
		maps.DeleteFunc(setup.Endpoints, func(store string, _ []string) bool { return !remains(store) })
	}
}

// applySetup applies the setup flags to every setup.
func (f *runFlags) applySetup(setups []experiment.Setup, given func(flag string) bool) error {
	options, err := parseOptions(f.options)
	if err != nil {
		return err
	}
	env, err := parseEnv(f.env)
	if err != nil {
		return err
	}
	for _, name := range f.nodeHosts() {
		if _, err := launcher.ParseHosts(name); err != nil {
			return err
		}
	}
	if len(f.nodeHosts()) > 0 && given("endpoints") {
		return cmdenv.Usagef("--node-hosts cannot be used with --endpoints: benchctl does not place the nodes of an existing cluster")
	}
	for i := range setups {
		setup := &setups[i]
		if given("nodes") {
			setup.Nodes, setup.DefaultNodes = f.nodes, false
		}
		if given("server-metrics") {
			setup.NoServerMetrics = !f.metrics
		}
		if err := f.applyDimensions(setup, given); err != nil {
			return err
		}
		if len(env) > 0 {
			setup.Env = maps.Clone(setup.Env)
			if setup.Env == nil {
				setup.Env = map[string]string{}
			}
			maps.Copy(setup.Env, env)
		}
		if setup.Options == nil {
			setup.Options = map[string]map[string][]string{}
		}
		for store, values := range options {
			if setup.Options[store] == nil {
				setup.Options[store] = map[string][]string{}
			}
			maps.Copy(setup.Options[store], values)
		}
	}
	return nil
}
