package runchoice

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/internal/workload/target"
)

const (
	storeKey = "store"
	setupKey = selection.LabelPrefix + selection.SetupLabel
)

// Setups holds the combinations of settings that were measured.
type Setups struct {
	Keys   []string   // the settings that vary
	Values [][]string // for each setup and key
}

// IsSetting reports whether runs that differ in a key have different designs. A rebuilt plugin only ends a pool.
func IsSetting(name string) bool {
	key, known := selection.Lookup(name)
	return known && key.Role != selection.Single && name != "plugin"
}

// AreSettings reports whether each key [IsSetting].
func AreSettings(keys []string) bool {
	return !slices.ContainsFunc(keys, func(key string) bool { return !IsSetting(key) })
}

// IsAxis reports whether a key is an amount of load or hardware. Its values are never ranked.
func IsAxis(key string) bool {
	amounts := append(dimension.AxisKeys(), "nodes", "threads", "node-cores")
	return strings.HasPrefix(key, selection.ParamPrefix) || slices.Contains(amounts, key)
}

// IsCondition reports whether a key describes how or where runs were measured, and not their subject.
func IsCondition(key string) bool {
	switch key {
	case selection.ParamPrefix + "duration", selection.ParamPrefix + "warmup", selection.Paired, selection.Profile:
		return true
	case "machine", "generators", "hosts", selection.Origin, selection.Without:
		return true
	}
	d := dimension.Find(key)
	return d != nil && d.Location
}

// IsMethod reports whether a key says how a load is measured, rather than what it is. Experiments that differ only in
// such keys ask the same question.
func IsMethod(key string) bool {
	param, isParam := strings.CutPrefix(key, selection.ParamPrefix)
	if !isParam {
		return key == selection.Paired || key == "generators"
	}
	return ramp.IsParam(param) || slices.Contains([]string{"warmup", "duration", "max-threads", target.LimitParam, target.NoOutageParam}, param)
}

// NamesBuild reports whether a key can differ merely because a store was built or installed again.
func NamesBuild(key string) bool {
	switch key {
	case "store-version", "plugin-version", selection.OptionPrefix + "binary":
		return true
	}
	return strings.HasPrefix(key, selection.LabelPrefix)
}

// changesOverTime reports whether a key describes a version, an option, a label or a machine.
func changesOverTime(key string) bool { return key != setupKey && history.KindOf(key) != "" }

// conditions returns the keys in which the pools of a comparison must agree.
func (s Setups) conditions() (keys []int) {
	for key, name := range s.Keys {
		remote := func(values []string) bool { return values[key] != "" && values[key] != selection.OnNetwork }
		if name == selection.NodeHosts && !slices.ContainsFunc(s.Values, remote) {
			continue // an emulated network only follows from the distance
		}
		if IsCondition(name) || s.numbersBuilds(key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// numbersBuilds reports whether a label or version has so many values for one store that it
// identifies a job, as a commit does. With few values it describes the setup, as in disk=ssd.
func (s Setups) numbersBuilds(key int) bool {
	const maxValues = 4
	if name := s.Keys[key]; name == setupKey || !strings.HasPrefix(name, selection.LabelPrefix) && !strings.HasSuffix(name, "-version") {
		return false
	}
	seen := map[string][]string{}
	for setup, values := range s.Values {
		store := s.project(setup, s.indexes(storeKey))
		if !slices.Contains(seen[store], values[key]) {
			seen[store] = append(seen[store], values[key])
		}
		if len(seen[store]) > maxValues {
			return true
		}
	}
	return false
}

// belongsToStore reports whether different stores, or builds of one, can be expected to differ in a key.
func belongsToStore(name string) bool {
	key, _ := selection.Lookup(name)
	onDisk := name == "filesystem" || name == hardware.MountKey
	return key.Role == selection.Property || name == "endpoints" || onDisk || strings.HasPrefix(name, selection.EnvPrefix)
}

// configuration returns the keys of a store with its version and options.
func (s Setups) configuration() (keys []int) {
	for key, name := range s.Keys {
		if name == storeKey || belongsToStore(name) {
			keys = append(keys, key)
		}
	}
	return keys
}

// Follows reports whether a key can change merely because another key does.
func Follows(key, other string) bool {
	switch key {
	case other, "durability", "held-by", "promised", setupKey:
		return true
	case selection.NodeHosts:
		return other == "nodes" || other == selection.Distance
	}
	if key == "endpoints" && other == "nodes" || key == hardware.MountKey && other == dimension.LogDir.Key {
		return true
	}
	if !belongsToStore(key) {
		return false
	}
	return other == storeKey || belongsToStore(other) || strings.HasPrefix(other, selection.LabelPrefix)
}

// tunesServer reports whether a key is an option or a variable that does not choose the server.
func tunesServer(key string) bool {
	return strings.HasPrefix(key, selection.EnvPrefix) || strings.HasPrefix(key, selection.OptionPrefix) && !NamesBuild(key)
}

// SplitsSweep reports whether runs that differ in a key belong to different sweeps along an axis. Labels often only name the change.
func SplitsSweep(key, axis string) bool {
	otherServer := tunesServer(axis) && (key == versionKey || key == "endpoints")
	independent := IsSetting(key) && !Follows(key, axis) && !isLabel(key) && key != selection.Paired
	return otherServer || independent
}

// independentOf returns the keys that follow none of the given keys.
func (s Setups) independentOf(keys []int) (others []int) {
	for i, name := range s.Keys {
		if !slices.ContainsFunc(keys, func(key int) bool { return Follows(name, s.Keys[key]) }) {
			others = append(others, i)
		}
	}
	return others
}

// indexes returns the positions of those names that are among the keys.
func (s Setups) indexes(names ...string) (found []int) {
	for _, name := range names {
		if i := slices.Index(s.Keys, name); i >= 0 {
			found = append(found, i)
		}
	}
	return found
}

// distinct returns the combinations of values that a choice has for some keys.
func (s Setups) distinct(choice Choice, keys []int) map[string]bool {
	found := map[string]bool{}
	for _, m := range choice {
		found[s.project(m.setup(), keys)] = true
	}
	return found
}

// project encodes a setup's values of some keys.
func (s Setups) project(setup int, keys []int) string {
	values := make([]string, len(keys))
	for i, key := range keys {
		values[i] = s.Values[setup][key]
	}
	return encode(values)
}

func encode(values []string) string { return strings.Join(values, "\x00") }

func overlap(a, b map[string]bool) bool {
	for value := range a {
		if b[value] {
			return true
		}
	}
	return false
}

func includes(all, some map[string]bool) bool {
	for value := range some {
		if !all[value] {
			return false
		}
	}
	return true
}
