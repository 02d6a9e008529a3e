package main

import (
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/experiment"
)

// namedEndpoint matches STORE=URL. In a URL, a colon or a slash precedes any equals sign.
var namedEndpoint = regexp.MustCompile(`^\s*([A-Za-z0-9][A-Za-z0-9_-]*)=(.*)$`)

// splitEndpoints groups the values of --endpoints by store. STORE=URL begins a store's endpoints, and
// those before the first name belong to the store "".
func splitEndpoints(values []string) (stores []string, byStore map[string][]string) {
	byStore = map[string][]string{}
	store := ""
	for _, value := range values {
		if parts := namedEndpoint.FindStringSubmatch(value); parts != nil {
			store, value = parts[1], parts[2]
		}
		if byStore[store] == nil {
			stores = append(stores, store)
		}
		byStore[store] = append(byStore[store], value)
	}
	return stores, byStore
}

// applyEndpoints applies --endpoints. Without --store, the stores are those that it names.
func (f *runFlags) applyEndpoints(spec *experiment.Spec, fromFile bool, given func(flag string) bool) error {
	named, byStore := splitEndpoints(f.endpoints)
	unnamed := byStore[""] != nil
	switch {
	case fromFile:
		return usagef("--endpoints cannot be used with an experiment file: set `endpoints` per store in one of the file's setups")
	case unnamed && len(named) == 1 && len(spec.Stores) == 1:
		named = spec.Stores
		byStore = map[string][]string{named[0]: f.endpoints}
	case unnamed && spec.Kind().Search:
		return usagef("--endpoints applies to a single store: name exactly one with --store")
	case unnamed:
		return usagef("--endpoints does not say which store it is for: write --endpoints STORE=URL,... for each running store, or name exactly one with --store")
	case !given("store"):
		replaceStores(spec, named)
		spec.Required = slices.Concat(spec.Required, named)
	}
	if spec.Kind().Search && len(spec.Stores) > 1 {
		return usagef("--endpoints applies to a single store: name exactly one with --store")
	}
	var all []string
	largest := 0
	for _, store := range named {
		if !slices.Contains(spec.Stores, store) {
			return usagef("--endpoints names the store %s, but --store has only %s", store, strings.Join(spec.Stores, ", "))
		}
		if err := experiment.CheckEndpoints(store, byStore[store]); err != nil {
			return &usageError{err}
		}
		all = append(all, byStore[store]...)
		largest = max(largest, len(byStore[store]))
	}
	// Two stores on one server would each spend its whole storage budget.
	if err := experiment.CheckEndpoints(strings.Join(named, " and "), all); err != nil {
		return &usageError{err}
	}
	spec.Setups[0].Endpoints = byStore
	if !given("nodes") {
		spec.Setups[0].Nodes = []int{largest}
	}
	return nil
}
