package listing

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/setupdiff"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file finds the words that tell an experiment from the others of a list.

// listedSettings holds those words for one experiment.
type listedSettings struct {
	profile  setupdiff.Profile
	defaults map[workloadParam]string

	terms         []string            // endpoints, and then labels, options and parameters as name=value
	versions      map[string][]string // by workload, if the list has several
	storeVersions map[string][]string // by store, likewise
}

type workloadParam struct{ workload, key string }

// addEndpoints adds the addresses of the existing clusters, with their stores if the experiment has several.
func (e *Listed) addEndpoints(runs []record.Run) {
	byStore := map[string][]string{}
	for _, r := range runs {
		var setup driver.Setup
		err := json.Unmarshal(r.Setup, &setup)
		if err != nil || !setup.External { // judging the runs reports a corrupt setup
			continue
		}
		for _, endpoint := range setup.Endpoints {
			byStore[r.Store] = moreslices.InsertSorted(byStore[r.Store], secret.Value("endpoints", endpoint))
		}
	}
	for _, store := range slices.Sorted(maps.Keys(byStore)) {
		e.settings.terms = append(e.settings.terms, format.If(len(e.Stores) > 1, e.names.Name(store)+" ")+"at "+abridge(byStore[store]))
	}
}

// addLabels adds the labels that all runs share, except those that benchctl sets, which the subject already states.
func (e *Listed) addLabels(runs []record.Run) {
	var all []map[string]string
	for _, r := range runs {
		all = append(all, r.Labels)
	}
	labels := sharedValues(all)
	if labels[history.SuiteKey] != "" {
		delete(labels, "form")
	}
	for _, name := range []string{selection.SetupLabel, selection.BisectionLabel, history.SuiteKey} {
		delete(labels, name)
	}
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		e.settings.add(name, labels[name])
	}
}

// addGivenSettings adds the options and environment variables that a plan gives to all runs of a store.
func (e *Listed) addGivenSettings(plan *experiment.Plan) {
	options := map[string][]map[string]string{} // by store
	var variables []map[string]string
	e.settings.defaults = map[workloadParam]string{}
	for _, r := range plan.Runs {
		options[r.Store] = append(options[r.Store], r.Options)
		variables = append(variables, r.Env)
		for _, p := range r.Definition.Params {
			e.settings.defaults[workloadParam{r.Definition.Name, selection.ParamPrefix + p.Name}] = p.Default
		}
	}
	for _, store := range slices.Sorted(maps.Keys(options)) {
		shared := sharedValues(options[store])
		for _, name := range slices.Sorted(maps.Keys(shared)) {
			e.addOption(store, name, shared[name])
		}
	}
	shared := sharedValues(variables)
	for _, name := range slices.Sorted(maps.Keys(shared)) {
		e.settings.add(name, secret.Value(name, shared[name]))
	}
}

// addOption names the store as --option does, if the experiment has several.
func (e *Listed) addOption(store, name, value string) {
	value = secret.Value(name, value)
	if len(e.Stores) > 1 {
		name = store + "." + name
	}
	e.settings.add(name, value)
}

func (s *listedSettings) add(name, value string) {
	term := name + "=" + value
	if !slices.Contains(s.terms, term) {
		s.terms = append(s.terms, term)
	}
}

// sharedValues returns the entries that all maps have.
func sharedValues(all []map[string]string) map[string]string {
	if len(all) == 0 {
		return nil
	}
	shared := maps.Clone(all[0])
	for _, own := range all[1:] {
		maps.DeleteFunc(shared, func(name, value string) bool { return own[name] != value })
	}
	return shared
}

// tellApart gives each experiment the versions and parameters in which it differs from others of the same workload.
// Experiments that would still have one subject also get their minor differences.
func tellApart(list []Listed) {
	var all []*Listed
	for i := range list {
		all = append(all, &list[i])
	}
	addDifferences(all, (*Listed).isMajor)
	twins := map[[2]string][]*Listed{}
	for _, e := range all {
		key := [2]string{e.Kind, e.Subject()}
		twins[key] = append(twins[key], e)
	}
	for _, group := range twins {
		addDifferences(group, func(*Listed, setupdiff.Setting) bool { return true })
	}
}

// isMajor reports whether a difference is worth naming even if others already tell the experiment apart.
func (e *Listed) isMajor(s setupdiff.Setting) bool {
	if !strings.HasPrefix(s.Key, selection.ParamPrefix) {
		return s.Kind != setupdiff.Option
	}
	chosenByUser := e.Kind == "benchmark" || e.Kind == "gate" || e.Kind == "import"              // a suite or a search chooses many parameters
	isMinor := slices.Contains([]string{"duration", "warmup", "faults"}, selection.Short(s.Key)) // the subject has the faults' kinds
	return chosenByUser && !isMinor && len(s.Values) == 1
}

func addDifferences(list []*Listed, wanted func(*Listed, setupdiff.Setting) bool) {
	var profiles []setupdiff.Profile
	for _, e := range list {
		profiles = append(profiles, e.settings.profile)
	}
	for i, differing := range setupdiff.Among(profiles) {
		for _, s := range differing {
			if wanted(list[i], s) {
				list[i].addDifference(s)
			}
		}
	}
}

func (e *Listed) addDifference(s setupdiff.Setting) {
	value := strings.Join(s.Values, ",")
	if len(s.Values) > 2 {
		value = s.Values[0] + ".." + s.Values[len(s.Values)-1]
	}
	switch {
	case s.Kind == setupdiff.Version:
		for _, version := range s.Values {
			e.settings.storeVersions[s.Store] = moreslices.InsertSorted(e.settings.storeVersions[s.Store], storename.Version(s.Store, version))
		}
	case s.Kind == setupdiff.Option:
		e.addOption(s.Store, selection.Short(s.Key), value)
	case s.Key == "workload-version":
		e.settings.versions[s.Workload] = s.Values
	case value != e.settings.defaults[workloadParam{s.Workload, s.Key}]:
		e.settings.add(selection.Short(s.Key), value)
	}
}

func newListedSettings(runs []record.Run) listedSettings {
	return listedSettings{profile: setupdiff.ProfileOf(runs), versions: map[string][]string{}, storeVersions: map[string][]string{}}
}

// workloadNames returns the names of the workloads, with the versions that tell them apart.
func (e *Listed) workloadNames() (names []string) {
	for _, name := range e.Workloads {
		if len(e.settings.versions[name]) == 0 {
			names = append(names, name)
		}
		for _, version := range e.settings.versions[name] {
			names = append(names, name+"@"+version)
		}
	}
	return names
}

// storeNames is like workloadNames. It omits the versions of a store that has several in the experiment.
func (e *Listed) storeNames() (names []string) {
	for _, store := range e.Stores {
		name := e.names.Name(store)
		versions := e.settings.storeVersions[store]
		if len(versions) == 1 && e.names.Release(store) == "" {
			name += " " + versions[0]
		}
		names = append(names, name)
	}
	return names
}

// abridged returns the first few terms, and counts the others.
func (s *listedSettings) abridged() []string {
	const maxTerms = 8
	if len(s.terms) <= maxTerms+1 {
		return s.terms
	}
	return append(s.terms[:maxTerms:maxTerms], format.Count(len(s.terms)-maxTerms, "more setting"))
}
