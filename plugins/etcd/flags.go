package etcd

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
	"github.com/benchctl/benchctl/plugins/internal/serverconfig"
)

// optionFlags is the family of options that are passed to the servers as flags.
const optionFlags = "flag.*"

const noFsync = "unsafe-no-fsync"

var serverFlags = serverconfig.Family{Store: name, Option: optionFlags, Refused: []serverconfig.Refusal{
	serverconfig.Refuse(serverconfig.Addresses, `(listen|advertise|initial-advertise)-.*urls`),
	serverconfig.Refuse(serverconfig.Directories, `data-dir`),
	serverconfig.Refuse(serverconfig.LogDir, `wal-dir`),
	serverconfig.Refuse(serverconfig.Membership, `name|initial-cluster.*|force-new-cluster|discovery.*|proxy`),
	serverconfig.Refuse("benchctl makes the certificates; set etcd.tls=true", `(peer-)?((client-)?(cert|key)-file|trusted-ca-file|auto-tls|client-cert-auth)`),
	serverconfig.Refuse("etcd would ignore all other flags", `config-file`),
	serverconfig.Refuse("etcd would exit at once", `version|help|h`),
	serverconfig.Refuse("set etcd.heartbeat instead", `heartbeat-interval`),
	serverconfig.Refuse("set etcd.election instead", `election-timeout`),
}}

// checkVariables rejects the variables that would change what benchctl manages. A variable for a flag that
// benchctl passes is never harmless, even with the same value, because etcd then refuses to start.
func checkVariables(setup driver.Setup) error {
	return serverFlags.CheckVariables(setup, func(flag, value string) bool {
		on, err := strconv.ParseBool(value)
		off := err == nil && !on
		switch flag {
		case "version", "help", "h": // etcd ignores these variables
			return true
		case "listen-metrics-urls": // the clients' address still serves the metrics
			return !slices.ContainsFunc(strings.Split(value, ","), func(address string) bool {
				u, err := url.Parse(strings.TrimSpace(address))
				isLocal := err == nil && (strings.HasPrefix(u.Scheme, "unix") || serverconfig.IsLoopback(u.Hostname()))
				return !isLocal
			})
		case "force-new-cluster", "auto-tls", "peer-auto-tls":
			return off
		case "client-cert-auth", "peer-client-cert-auth":
			return off && !clustertls.Enabled(setup)
		case "proxy":
			return value == "off"
		case "discovery-srv", "discovery-endpoints", "discovery-token":
			return false
		}
		return strings.HasPrefix(flag, "discovery-") // the others only tune a discovery that is off
	})
}

// ownFlags returns the flags that benchctl passes unless the user sets them.
func ownFlags(setup driver.Setup) []serverconfig.Setting {
	return []serverconfig.Setting{
		{Option: "quota", Key: "quota-backend-bytes", Value: strconv.Itoa(setup.Int("quota") << 30)},
		{Key: "logger", Value: "zap"},
		{Key: "log-outputs", Value: "stderr"},
		{Key: "log-level", Value: "warn"},
	}
}

// declareSettings records the settings that are overridden, or that reach beyond the run.
func declareSettings(g *driver.Guarantees, setup driver.Setup) error {
	settings := append(ownFlags(setup), serverconfig.Setting{Option: "sync", Key: noFsync, Value: strconv.FormatBool(!setup.Bool("sync"))})
	for _, variable := range serverFlags.Variables(setup) {
		if serverFlags.Value(setup, variable.Key) != "" {
			return fmt.Errorf("etcd does not start with both the flag %s and its variable: omit one", variable.Key)
		}
		settings = append(settings, variable)
	}
	for _, flag := range serverFlags.Keys(setup) {
		settings = append(settings, serverconfig.Setting{Option: "flag." + flag, Key: flag, Value: serverFlags.Value(setup, flag)})
	}
	for flag, s := range serverFlags.Declare(g, settings) {
		if on, _ := strconv.ParseBool(s.Value); on && strings.HasSuffix(flag, "enable-distributed-tracing") {
			g.Outside[s.Option] = "makes the servers send traces to a collector outside the run"
		}
	}
	return nil
}

// extraFlags returns the user's flags as arguments, sorted by name.
func extraFlags(setup driver.Setup) (args []string) {
	for _, flag := range serverFlags.Keys(setup) {
		args = append(args, "--"+flag+"="+serverFlags.Value(setup, flag))
	}
	return args
}

// checkFlags rejects flags that are reserved for benchctl, and flags that the server
// cannot parse.
func checkFlags(ctx context.Context, setup driver.Setup) error {
	if err := serverFlags.Check(setup); err != nil {
		return err
	}
	if len(serverFlags.Keys(setup)) == 0 || !serverbinary.NeededHere(setup) {
		return nil
	}
	command, err := setup.Server(name, "binary", commandServer)
	if err != nil {
		return err
	}
	// etcd parses all flags before it acts on --version. A parse error is the first line
	// of the output. In an excerpt of a node's log, only the usage text that follows the
	// error would be visible.
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	output, err := exec.CommandContext(ctx, command[0], slices.Concat(command[1:], extraFlags(setup), []string{"--version"})...).CombinedOutput()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.Exited() {
		complaint, _, _ := strings.Cut(strings.TrimSpace(string(output)), "\n")
		return fmt.Errorf("etcd rejects an etcd.flag option: %s", complaint)
	}
	return nil // a binary that cannot run here may still run on the nodes' hosts
}

// setting returns the value that the user gave a server flag, as an option or through the
// flag's environment variable.
func setting(setup driver.Setup, flag string) string {
	if value, ok := setup.Family(optionFlags)[flag]; ok {
		return value
	}
	return setup.Env["ETCD_"+strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))]
}

// intSetting is like setting for an integer flag. It returns fallback if the flag is not set.
func intSetting(setup driver.Setup, flag string, fallback int) int {
	if n, err := strconv.ParseInt(setting(setup, flag), 0, 0); err == nil {
		return int(n)
	}
	return fallback
}

// synced reports whether deployed servers fsync their logs. The user's flag or variable overrides the option `sync`.
func synced(setup driver.Setup) bool {
	given := setting(setup, noFsync)
	if given == "" {
		return setup.Bool("sync")
	}
	unsafe, _ := strconv.ParseBool(given) // etcd does not start with an invalid value
	return !unsafe
}
