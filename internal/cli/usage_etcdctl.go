package cli

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/text/escape"
)

// flagError turns an error of the flag parser into a usage error.
func flagError(cmd *cobra.Command, err error) error {
	if invalid, ok := errors.AsType[*pflag.InvalidValueError](err); ok && invalid.GetValue() == "" {
		return emptyFlagError(invalid.GetFlag().Name)
	}
	return cmdenv.Usagef("%v%s: see `%s --help`", err, flagMeant(cmd, err), cmd.CommandPath())
}

// etcdctlFlags maps the connection flags of etcdctl to driver options.
var etcdctlFlags = map[string]string{
	"cacert": "tls-ca", "cert": "tls-cert", "key": "tls-key", "insecure-skip-tls-verify": "tls-skip-verify", "user": "credentials", "password": "credentials",
}

// explainFlagError is like flagError, but translates etcdctl's connection flags and the flags of etcd's
// benchmark tool.
func explainFlagError(a *cmdenv.App, cmd *cobra.Command, err error) error {
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if words := cmd.Flags().Args(); ok && cmd.Name() == "archive" && len(words) > 0 {
		return cmd.RunE(cmd, words) // reports the unknown subcommand, to which the flag may belong
	}
	isBenchmarkFlag := ok && slices.ContainsFunc(BenchmarkFlags, func(f benchmarkFlag) bool { return f.Name == unknown.GetSpecifiedName() })
	if isBenchmarkFlag {
		if advice := translateBenchmarkFlags(a, cmd); advice != "" {
			return cmdenv.Usagef("%v: %s", err, advice)
		}
	}
	if ok {
		if flags := paramsAsFlags(a, cmd); strings.Contains(flags, unknown.GetSpecifiedName()+"=") {
			return cmdenv.Usagef("%v: it is a parameter of the workload, so use `%s`", err, flags)
		}
		if instead := flagInstead(a, cmd, unknown.GetSpecifiedName()); instead != "" {
			return cmdenv.Usagef("%v: use %s", err, instead)
		}
	}
	if !ok || etcdctlFlags[unknown.GetSpecifiedName()] == "" || cmd.Flags().Lookup("endpoints") == nil {
		return flagError(cmd, err)
	}
	// Translate all of etcdctl's flags on the command line, and not only the first unknown one.
	given := []string{}
	options := []string{}
	note := ""
	store := "etcd"
	for i, arg := range a.Args {
		name, value, joined := strings.Cut(arg, "=")
		if !joined && i+1 < len(a.Args) {
			value = a.Args[i+1]
		}
		if name == "--store" && !strings.Contains(value, ",") {
			store = value
		}
		option := etcdctlFlags[strings.TrimPrefix(name, "--")]
		switch {
		case option == "" || !strings.HasPrefix(name, "--"):
			continue
		case option == "credentials" && note != "":
			given = append(given, name)
			continue
		case option == "credentials": // the value may be a password
			value, note = "FILE", ", where FILE holds user:password"
		case option == "tls-skip-verify" && !joined:
			value = "true"
		}
		given, options = append(given, name), append(options, option+"="+strings.ReplaceAll(value, ",", `\,`))
	}
	described := runcmd.DescribePlugins(cmd.Context(), a, []string{store})
	for i, option := range options {
		if len(described) == 1 && !slices.ContainsFunc(described[0].Options, func(o driver.Option) bool { return strings.HasPrefix(option, o.Name+"=") }) {
			return flagError(cmd, err)
		}
		options[i] = "--option " + escape.Shell(store+"."+option)
	}
	return cmdenv.Usagef("%v: instead of etcdctl's %s, pass %s%s", err, strings.Join(given, ", "), strings.Join(options, " "), note)
}
