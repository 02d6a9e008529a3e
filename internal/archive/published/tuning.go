package published

import (
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/storename"
)

// This file knows how the bundled drivers configure the servers that they deploy. A run records only its options.

// UntunedElection returns a store's own default election timeout if its bundled driver deploys another, and
// otherwise 0. A run records only the timeout that it had.
func UntunedElection(store string) time.Duration {
	if storename.Driver(store) == "consul" {
		return 5 * time.Second
	}
	return 0
}

// Departure is a setting of a deployed server that is not the server's own default.
type Departure struct {
	Key, Value string
	Option     string // that gives the value, if any
}

// Departures returns the settings that a store's driver changes unasked, apart from addresses, logs and monitoring.
// It reports whether they are known, which they are only for a bundled driver whose options can be read.
func Departures(store string, setup *driver.Setup) (all []Departure, known bool) {
	add := func(applies bool, key, value string) {
		if applies {
			all = append(all, Departure{Key: key, Value: value})
		}
	}
	addOption := func(option, usual, key, unit string) {
		value := setup.Options[option]
		if value != "" && value != usual {
			all = append(all, Departure{Key: key, Value: value + unit, Option: option})
		}
	}
	session, sessionErr := durationOption(setup, driver.OptionSessionTimeout)
	tick, tickErr := durationOption(setup, "tick-time")
	if sessionErr != nil || tickErr != nil {
		return nil, false
	}
	switch storename.Driver(store) {
	case "etcd":
		addOption("quota", "2", "quota-backend-bytes", " GiB")
	case "zookeeper":
		const longestTicks = 20
		addOption("heap", "", "heap", "")
		add(true, "maxClientCnxns", "0")
		add(true, "admin.enableServer", "false")
		add(setup.Bulk, "initLimit", "300")
		add(tick > 0 && session > longestTicks*tick, "maxSessionTimeout", session.String())
	case "postgres":
		_, bundled := setup.Options["database"] // other plugins had this name before there was one
		if !bundled {
			return nil, false
		}
		const usualBuffers, usualSenders = 128 << 20, 10
		buffers := setup.MemoryLimit() / 4
		add(setup.Nodes > 1, "synchronous_standby_names", "(a majority)")
		add(buffers > 0 && buffers < usualBuffers, "shared_buffers", fmt.Sprintf("%dkB", buffers>>10))
		add(true, "max_connections", "(100 + 2 per client)")
		add(2*setup.Nodes > usualSenders, "max_wal_senders", fmt.Sprint(2*setup.Nodes))
		add(true, "restart_after_crash", "off")
		add(true, "dynamic_shared_memory_type", "mmap")
	case "consul":
		const usualTTL = 10 * time.Second
		addOption("raft-multiplier", "5", "performance.raft_multiplier", "")
		add(session > 0 && session/2 < usualTTL, "session_ttl_min", (session / 2).String())
		add(true, "autopilot.cleanup_dead_servers", "false")
		add(true, "limits.http_max_conns_per_client", "0")
		add(true, "retry_interval", "200ms")
		add(true, "connect.enabled", "false")
	case "redis":
		add(true, "appendonly", "yes")
		addOption("appendfsync", "everysec", "appendfsync", "")
		add(true, "save", `""`)
		add(true, "repl-diskless-sync-delay", "0")
		add(true, "protected-mode", "no")
	case "nats":
		addOption("sync-interval", "2m", "jetstream.sync_interval", "")
	case "kine":
		add(setup.Env["KINE_COMPACT_INTERVAL"] == "", "compact-interval", "0s (since 0.13.17)")
		add(setup.Options["backend"] != "postgres" && setup.Options["sync"] == "true", "synchronous", "FULL")
	default:
		return nil, false
	}
	return slices.DeleteFunc(all, func(d Departure) bool { // the user's setting replaces it
		return setup.Options["config."+d.Key] != "" || setup.Options["flag."+d.Key] != ""
	}), true
}

// durationOption returns 0 if a run lacks the option, as an old one may.
func durationOption(setup *driver.Setup, name string) (time.Duration, error) {
	if setup.Options[name] == "" {
		return 0, nil
	}
	return time.ParseDuration(setup.Options[name])
}
