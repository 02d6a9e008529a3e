package runcmd

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// namedEndpoint matches STORE=URL and STORE/NAME=URL. In a URL, a colon or a dot precedes any equals sign.
var namedEndpoint = regexp.MustCompile(`^\s*(` + storename.Pattern + `)=(.*)$`)

// clusterPrefix matches what begins like STORE/NAME=URL, whether or not the name is valid.
var clusterPrefix = regexp.MustCompile(`^[^:/=?]+/[^:/=?]*=`)

func hasInvalidName(value string) bool {
	return clusterPrefix.MatchString(value) && !namedEndpoint.MatchString(value)
}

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
	invalid := slices.IndexFunc(f.endpoints, hasInvalidName)
	switch {
	case fromFile:
		return cmdenv.Usagef("--endpoints cannot be used with an experiment file: set `endpoints` per store in one of the file's setups")
	case slices.ContainsFunc(f.endpoints, experiment.HoldsCredentials): // checked first, because a part of a password can look like a name
		return cmdenv.Usagef("an endpoint contains a user name or password: remove it, and use the option `credentials` if the store has one")
	case invalid >= 0:
		name, _, _ := strings.Cut(f.endpoints[invalid], "=")
		return cmdenv.Usagef("--endpoints: invalid cluster name %q: want letters, digits, - and _, as in etcd/v3-6", name)
	case unnamed && len(named) == 1 && len(spec.Stores) == 1:
		named = spec.Stores
		byStore = map[string][]string{named[0]: f.endpoints}
	case unnamed && spec.Kind().Search:
		return cmdenv.Usagef("--endpoints applies to a single store: name exactly one with --store")
	case unnamed:
		return cmdenv.Usagef("--endpoints does not say which store it is for: write --endpoints STORE=URL,... for each running store, " +
			"STORE/NAME=URL,... for each of several clusters of one store, or name exactly one with --store")
	case !given("store"):
		replaceStores(spec, named)
	default:
		spec.Stores = withClusters(spec.Stores, named)
	}
	spec.Required = slices.Concat(spec.Required, named)
	repeated := repeatedStore(f.endpoints)
	if repeated != "" && !spec.Kind().Search {
		const note = "the endpoints of %s count as one cluster (to compare two, write --endpoints %s/old=URL,... --endpoints %[2]s/new=URL,...)"
		spec.NoteAdaptation(fmt.Sprintf(note, repeated, storename.Driver(repeated)))
	}
	if spec.Kind().Search && len(spec.Stores) > 1 {
		return cmdenv.Usagef("--endpoints applies to a single store: name exactly one with --store")
	}
	var all []string
	largest := 0
	for _, store := range named {
		if !slices.Contains(spec.Stores, store) {
			return cmdenv.Usagef("--endpoints names the store %s, but --store has only %s; to name a cluster, write STORE/NAME=URL,...",
				store, strings.Join(spec.Stores, ", "))
		}
		if err := experiment.CheckEndpoints(store, byStore[store]); err != nil {
			return &cmdenv.UsageError{Err: err}
		}
		all = append(all, byStore[store]...)
		largest = max(largest, len(byStore[store]))
	}
	// The same address under two names is a typing error, which would compare a server with itself.
	if err := experiment.CheckEndpoints(strings.Join(named, " and "), all); err != nil {
		return &cmdenv.UsageError{Err: err}
	}
	spec.Setups[0].Endpoints = byStore
	if !given("nodes") {
		spec.Setups[0].Nodes = []int{largest}
		spec.Setups[0].DefaultNodes = true
	}
	return nil
}

// repeatedStore returns a store that the values of --endpoints name twice, or "". Not every driver
// would notice that the endpoints belong to two clusters.
func repeatedStore(values []string) string {
	seen := map[string]bool{}
	for _, value := range values {
		parts := namedEndpoint.FindStringSubmatch(value)
		if parts == nil {
			continue
		}
		if seen[parts[1]] {
			return parts[1]
		}
		seen[parts[1]] = true
	}
	return ""
}

// withClusters replaces each store with its existing clusters, unless the list names them itself.
func withClusters(stores, clusters []string) (all []string) {
	for _, store := range stores {
		own := moreslices.Filter(clusters, func(cluster string) bool {
			return storename.Driver(cluster) == store && (cluster == store || !slices.Contains(stores, cluster))
		})
		if len(own) == 0 {
			own = []string{store}
		}
		all = append(all, own...)
	}
	return all
}

// shareOptions gives each named cluster the options of its driver, except for those that it sets itself. The
// options of a deployed store describe its own servers, so they are not shared.
func shareOptions(spec experiment.Spec) {
	for _, setup := range spec.Setups {
		given := maps.Clone(setup.Options)
		for _, store := range spec.Stores {
			base := storename.Driver(store)
			deployed := slices.Contains(spec.Stores, base) && len(setup.Endpoints[base]) == 0
			if base == store || given[base] == nil || deployed {
				continue
			}
			setup.Options[store] = maps.Clone(given[base])
			maps.Copy(setup.Options[store], given[store])
			if !slices.Contains(spec.Stores, base) {
				delete(setup.Options, base)
			}
		}
	}
}
