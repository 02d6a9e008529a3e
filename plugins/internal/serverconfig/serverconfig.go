// Package serverconfig handles the settings that a user passes through to deployed servers, such
// as redis.config.io-threads. driver.FillOptions has already checked that each is one line of text.
package serverconfig

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// Common reasons to refuse a key.
const (
	Addresses   = "benchctl assigns the nodes' addresses"
	Directories = "benchctl assigns the nodes' directories"
	Membership  = "benchctl manages the cluster's membership"
)

// Refusal is a set of keys that the user cannot set.
type Refusal struct {
	keys   *regexp.Regexp
	reason string
}

// Refuse refuses the keys that match one of the regular expressions in full, and all keys nested in them.
func Refuse(reason string, patterns ...string) Refusal {
	return Refusal{keys: regexp.MustCompile(`^(` + strings.Join(patterns, "|") + `)($|\.)`), reason: reason}
}

// Family is a driver's family of options that become server settings.
type Family struct {
	Store      string
	Option     string                        // such as "config.*"
	Refused    []Refusal                     // the first match gives the reason
	CheckValue func(key, value string) error // optional
}

// Keys returns the keys that the user has set, sorted.
func (f Family) Keys(setup driver.Setup) []string {
	return slices.Sorted(maps.Keys(setup.Family(f.Option)))
}

// Value returns the user's value for a key, or "".
func (f Family) Value(setup driver.Setup, key string) string { return setup.Family(f.Option)[key] }

// Reason returns why a key is refused, or "" if the user may set it.
func (f Family) Reason(key string) string {
	for _, refusal := range f.Refused {
		if refusal.keys.MatchString(key) {
			return refusal.reason
		}
	}
	return ""
}

// Check returns one error that names all refused settings. An existing cluster takes no settings.
func (f Family) Check(setup driver.Setup) error {
	var rejected []string
	for _, key := range f.Keys(setup) {
		if err := f.checkKey(setup, key); err != nil {
			rejected = append(rejected, err.Error())
		}
	}
	if rejected == nil {
		return nil
	}
	return errors.New(strings.Join(rejected, "; "))
}

func (f Family) checkKey(setup driver.Setup, key string) error {
	switch reason := f.Reason(key); {
	case setup.External:
		return fmt.Errorf("%s applies only to clusters that benchctl deploys: omit it", f.optionName(key))
	case reason != "":
		return fmt.Errorf("%s cannot be set: %s", f.optionName(key), reason)
	case f.CheckValue != nil:
		return f.CheckValue(key, f.Value(setup, key))
	}
	return nil
}

func (f Family) optionName(key string) string {
	return f.Store + "." + strings.TrimSuffix(f.Option, "*") + key
}
