package storeoption

import (
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// This file reads the options STORE.env.NAME, which set environment variables for the servers alone.
// Plans and archives treat them like any other option, so they can be swept. A driver finds them in Setup.Env
// instead, so they work with every plugin.

// EnvPrefix begins the names of the options.
const EnvPrefix = "env."

// SplitEnv separates the variables from a driver's own options, and drops empty variables, so that a sweep can
// include the default. A driver that declares options with the prefix keeps them all.
func SplitEnv(declared []driver.Option, given map[string]string) (options, variables map[string]string) {
	if slices.ContainsFunc(declared, func(o driver.Option) bool { return strings.HasPrefix(o.Name, EnvPrefix) }) {
		return given, nil
	}
	options = maps.Clone(given)
	maps.DeleteFunc(options, func(name, _ string) bool { return strings.HasPrefix(name, EnvPrefix) })
	return options, driver.Setup{Options: given}.Family(EnvPrefix + "*")
}

// FillEnvOptions is like [driver.FillOptions], but also accepts variables.
func FillEnvOptions(store string, declared []driver.Option, given map[string]string) (map[string]string, error) {
	options, variables := SplitEnv(declared, given)
	secret.Input.Values(given)     // an error may repeat an invalid value
	secret.Input.Values(variables) // a server's log would name a secret without the prefix
	filled, err := driver.FillOptions(store, declared, options)
	if err != nil {
		return nil, err
	}
	for name, value := range variables {
		filled[EnvPrefix+name] = value
	}
	return filled, nil
}

// EnvOf returns all variables that the user set for a setup's servers. An option overrides --env.
func EnvOf(setup driver.Setup) map[string]string {
	variables := map[string]string{}
	maps.Copy(variables, setup.Env)
	maps.Copy(variables, setup.Family(EnvPrefix+"*"))
	return variables
}
