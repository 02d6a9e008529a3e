package history

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Settings holds the values of one side of a comparison, or of one point in time, by selection key.
type Settings = map[string]string

// DifferingKeys returns the sorted keys in which some sides differ. It omits a difference that only follows from another.
func DifferingKeys(sides ...Settings) []string {
	all := Settings{}
	for _, side := range sides {
		maps.Copy(all, side)
	}
	valuesOf := func(key string) (values []string) {
		for _, side := range sides {
			values = append(values, side[key])
		}
		return values
	}
	return moreslices.Filter(slices.Sorted(maps.Keys(all)), func(key string) bool { return differs(key, valuesOf(key)...) && !isImplied(key, valuesOf) })
}

// differs reports whether the values of a key are a difference between their sides.
func differs(key string, values ...string) bool {
	// A store that writes nothing to disk has no filesystem, on any machine, and a method need not affect a run.
	if key == "filesystem" || key == hardware.MountKey || IsMethod(key) {
		return varies(slices.DeleteFunc(values, func(value string) bool { return value == "" }))
	}
	return varies(values)
}

func varies(values []string) bool {
	return slices.ContainsFunc(values, func(value string) bool { return value != values[0] })
}

// isImplied reports whether a key that varies says nothing beyond the other keys.
func isImplied(key string, valuesOf func(key string) []string) bool {
	switch key {
	case selection.OptionPrefix + "binary": // that is how the version was chosen
		return varies(valuesOf("store-version"))
	case KernelKey:
		return varies(valuesOf(MachineKey))
	}
	return false
}

// IsGuarantee reports whether a key is one of the guarantees that a driver declares.
func IsGuarantee(key string) bool {
	return key == "durability" || key == "held-by" || key == "promised"
}
