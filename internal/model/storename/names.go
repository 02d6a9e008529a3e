package storename

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Names names the stores of one answer for its reader. It is the only rule for that:
//
//  1. A store goes by the product that its servers report: "ZooKeeper", "PostgreSQL" behind a plugin, or "Valkey"
//     behind the driver for Redis.
//  2. Several stores of one product go by their versions, if these tell them all apart: "etcd 3.4.23".
//  3. Otherwise they keep the names that the user gave them: "etcd/staging". So do existing clusters, because the
//     version is only one of their differences.
//  4. A store does not take a product's name that a store of another driver has too.
//
// A name that the user chose for the answer overrides all of these: see [Sides].
//
// The zero value knows no versions, and only corrects the spelling.
type Names struct {
	stores   map[string]*deployed
	byDriver map[string][]string // the stores of each driver
	meanings map[string][]string // the drivers that a name could mean, by that name in lower case
	sides    Sides
}

// deployed is what the runs of one store report.
type deployed struct {
	versions []string // sorted, after [Version]
	products []string // distinct
	existing bool
}

// Run has the values of the selection keys.
type Run interface{ Value(key string) string }

// Of returns the names for an answer on some runs.
func Of[R Run](runs []R) (n Names) {
	n.sides = SidesOf(runs)
	seen := map[[3]string]bool{}
	for _, r := range runs {
		id := [3]string{r.Value("store"), r.Value("store-version"), r.Value("endpoints")}
		if !seen[id] {
			seen[id] = true
			n.Add(id[0], id[1], id[2] != "")
		}
	}
	return n
}

// Add adds a store with the version that it reported, which may be empty.
func (n *Names) Add(store, reported string, existing bool) {
	if n.stores == nil {
		n.stores = map[string]*deployed{}
		n.byDriver = map[string][]string{}
		n.meanings = map[string][]string{}
	}
	driver := Driver(store)
	if n.stores[store] == nil {
		n.stores[store] = &deployed{}
		n.byDriver[driver] = append(n.byDriver[driver], store)
		n.addMeaning(driver, driver)
		n.addMeaning(Label(driver), driver)
	}
	d := n.stores[store]
	d.existing = d.existing || existing
	version := Version(store, reported)
	if version != "" && !slices.Contains(d.versions, version) {
		d.versions = append(d.versions, version)
		slices.Sort(d.versions)
	}
	product, _ := splitVersion(store, reported)
	if version != "" && !slices.Contains(d.products, product) {
		d.products = append(d.products, product)
		n.addMeaning(product, driver)
	}
}

func (n *Names) addMeaning(name, driver string) {
	name = strings.ToLower(name)
	if !slices.Contains(n.meanings[name], driver) {
		n.meanings[name] = append(n.meanings[name], driver)
	}
}

// Versions returns the versions of a store's runs.
func (n Names) Versions(store string) []string {
	if n.stores[store] == nil {
		return nil
	}
	return n.stores[store].versions
}

// product returns the product that all runs of a store report, or else that of its driver.
func (n Names) product(store string) string {
	d := n.stores[store]
	if d == nil || len(d.products) != 1 || n.contested(store, d.products[0]) {
		return Label(Driver(store))
	}
	return d.products[0]
}

// contested reports whether a product's name could also mean a store of another driver.
func (n Names) contested(store, product string) bool {
	return slices.ContainsFunc(n.meanings[strings.ToLower(product)], func(driver string) bool { return driver != Driver(store) })
}

// siblings returns the stores of the same driver and product, including the given one.
func (n Names) siblings(store string) (all []string) {
	for _, other := range n.byDriver[Driver(store)] {
		if n.product(other) == n.product(store) {
			all = append(all, other)
		}
	}
	return all
}

// Release returns the version that is a part of a store's name, or "".
func (n Names) Release(store string) (own string) {
	if n.Given("store", store) != "" {
		return ""
	}
	var releases []string
	for _, other := range n.siblings(store) {
		d := n.stores[other]
		if d.existing || len(d.versions) != 1 {
			return ""
		}
		_, release := splitVersion(other, d.versions[0])
		if strings.Contains(release, " ") || slices.Contains(releases, release) {
			return ""
		}
		releases = append(releases, release)
		if other == store {
			own = release
		}
	}
	if len(releases) < 2 {
		return ""
	}
	return own
}

// Name returns the name of a store.
func (n Names) Name(store string) string {
	given := n.Given("store", store)
	if given != "" {
		return given
	}
	product := n.product(store)
	release := n.Release(store)
	switch {
	case product == Label(Driver(store)) && n.byDriver[product] != nil: // as an import may be called "ZooKeeper"
		product = Driver(store)
	case !spells(product, Driver(store)) && len(n.siblings(store)) == 1:
		return product
	}
	if release != "" {
		return product + " " + release
	}
	return product + strings.TrimPrefix(store, Driver(store))
}

// Each returns the names of some stores.
func (n Names) Each(stores []string) (names []string) {
	for _, store := range stores {
		names = append(names, n.Name(store))
	}
	return names
}

// Values returns a copy of the values of some selection keys, in which the store has its name. All other values
// are the user's, even if they equal the name of a store.
func (n Names) Values(keys, values []string) []string {
	named := slices.Clone(values)
	for i, key := range keys {
		if key == "store" {
			named[i] = n.Name(values[i])
		}
	}
	return named
}

var leadingStore = regexp.MustCompile(`^(` + Pattern + `)(?:$|,|: | \()`)

// Series names the store with which the name of a series or a candidate begins, as in "zookeeper, 5 nodes" or
// "zookeeper (5 nodes)". A name such as "config redis" begins with no store, and stays as it is.
func (n Names) Series(name string) string {
	parts := leadingStore.FindStringSubmatch(name)
	if parts == nil {
		return name
	}
	return n.Name(parts[1]) + name[len(parts[1]):]
}

// Side names a store or one of its setups, such as "zookeeper, 5 nodes", in one version. The version is a
// part of the name only if it tells sides apart.
func (n Names) Side(side, reported string) string {
	store, _, _ := strings.Cut(side, ", ")
	given := n.givenToVersion(store, reported)
	if given != "" {
		return given + side[len(store):]
	}
	versions := n.Versions(store)
	if len(versions) > 1 && slices.Contains(versions, Version(store, reported)) {
		return n.Versioned(side, reported)
	}
	return n.Name(store) + side[len(store):]
}

// Versioned is like [Names.Side], but always has the version. It is for headings and conditions, so it
// adds the product to a name that the user chose.
func (n Names) Versioned(side, reported string) string {
	store, _, _ := strings.Cut(side, ", ")
	product, release := splitVersion(store, Version(store, reported))
	given := cmp.Or(n.givenToVersion(store, reported), n.Given("store", store))
	if given != "" {
		if !strings.Contains(given, release) {
			given += " (" + product + " " + release + ")"
		}
		return given + side[len(store):]
	}
	name := n.Name(store)
	switch {
	case product == n.product(store) || product == Label(Driver(store)):
	case n.contested(store, product):
		release = product + " " + release
	default:
		name = product + strings.TrimPrefix(store, Driver(store))
	}
	switch {
	case release == "" || n.Release(store) != "":
	case strings.Contains(release, " ") && (release[0] < '0' || release[0] > '9'):
		name += " (" + release + ")"
	default:
		name += " " + release
	}
	return name + side[len(store):]
}
