package process

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// This file builds the environment of plugins and servers. The environment has
// only a few inherited variables and any explicitly added ones, because other variables in
// benchctl's environment could silently change the results.

// inheritedEnv lists the variables that plugins and servers inherit from benchctl.
var inheritedEnv = []string{"HOME", "JAVA_HOME", "PATH", "TMPDIR", "TZ"}

// locale is always set, so that file names and text are UTF-8 regardless of the user's
// locale.
const locale = "LC_ALL=C.UTF-8"

// paths lists the variables whose relative paths are resolved against benchctl's working
// directory. Variables that end in _HOME are treated the same way.
var paths = []string{"HOME", "PATH", "TMPDIR"}

// MakeEnv returns an environment with the variables in [inheritedEnv] and those named in `more`,
// followed by the variables in `added`. Inherited paths are made absolute.
func MakeEnv(added map[string]string, more ...string) []string {
	made := []string{locale}
	for _, name := range slices.Concat(inheritedEnv, more) {
		if value, set := os.LookupEnv(name); set && value != "" {
			made = append(made, name+"="+absolute(name, value))
		}
	}
	return append(made, ListEnv(added)...)
}

// ListEnv returns variables as NAME=VALUE, sorted by name.
func ListEnv(added map[string]string) []string {
	var list []string
	for _, name := range slices.Sorted(maps.Keys(added)) {
		list = append(list, name+"="+added[name])
	}
	return list
}

func absolute(name, value string) string {
	if !slices.Contains(paths, name) && !strings.HasSuffix(name, "_HOME") {
		return value
	}
	var dirs []string
	for _, dir := range filepath.SplitList(value) {
		if dir == "" {
			continue // an empty entry would mean the child's working directory
		}
		if abs, err := filepath.Abs(dir); err == nil {
			dir = abs
		}
		dirs = append(dirs, dir)
	}
	return strings.Join(dirs, string(os.PathListSeparator))
}

var name = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// CheckEnv returns an error if a variable is invalid or reserved.
func CheckEnv(variable, value string) error {
	switch {
	case !name.MatchString(variable):
		return fmt.Errorf("%q is not a valid environment variable name: use letters, digits and _, and do not start with a digit", variable)
	case strings.HasPrefix(variable, "PLUGIN_"), strings.HasPrefix(variable, "BENCHCTL_"):
		return fmt.Errorf("the environment variable %s is reserved for communication between benchctl and its plugins", variable)
	case strings.ContainsRune(value, 0):
		return fmt.Errorf("the value of the environment variable %s contains a NUL byte, which cannot be passed to a program", variable)
	}
	return nil
}
