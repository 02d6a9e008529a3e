package storename

import (
	"regexp"
	"strings"
)

// products has the spelling that the makers of a store use.
var products = map[string]string{
	"consul":    "Consul",
	"doozer":    "Doozer",
	"etcd":      "etcd",
	"memcached": "Memcached",
	"mongodb":   "MongoDB",
	"nats":      "NATS",
	"redis":     "Redis",
	"zookeeper": "ZooKeeper",
}

var (
	firstWord     = regexp.MustCompile(`^` + word)
	optionOfStore = regexp.MustCompile(`^` + Pattern + `\.[a-z]`) // such as zookeeper.heap
)

// Label returns the name of a store, or of one of its setups, for a title or a label: "ZooKeeper/tuned, 5 nodes".
// Commands and selections need the name itself.
func Label(name string) string {
	driver := firstWord.FindString(name)
	product, known := products[driver]
	if !known || optionOfStore.MatchString(name) {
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
