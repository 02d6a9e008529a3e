// Package storename reads the name of a store. An existing cluster or a second build can have a name of its own, as in
// etcd/staging. It then counts as a separate store everywhere, and shares only its driver with others.
//
// [Names] is the one rule by which outputs name stores, and [Sides] holds the user's own order and names.
package storename

import (
	"regexp"
	"strings"
)

// Pattern matches a driver's name with an optional cluster name. It has no capturing groups.
const Pattern = word + `(?:/` + word + `)?`

const word = `[A-Za-z0-9][A-Za-z0-9_-]*`

var named = regexp.MustCompile(`^(` + word + `)/` + word + `$`)

// Driver returns the name of a store's driver.
func Driver(store string) string {
	if !strings.Contains(store, "/") {
		return store
	}
	parts := named.FindStringSubmatch(store)
	if parts == nil {
		return store
	}
	return parts[1]
}
