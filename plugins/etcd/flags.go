package etcd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

// optionFlags is the family of options that are passed to the servers as flags.
const optionFlags = "flag.*"

// ownedFlags are the flags that the user cannot set, with the reason.
var ownedFlags = []struct {
	names  *regexp.Regexp
	reason string
}{
	{regexp.MustCompile(`^(listen|advertise|initial-advertise)-.*urls$`), "benchctl assigns the nodes' addresses"},
	{regexp.MustCompile(`^(data|wal)-dir$`), "benchctl assigns the nodes' directories"},
	{regexp.MustCompile(`^(name|initial-cluster.*|force-new-cluster|discovery.*|proxy)$`), "benchctl manages the cluster's membership"},
	{regexp.MustCompile(`^(peer-)?((client-)?(cert|key)-file|trusted-ca-file|auto-tls|client-cert-auth)$`),
		"benchctl makes the certificates; set etcd.tls=true"},
	{regexp.MustCompile(`^config-file$`), "etcd would ignore all other flags"},
	{regexp.MustCompile(`^(version|help|h)$`), "etcd would exit at once"},
	{regexp.MustCompile(`^heartbeat-interval$`), "set etcd.heartbeat instead"},
	{regexp.MustCompile(`^election-timeout$`), "set etcd.election instead"},
}

// extraFlags returns the user's flags as arguments, sorted by name.
func extraFlags(setup driver.Setup) (args []string) {
	flags := setup.Family(optionFlags)
	for _, flag := range slices.Sorted(maps.Keys(flags)) {
		args = append(args, "--"+flag+"="+flags[flag])
	}
	return args
}

// checkFlags rejects flags that are reserved for benchctl, and flags that the server
// cannot parse.
func checkFlags(ctx context.Context, setup driver.Setup) error {
	flags := slices.Sorted(maps.Keys(setup.Family(optionFlags)))
	if len(flags) == 0 {
		return nil
	}
	if setup.External {
		return fmt.Errorf("etcd.flag.%s applies only to clusters that benchctl deploys: omit it", flags[0])
	}
	for _, flag := range flags {
		for _, owned := range ownedFlags {
			if owned.names.MatchString(flag) {
				return fmt.Errorf("etcd.flag.%s cannot be set: %s", flag, owned.reason)
			}
		}
	}
	if !serverbinary.NeededHere(setup) {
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

// synced reports whether deployed servers fsync their logs. The user's flags come last on
// the command line, so they override the option `sync`.
func synced(setup driver.Setup) bool {
	const flag = "unsafe-no-fsync"
	unsafe, _ := strconv.ParseBool(setting(setup, flag))
	_, overrides := setup.Family(optionFlags)[flag]
	return !unsafe && (overrides || setup.Bool("sync"))
}
