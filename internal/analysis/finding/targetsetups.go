package finding

import (
	"fmt"
	"slices"
	"strings"
)

// targetSetup holds the node count, the thread count and the other settings of a [Candidate].
type targetSetup [3]string

const (
	setupNodes = iota
	setupThreads
	setupSettings
)

func (c Candidate) setup() targetSetup {
	return targetSetup{c.Size[Nodes], c.Size[Threads], c.Settings}
}

// setupValues holds some values of each part of a setup, and stands for all their combinations. A part
// without values matches any.
type setupValues [len(targetSetup{})][]string

func valuesIn(setups []targetSetup) (values setupValues) {
	for _, s := range setups {
		for part, value := range s {
			if !slices.Contains(values[part], value) {
				values[part] = append(values[part], value)
			}
		}
	}
	return values
}

func (v setupValues) combinations() int {
	return len(v[setupNodes]) * len(v[setupThreads]) * len(v[setupSettings])
}

// String returns a phrase such as "on 3 and 5 nodes with 16 threads".
func (v setupValues) String() string {
	counts := func(dim Dimension, values []string) string {
		if len(values) == 0 || slices.Equal(values, []string{""}) {
			return ""
		}
		if len(values) == 1 {
			return dim.Name(values[0])
		}
		known := slices.Clone(values)
		if i := slices.Index(known, ""); i >= 0 {
			known = append(slices.Delete(known, i, i+1), "an unknown number of")
		}
		return List(known) + " " + MatrixKeys[dim]
	}
	threads, settings := counts(Threads, v[setupThreads]), nonEmpty(v[setupSettings]...)
	with := join(" and ", threads, List(settings))
	if len(settings) > 1 {
		with = join(", with ", threads, strings.Join(settings, " and with "))
	}
	return join(" ", prefix("on ", counts(Nodes, v[setupNodes])), prefix("with ", with))
}

// describeSetups names some of a store's measured setups, or counts them if that would take too many
// words. It never implies a combination that is not among them. `all` has the setups of all stores.
func describeSetups(some, measured, all []targetSetup) string {
	const mostValues = 4
	varying := valuesIn(all)
	describe := func(setups []targetSetup) string {
		values := valuesIn(setups)
		narrower := values.combinations() < varying.combinations()
		for part := range values {
			// A part needs no words if it has all its values, and another part says more.
			if len(values[part]) == len(varying[part]) && (narrower || len(values[part]) == 1 && len(all) > 1) {
				values[part] = nil
			}
		}
		return values.String()
	}
	values := valuesIn(some)
	listed := len(values[setupNodes]) <= mostValues && len(values[setupThreads]) <= mostValues &&
		listable(len(values[setupSettings]), strings.Join(values[setupSettings], ""))
	switch lists := len(slices.DeleteFunc(slices.Clone(values[:]), func(v []string) bool { return len(v) == 1 })); {
	case len(some) == len(all) && (lists > 1 || !listed) && len(all) > 2:
		return fmt.Sprintf("in all %d setups", len(all))
	case listed && values.combinations() == len(some):
		return describe(some)
	case len(some) == len(measured) && len(some) > mostNamed:
		return fmt.Sprintf("in all %d measured setups", len(some))
	case len(some) == len(measured)-1 && len(some) > 2:
		other := slices.DeleteFunc(slices.Clone(measured), func(s targetSetup) bool { return slices.Contains(some, s) })
		return fmt.Sprintf("in %d of %d setups (not %s)", len(some), len(measured), describe(other))
	case len(some) <= mostNamed:
		names := make([]string, len(some))
		for i := range some {
			names[i] = describe(some[i : i+1])
		}
		return List(names)
	}
	return fmt.Sprintf("in %d of %d setups", len(some), len(measured))
}
