package storename

import (
	"regexp"
	"strings"
	"unicode"
)

// products has the spelling that the makers of a store use.
var products = map[string]string{
	"consul":    "Consul",
	"doozer":    "Doozer",
	"etcd":      "etcd",
	"memcached": "Memcached",
	"mongodb":   "MongoDB",
	"nats":      "NATS",
	"postgres":  "PostgreSQL",
	"redis":     "Redis",
	"zookeeper": "ZooKeeper",
}

var optionOfStore = regexp.MustCompile(`^` + Pattern + `\.[a-z]`) // such as zookeeper.heap

// inWord reports whether a character may be part of a [word].
func inWord(r rune) bool {
	return r <= unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r) || r == '_' || r == '-')
}

// Label returns the name of a store, or of one of its setups, for a title or a label: "ZooKeeper/tuned, 5 nodes".
// Commands and selections need the name itself.
func Label(name string) string {
	driver := name[:len(name)-len(strings.TrimLeftFunc(name, inWord))]
	product, known := products[driver]
	if !known || strings.Contains(name, ".") && optionOfStore.MatchString(name) {
		return name
	}
	return product + name[len(driver):]
}

// Version returns the version that a store's servers reported, without a product that only repeats the store's
// name. Another product stays, such as Valkey behind the driver for Redis.
func Version(store, reported string) string {
	product, version, found := strings.Cut(reported, " ")
	product = strings.TrimSuffix(product, "-server")
	if found && strings.EqualFold(product, Driver(store)) {
		return version
	}
	return reported
}

var productAndNumber = regexp.MustCompile(`^([A-Z][\w-]*(?: [A-Za-z][\w-]*)*) (v?\d+\.\d\S*)$`)

// splitVersion returns the product and the release that a reported version stands for. A product whose name
// includes the driver's as a word goes by that word, so it loses a vendor's name such as "Apache".
func splitVersion(store, version string) (product, release string) {
	driver := Driver(store)
	version, _, _ = strings.Cut(version, " (") // without the libraries that it names
	parts := productAndNumber.FindStringSubmatch(version)
	switch {
	case parts == nil:
		return Label(driver), version
	case products[driver] != "" && spells(parts[1], driver):
		return Label(driver), parts[2]
	}
	for word := range strings.FieldsSeq(parts[1]) {
		if strings.EqualFold(word, driver) {
			return word, parts[2]
		}
	}
	return parts[1], parts[2]
}

// spells reports whether a product is the driver's own, as PostgreSQL is that of "postgres".
func spells(product, driver string) bool {
	return strings.Contains(strings.ToLower(product), strings.ToLower(driver))
}
