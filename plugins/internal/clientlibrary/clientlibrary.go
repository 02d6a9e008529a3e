// Package clientlibrary helps the drivers that implement driver.LibraryOpener.
package clientlibrary

import (
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// Name returns the name of a library, followed by the version of its module if the binary records it.
func Name(name, module string) string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return name
	}
	for _, dependency := range info.Deps {
		if dependency.Path == module {
			return name + " " + strings.TrimPrefix(dependency.Version, "v")
		}
	}
	return name
}

// CheckSetting validates an option that is a duration, or empty for the library's default.
func CheckSetting(setup driver.Setup, store, option string, minDuration time.Duration) error {
	if setup.Option(option) != "" && setup.Duration(option) < minDuration {
		return fmt.Errorf("invalid %s.%s %q: want a duration of at least %v", store, option, setup.Option(option), minDuration)
	}
	return nil
}
