package experiment

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/adapter"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// This file reads the option that names further client libraries for a failover. benchctl handles
// the option itself, so that it never becomes a part of a store's setup.

// LibraryOption is the option's name.
const LibraryOption = adapter.Option

// LibraryOptionOf reports whether a driver has an option of the same name, which it then keeps.
func LibraryOptionOf(plugin protocol.Description) bool {
	return slices.ContainsFunc(plugin.Options, func(o driver.Option) bool { return o.Name == LibraryOption })
}

// OptionsWithLibraries returns the options that a user can give to a plugin.
func OptionsWithLibraries(plugin protocol.Description) []driver.Option {
	if !plugin.Has(driver.CapabilityLibraryClients) || LibraryOptionOf(plugin) {
		return plugin.Options
	}
	help := "further client libraries for a sizing's failovers, as a list of " + describeChoices(plugin.Name)
	return append(slices.Clip(plugin.Options), driver.Option{Name: LibraryOption, Type: driver.String, Help: help})
}

func describeChoices(driverName string) string {
	shipped := adapter.ShippedNames(driverName)
	if len(shipped) == 0 {
		return "adapter programs"
	}
	return strings.Join(shipped, ", ") + " or adapter programs"
}

// ParseLibraries returns the adapters that the option's values list. A program becomes an absolute path, so that the
// plan can be resumed from any directory. Parse starts nothing.
func ParseLibraries(driverName string, values []string) ([]string, error) {
	list := strings.Join(values, ",")
	if strings.TrimSpace(list) == "" {
		return nil, nil
	}
	var adapters []string
	for name := range strings.SplitSeq(list, ",") {
		name = strings.TrimSpace(name)
		found, err := find(driverName, name)
		if err != nil {
			return nil, err
		}
		if slices.Contains(adapters, found) {
			return nil, fmt.Errorf("the adapter %s is listed twice: name it once", name)
		}
		adapters = append(adapters, found)
	}
	return adapters, nil
}

func find(driverName, name string) (string, error) {
	owner := adapter.DriverOf(name)
	switch {
	case name == "":
		return "", errors.New("the list has an empty item: remove the extra comma")
	case owner == driverName:
		return name, nil
	case owner != "":
		return "", fmt.Errorf("%s is a library of %s: list %s", name, owner, describeChoices(driverName))
	}
	path, err := exec.LookPath(name)
	switch {
	case err == nil:
		return filepath.Abs(path)
	case filepath.Base(name) == name:
		return "", fmt.Errorf("program %s not found on PATH: list %s, such as ./%[1]s", name, describeChoices(driverName))
	case errors.Is(err, os.ErrPermission):
		return "", fmt.Errorf("program %s is not executable: run `chmod +x %[1]s`", name)
	case errors.Is(err, os.ErrNotExist):
		return "", fmt.Errorf("program %s does not exist", name)
	}
	return "", fmt.Errorf("program %s: %w", name, errors.Unwrap(err))
}
