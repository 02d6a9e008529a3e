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
	LogDir      = Directories + "; to put the log on another disk, use --log-dir"
	Membership  = "benchctl manages the cluster's membership"
	Access      = "benchctl manages the access to the nodes"
	Outside     = "a node must not use files, programs or machines outside its cluster"
)

// UpperCase is for servers that ignore the case of keys, where another spelling would evade the other refusals.
var UpperCase = Refuse("write the key in lower case", `.*[A-Z].*`)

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
	Nested     bool                          // dots nest a key, so a key has either a value or children
	Refused    []Refusal                     // the first match gives the reason
	CheckValue func(key, value string) error // optional
}

// Keys returns the keys that the user has set, sorted.
func (f Family) Keys(setup driver.Setup) []string {
	return slices.Sorted(maps.Keys(setup.Family(f.Option)))
}

// Value returns the user's value for a key, or "".
func (f Family) Value(setup driver.Setup, key string) string { return setup.Family(f.Option)[key] }

// Literals returns the user's settings, with each value converted by literal.
func (f Family) Literals(setup driver.Setup, literal func(string) string) map[string]string {
	settings := setup.Family(f.Option)
	for key, value := range settings {
		settings[key] = literal(value)
	}
	return settings
}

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
	isChild := func(other string) bool { return strings.HasPrefix(other, key+".") }
	switch reason := f.Reason(key); {
	case setup.External:
		return fmt.Errorf("%s applies only to clusters that benchctl deploys: omit it", f.optionName(key))
	case reason != "":
		return fmt.Errorf("%s cannot be set: %s", f.optionName(key), reason)
	case f.Nested && slices.Contains(strings.Split(key, "."), ""):
		return fmt.Errorf("%s cannot be set: a name must follow each dot", f.optionName(key))
	case f.Nested && slices.ContainsFunc(f.Keys(setup), isChild):
		return fmt.Errorf("%s cannot be set together with a key that is nested in it", f.optionName(key))
	case f.Nested && strings.HasPrefix(f.Value(setup, key), "{"): // its keys would evade the refusals
		return fmt.Errorf("%s cannot be a block: set each of its keys as %[1]s.KEY", f.optionName(key))
	case f.CheckValue != nil:
		return f.CheckValue(key, f.Value(setup, key))
	}
	return nil
}

func (f Family) optionName(key string) string {
	return f.Store + "." + strings.TrimSuffix(f.Option, "*") + key
}
