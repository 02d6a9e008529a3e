package condition

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/internal/workload/target"
)

const sizeParam = "size"

// methodParams say how a load is measured. A suite adapts them to each run, so only a common value is the user's.
var methodParams = []string{"warmup", "max-threads"}

// describeWorkloads names each version of a workload, because a history has the runs of several.
func describeWorkloads(runs []*comparison.ComparedRun) string {
	var refs []string
	for _, g := range selection.GroupBy(runs, "workload", "workload-version") {
		ref := strings.Join(g.Values, "@")
		if g.Rows[0].WorkloadVersion == 0 { // an import without a version
			ref = g.Values[0]
		}
		refs = append(refs, ref)
	}
	return finding.List(refs)
}

// describeParams returns a clause on the changed parameters that have no fact of their own, or "".
func describeParams(w *concluded.Workload) string {
	defaults := sizing.DefaultParams(w.Details.Definition) // if they are unknown, every parameter is stated
	var changed []string
	for _, name := range slices.Sorted(maps.Keys(w.Runs[0].Params)) {
		key := selection.ParamPrefix + name
		varies := selection.Varies(w.Runs, key)
		switch {
		case ramp.IsParam(name), name == target.LimitParam, name == target.NoOutageParam:
		case name == "warmup" && strings.HasPrefix(w.Runs[0].Params[name], "auto"): // it lasts until the load is steady
		case name == sizeParam, name == "duration", describeShare(w, name) != "":
		case slices.Contains(methodParams, name) && (varies || defaults == nil):
		case varies || w.Runs[0].Params[name] != defaults[name]:
			changed = append(changed, describeSetting(w.Runs, key))
		}
	}
	if len(changed) > 0 {
		return " with " + format.JoinNames(changed...)
	}
	return ""
}

// describeMix states the parameters that set the mix or the rate. If the client groups are described, their rates are
// not repeated. For the parameter `writes` it gives the total share of writes, because the value may apply to each of several operations.
func describeMix(w *concluded.Workload, bound loads) []string {
	groups := format.If(!w.AboutSizing(), bound.common(describeGroups))
	texts := []string{groups}
	for _, name := range slices.Sorted(maps.Keys(w.Runs[0].Params)) {
		text := describeShare(w, name)
		switch unit := w.Params[name].Unit; {
		case unit == workload.UnitRate && groups != "":
			continue
		case unit == workload.UnitPercent && name == finding.Writes && text != "" && bound.common(describeWrites) != "":
			text = bound.common(describeWrites) + " " + name
		}
		texts = append(texts, text)
	}
	return texts
}

// describeShare states a parameter that sets the mix or the rate of all runs, even if it has its default. It
// returns "" for any other. A sizing states its rates with its target.
func describeShare(w *concluded.Workload, name string) string {
	unit := w.Params[name].Unit
	value := WithUnit(w.Runs[0].Params[name], unit)
	switch {
	case w.AboutSizing() || selection.Varies(w.Runs, selection.ParamPrefix+name):
		return ""
	case unit == workload.UnitRate && w.Runs[0].Params[name] == "0" && !w.Grouped(): // a closed loop
		return ""
	case unit == workload.UnitPercent:
		return value + " " + name
	}
	if unit != workload.UnitWeight && unit != workload.UnitRate {
		return ""
	}
	return name + "=" + value
}

// offersInTotal reports whether a rate is that of all threads together, and not of each thread or of a client group.
func offersInTotal(w *concluded.Workload, rate string) bool {
	differs := func(s *comparison.Series) bool {
		return len(s.Phases) != 1 || strconv.FormatFloat(s.Phases[0].Offered.Value, 'f', -1, 64) != rate
	}
	return len(w.Series) > 0 && !w.Grouped() && !slices.ContainsFunc(w.Series, differs)
}

// describeValues states the size of the values, or returns "" if it is unknown.
func describeValues(w *concluded.Workload) string {
	var sizes []string
	for _, g := range selection.GroupBy(w.Runs, selection.ParamPrefix+sizeParam) {
		size := definedSize(w.Details.Definition, g.Rows) // the parameter may be the size of something else
		if size == "" {
			size = WithUnit(g.Values[0], workload.UnitBytes)
		}
		if size == "" {
			return ""
		}
		sizes = append(sizes, size)
	}
	return "values of " + separately(sizes)
}

// definedSize returns the size that a workload's definition gives to the values of all runs, or "".
func definedSize(definition *workload.Definition, runs []*comparison.ComparedRun) string {
	imported := func(r *comparison.ComparedRun) bool { return r.Origin != nil }
	if definition == nil || slices.ContainsFunc(runs, imported) {
		return ""
	}
	sizes := map[string]string{} // by parameters, because binding them is slow
	return separately(distinct(runs, func(r *comparison.ComparedRun) string {
		id := format.Pairs(r.Params)
		size, known := sizes[id]
		if known {
			return size
		}
		bound, _, err := definition.Bind(r.Params)
		if err == nil && bound.Values.Largest() > 0 && len(bound.Groups) == 0 { // each group has its own values
			size = format.If(bound.Values.Size != bound.Values.Largest(), "up to ") + format.ExactSize(float64(bound.Values.Largest()))
		}
		sizes[id] = size
		return size
	}))
}

// countOf formats the values of the key "nodes" or "threads" with a noun, such as "3 nodes" or "1 to 5 voters". It returns
// "" if no run has a value, as with some imported results.
func countOf(runs []*comparison.ComparedRun, key, noun string) string {
	values := slices.DeleteFunc(selection.ValuesOf(runs, key), func(v string) bool { return v == "" })
	switch n := len(values); {
	case n == 0:
		return ""
	case n == 1:
		count, _ := strconv.Atoi(values[0]) // these keys have whole numbers
		return format.Count(count, noun)
	case n > 2:
		return values[0] + " to " + values[n-1] + " " + noun + "s"
	}
	return strings.Join(values, " or ") + " " + noun + "s"
}

// WithUnit adds the unit to a parameter's value, if that is a bare number.
func WithUnit(value string, unit workload.Unit) string {
	number, err := strconv.ParseFloat(value, 64)
	switch {
	case err != nil:
		return value
	case unit == workload.UnitBytes:
		return format.ExactSize(number)
	case unit == workload.UnitPercent:
		return value + " %"
	case unit == workload.UnitRate:
		return value + "/s"
	}
	return value
}
