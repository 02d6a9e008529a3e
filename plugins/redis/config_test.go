package redis

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

// declare returns the guarantees of three nodes with options that are written as NAME=VALUE.
func declare(t *testing.T, external bool, options ...string) (driver.Guarantees, error) {
	t.Helper()
	given := map[string]string{}
	for _, option := range options {
		key, value, _ := strings.Cut(option, "=")
		given[key] = value
	}
	filled, err := driver.FillOptions(name, Driver().Info().Options, given)
	if err != nil {
		return driver.Guarantees{}, err
	}
	return Driver().Guarantees(t.Context(), driver.Setup{Nodes: 3, Reads: driver.Sequential, Options: filled, External: external})
}

func TestRefusedSettings(t *testing.T) {
	for external, options := range map[bool][]string{
		false: {
			"config.port=1", "config.DIR=x", "config.include=x", "config.slaveof=x", "config.appenddirname=x", "config.logfile=x",
			"config.appendfsync=no", "config.AppendOnly=no", "config.appendonly='no'", "config.hz=1\ndir",
		},
		true: {"config.hz=20"},
	} {
		for _, option := range options {
			key, _, _ := strings.Cut(option, "=")
			if _, err := declare(t, external, option); err == nil || !strings.Contains(err.Error(), name+"."+key) {
				t.Errorf("%s: got %v, want an error that names it", option, err)
			}
		}
	}
}

func TestSettingsChangeGuarantees(t *testing.T) {
	drivertest.Needs(t, Driver())
	for options, holds := range map[string]func(driver.Guarantees) bool{
		"config.io-threads=2 config.appendonly=yes":                func(g driver.Guarantees) bool { return g.Durability == driver.DurableFsync },
		"config.appendonly=no":                                     func(g driver.Guarantees) bool { return g.Durability == driver.DurableMemory },
		"config.no-appendfsync-on-rewrite=yes":                     func(g driver.Guarantees) bool { return g.Durability == driver.DurableMemory },
		"config.no-appendfsync-on-rewrite=no":                      func(g driver.Guarantees) bool { return g.Durability == driver.DurableFsync },
		"config.maxmemory=1gb":                                     func(g driver.Guarantees) bool { return !strings.Contains(g.String(), "evict") },
		"config.maxmemory=1gb config.maxmemory-policy=allkeys-lru": func(g driver.Guarantees) bool { return strings.Contains(g.String(), "evict") },
	} {
		if g, err := declare(t, false, strings.Fields(options)...); err != nil || !holds(g) {
			t.Errorf("%s: %#v, %v", options, g, err)
		}
	}
}

func TestSettingsReachTheServers(t *testing.T) {
	drivertest.Needs(t, Driver())
	t.Parallel()
	options := map[string]string{"config.io-threads": "2", "config.appendonly": "no", "config.save": "900 1"}
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 2, Options: options})
	for _, endpoint := range deployed.Endpoints() {
		for key, want := range deployed.Setup.Family(serverConfig.Option) {
			if got, err := call(t, admin(t, endpoint), "CONFIG GET "+key).AsStrMap(); got[key] != want {
				t.Errorf("%s: got %v, %v, want %s", key, got, err, want)
			}
		}
	}
}
