// Package workloaddiff lists the fields in which two workloads differ. It compares their canonical forms, so
// that notation does not count, and a field that is added to the file format is compared too.
package workloaddiff

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
)

// Change is a field with two values. A value is empty if the workload does not set the field.
type Change struct {
	Field string `json:"field"` // the path in a file, with the names of phases and groups, such as phases.busy.mix
	Old   string `json:"old"`
	New   string `json:"new"`
}

// Between returns the changes of the load. The name, the version and the descriptions do not count.
func Between(before, after *workload.Definition) []Change {
	a, b := flatten(before), flatten(after)
	changes := []Change{}
	listed := map[string]bool{}
	for _, path := range slices.Concat(b.paths, a.paths) {
		if a.values[path] != b.values[path] && !listed[path] {
			changes = append(changes, Change{path, a.values[path], b.values[path]})
		}
		listed[path] = true
	}
	slices.SortStableFunc(changes, func(x, y Change) int { return rank(x.Field) - rank(y.Field) })
	return changes
}

// rank gives the usual order of a file's sections. Other top-level fields come first.
func rank(path string) int {
	section, _, _ := strings.Cut(path, ".")
	return slices.Index([]string{"params", "keys", "values", "groups", "phases", "require"}, section)
}

// object is a JSON object of the canonical form.
type object map[string]json.RawMessage

// fields holds the values of a workload by their paths.
type fields struct {
	paths  []string
	values map[string]string
}

func flatten(d *workload.Definition) *fields {
	f := &fields{values: map[string]string{}}
	top := decode[object](d.Canonical())
	delete(top, "name")
	delete(top, "version")
	f.addObject("", top)
	return f
}

// decode returns the zero value if the JSON has another type.
func decode[T any](raw []byte) T {
	var value, zero T
	if json.Unmarshal(raw, &value) != nil {
		return zero
	}
	return value
}

func (f *fields) set(path, value string) {
	if value != "" {
		f.paths = append(f.paths, path)
		f.values[path] = value
	}
}

func (f *fields) addObject(prefix string, o object) {
	for _, key := range slices.Sorted(maps.Keys(o)) {
		raw := o[key]
		path := prefix + nameInFile(key)
		switch key {
		case "params":
			for _, param := range decode[[]object](raw) {
				f.addParam(path+"."+decode[string](param["name"]), param)
			}
		case "phases", "groups":
			f.addNamed(path, decode[[]object](raw))
		case "mix":
			f.set(path, describeWeights(decode[[]object](raw), "op"))
		case "sizes":
			f.set(path, describeWeights(decode[[]object](raw), "size"))
		case "faults":
			for i, fault := range decode[[]object](raw) {
				f.set(path+"."+strconv.Itoa(i+1), describeObject(fault))
			}
		case "require":
			for i, target := range decode[[]string](raw) {
				f.set(path+"."+strconv.Itoa(i+1), target)
			}
		default:
			f.set(path, describeScalar(key, raw))
		}
	}
}

// addNamed adds the items of a list under their names. The names are a value too, because their order matters.
func (f *fields) addNamed(path string, items []object) {
	var names []string
	for _, item := range items {
		names = append(names, decode[string](item["name"]))
		delete(item, "name")
	}
	f.set(path, strings.Join(names, ", "))
	for i, item := range items {
		f.addObject(path+"."+names[i]+".", item)
	}
}

// addParam gives a parameter its default as its value, in a notation that tells its type.
func (f *fields) addParam(path string, param object) {
	value := decode[string](param["default"])
	if decode[workload.ParamType](param["type"]) == workload.ParamFloat && !strings.ContainsAny(value, ".e") {
		value += ".0"
	}
	f.set(path, cmp.Or(value, `""`))
	presets := decode[map[string]map[string]string](param["presets"])
	for _, name := range slices.Sorted(maps.Keys(presets)) {
		for _, setting := range slices.Sorted(maps.Keys(presets[name])) {
			f.set(path+".presets."+name+"."+setting, cmp.Or(presets[name][setting], `""`))
		}
	}
	f.set(path+".scale", describeObject(decode[object](param["scale"])))
}

// nameInFile returns a file's name for a member of the canonical form, which has no mappings `keys` and `values`.
func nameInFile(key string) string {
	name := strings.ReplaceAll(key, "_", "-")
	switch name {
	case "space", "choose", "count", "skew", "hot-keys", "hot-ops", "depth", "fan-out", "length", "total-size":
		return "keys." + name
	case "size", "size-to", "sizes", "compressible":
		return "values." + name
	case "keys-of":
		return "keys"
	case "timeout-ns":
		return "timeout"
	}
	return name
}

// describeScalar returns an exact value with its unit, or "" if the field is not set.
func describeScalar(key string, raw json.RawMessage) string {
	text := string(raw)
	if strings.HasPrefix(text, `"`) {
		text = decode[string](raw)
	} else if text == "false" {
		return ""
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return text
	}
	switch key {
	case "size", "size_to", "length", "total_size":
		return format.Integer(n) + " B"
	case "timeout_ns":
		return time.Duration(n).String()
	}
	return text
}

func describeWeights(shares []object, key string) string {
	var parts []string
	for _, share := range shares {
		parts = append(parts, describeScalar(key, share[key])+": "+decode[string](share["weight"]))
	}
	return strings.Join(parts, ", ")
}

// describeObject writes a flat object on one line. The action of a fault comes first.
func describeObject(o object) string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(o)) {
		at := len(parts)
		if key == "do" {
			at = 0
		}
		parts = slices.Insert(parts, at, key+": "+describeScalar("", o[key]))
	}
	return strings.Join(parts, ", ")
}
