package runcmd

import (
	"os"
	"strings"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// registerEnv adds --env. Plugins and servers inherit only a few of the caller's
// environment variables.
func registerEnv(flags *pflag.FlagSet, into *[]string) {
	flags.StringArrayVar(into, "env", nil,
		"set an environment variable for plugins and servers, as `NAME=VALUE`, or as NAME to pass on its current value; "+
			"a value that is passed on is archived only as a fingerprint, and a secret such as PGPASSWORD not at all (repeatable)")
}

// parseEnv parses the --env values. A bare name takes its value from benchctl's
// environment.
func parseEnv(given []string) (map[string]string, error) {
	env := map[string]string{}
	for _, g := range given {
		name, value, ok := strings.Cut(g, "=")
		if !ok {
			value, ok = os.LookupEnv(name)
			if !ok {
				return nil, cmdenv.Usagef("--env %s: the variable is not set: write --env NAME=VALUE", escape.Shell(g))
			}
			secret.Input.PassOn(name)
		}
		secret.Input.Value(name, value)
		if err := process.CheckEnv(name, value); err != nil {
			return nil, cmdenv.Usagef("--env %s: %v", escape.Shell(g), err)
		}
		if _, twice := env[name]; twice {
			return nil, cmdenv.Usagef("--env %s is given twice: a variable can have only one value", name)
		}
		env[name] = value
	}
	return env, nil
}
