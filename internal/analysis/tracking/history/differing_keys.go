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
	keys := slices.Sorted(maps.Keys(all))
	return moreslices.Filter(keys, func(key string) bool { return differs(key, valuesOf(key)...) && !isImplied(key, valuesOf) })
}

// differs reports whether some sides differ in a key, given the value of each side.
func differs(key string, values ...string) bool {
	// For these keys, an empty value is no difference. A store that writes nothing to disk has no filesystem on any
	// machine, and a run has no value for a method of measuring (see methods.go) that does not affect it.
	if key == "filesystem" || key == hardware.MountKey || IsMethod(key) {
		return varies(slices.DeleteFunc(values, func(value string) bool { return value == "" }))
	}
	return varies(values)
}

func varies(values []string) bool {
	return slices.ContainsFunc(values, func(value string) bool { return value != values[0] })
}

// isImplied reports whether the difference in a key only follows from the difference in another key.
func isImplied(key string, valuesOf func(key string) []string) bool {
	switch key {
	case selection.OptionPrefix + "binary": // another version needs another binary
		return varies(valuesOf("store-version"))
	case KernelKey: // another machine has its own kernel
		return varies(valuesOf(MachineKey))
	}
	return false
}

// IsGuarantee reports whether a key is one of the guarantees that a driver declares.
func IsGuarantee(key string) bool {
	return key == "durability" || key == "held-by" || key == "promised"
}
