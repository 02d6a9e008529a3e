package condition

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/sizing"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/values/target"
)

// OfReview returns the conditions of some rows of a review. `l` has the runs behind them, after [Read], and
// the series whose measured time is stated. `others` has the runs behind the other rows.
// The definition is nil if it cannot be parsed.
func OfReview(l *comparison.Workload, definition *workload.Definition, others []*comparison.Run) (all []comparison.ReviewCondition) {
	add := func(kind, store, text string) {
		if text != "" {
			all = append(all, comparison.ReviewCondition{Kind: kind, Store: store, Text: text})
		}
	}
	add("load", "", describeLoad(l, definition))
	add("values", "", describeValues(l, definition))
	add("time", "", phrase.If(len(l.Series) > 0, MeasuredTime(l)))
	add("machine", "", cmp.Or(describeMachine(l), "an unknown machine"))
	add("disk", "", phrase.JoinNames(append(MemoryData(l), describeDisk(l))...))
	add("emulation", "", strings.TrimPrefix(Emulation(l), ", "))
	promises := Distinct(l.Runs, describeGuarantees)
	if len(promises) == 1 {
		add("guarantees", "", promises[0])
	}
	for _, g := range selection.GroupBy(l.Runs, "store") {
		store := g.Values[0]
		if len(promises) > 1 {
			add("guarantees", store, storename.Label(store)+": "+strings.Join(Distinct(g.Rows, describeGuarantees), " or "))
		}
		names := slices.Concat(givenOptions(g.Rows, l.Details.GivenOptions), optionsThatDiffer(g.Rows[0], others))
		omitted := []string{"reads"} // the guarantees state the read mode
		if l.AboutSizing() {
			names = append(names, sessionTimeout)
		} else { // no session expires while speeds are measured
			omitted = append(omitted, selection.OptionPrefix+sessionTimeout)
		}
		settings := settingsOf(g.Rows, names, omitted...)
		add("options", store, phrase.If(len(settings) > 0, storename.Label(store)+" with "+strings.Join(settings, ", ")))
	}
	return all
}

func describeGuarantees(r *comparison.Run) string {
	return phrase.JoinNames(cmp.Or(r.Value("promise"), "unknown guarantees"), phrase.If(r.Guarantees.TLS, "over TLS"))
}

// optionsThatDiffer names the options for which another run of the same store had another value. Its plan does not
// reveal these if a driver's default has changed.
func optionsThatDiffer(r *comparison.Run, others []*comparison.Run) (names []string) {
	for name, value := range r.Setup.Options {
		differs := func(other *comparison.Run) bool {
			otherValue, known := other.Setup.Options[name]
			return other.Store == r.Store && known && otherValue != value
		}
		if slices.ContainsFunc(others, differs) {
			names = append(names, name)
		}
	}
	return names
}

const (
	sizeParam      = "size"
	sessionTimeout = "session-timeout"
)

// statedElsewhere lists the parameters that have their own condition, or do not shape the load.
var statedElsewhere = []string{sizeParam, "duration", "warmup", "max-threads", target.LimitParam, target.NoOutageParam}

// describeLoad names the workload and the parameters that were changed.
func describeLoad(l *comparison.Workload, definition *workload.Definition) string {
	defaults := map[string]string{}
	if definition != nil {
		_, bound, err := definition.Bind(nil)
		if err == nil { // otherwise every parameter is stated
			defaults = bound
		}
	}
	var changed []string
	for _, name := range slices.Sorted(maps.Keys(l.Runs[0].Params)) {
		values := Distinct(l.Runs, func(r *comparison.Run) string { return r.Params[name] })
		if !sizing.IsParam(name) && !slices.Contains(statedElsewhere, name) && !slices.Equal(values, []string{defaults[name]}) {
			changed = append(changed, name+"="+alternatives(values, "values"))
		}
	}
	text := l.Name + phrase.If(len(changed) > 0, " with "+strings.Join(changed, ", "))
	if origin := l.Runs[0].Origin; origin != nil {
		text += ", imported from " + origin.Source
	}
	return text
}

// describeValues states the size of the values, or returns "" if it is unknown.
func describeValues(l *comparison.Workload, definition *workload.Definition) string {
	sizes := Distinct(l.Runs, func(r *comparison.Run) string {
		if r.Params[sizeParam] != "" {
			return WithUnit(r.Params[sizeParam], workload.UnitBytes)
		}
		if definition == nil || r.Origin != nil {
			return ""
		}
		bound, _, err := definition.Bind(r.Params)
		if err != nil || bound.Values.Largest() == 0 || len(bound.Groups) > 0 { // each group has its own values
			return ""
		}
		return phrase.If(bound.Values.Size != bound.Values.Largest(), "up to ") + format.ExactSize(float64(bound.Values.Largest()))
	})
	return phrase.If(len(sizes) > 0, "values of "+alternatives(sizes, "sizes"))
}
