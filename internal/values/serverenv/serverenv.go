// Package serverenv reads the options STORE.env.NAME, which set environment variables for the servers alone.
// Plans and archives treat them like any other option, so they can be swept. A driver finds them in Setup.Env
// instead, so they work with every plugin.
package serverenv

import (
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/values/secret"
)

// Prefix begins the names of the options.
const Prefix = "env."

// Split separates the variables from a driver's own options, and drops empty variables, so that a sweep can
// include the default. A driver that declares options with the prefix keeps them all.
func Split(declared []driver.Option, given map[string]string) (options, variables map[string]string) {
	if slices.ContainsFunc(declared, func(o driver.Option) bool { return strings.HasPrefix(o.Name, Prefix) }) {
		return given, nil
	}
	options = maps.Clone(given)
	maps.DeleteFunc(options, func(name, _ string) bool { return strings.HasPrefix(name, Prefix) })
	return options, driver.Setup{Options: given}.Family(Prefix + "*")
}

// FillOptions is like [driver.FillOptions], but also accepts variables.
func FillOptions(store string, declared []driver.Option, given map[string]string) (map[string]string, error) {
	options, variables := Split(declared, given)
	secret.Input.Values(given)     // an error may repeat an invalid value
	secret.Input.Values(variables) // a server's log would name a secret without the prefix
	filled, err := driver.FillOptions(store, declared, options)
	if err != nil {
		return nil, err
	}
	for name, value := range variables {
		filled[Prefix+name] = value
	}
	return filled, nil
}

// Of returns all variables that the user set for a setup's servers. An option overrides --env.
func Of(setup driver.Setup) map[string]string {
	variables := map[string]string{}
	maps.Copy(variables, setup.Env)
	maps.Copy(variables, setup.Family(Prefix+"*"))
	return variables
}
