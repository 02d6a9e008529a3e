package finding

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// scope is a phrase that names some cases, such as "for get and put".
type scope struct {
	text        string
	hasSettings bool // the phrase ends in settings, which a thread count can continue
}

// withSize returns the phrase with the node and thread counts that all runs share.
func (s scope) withSize(size Position) string {
	if !s.hasSettings || size[Threads] == "" {
		return join(" ", s.text, size.String())
	}
	return join(" ", s.text, size.With(Threads, "").String(), "and", Threads.Name(size[Threads]))
}

// scope describes a subset of the cases. It uses their labels, or the values of one
// setting, if these match exactly that subset. Otherwise it gives the number of cases.
func (w writer) scope(cases, all []Case) scope {
	if len(all) == 1 && (len(w.Keys) == 0 || w.Metric.Scope != metric.Operation) {
		return scope{}
	}
	if labels := exclusiveValues(cases, all, func(r Case) string { return r.Name }); labels != nil && (len(cases) < len(all) || len(cases) == len(labels)) {
		return scope{text: "for " + List(labels)}
	}
	if len(cases) == 2 && len(all) == 2 {
		return scope{text: "in both cases"}
	}
	if len(cases) == len(all) {
		return scope{text: "in all " + format.Count(len(cases), "case")}
	}
	for i, key := range w.Keys {
		setting := func(r Case) string { return selection.Name([]string{key}, r.Values[i:i+1]) }
		if settings := exclusiveValues(cases, all, setting); settings != nil && !slices.Contains(settings, "") {
			return scope{text: "with " + List(settings), hasSettings: true}
		}
	}
	if len(cases) == 1 {
		return scope{text: "for " + cases[0].Name + " with " + cmp.Or(selection.Name(w.Keys, cases[0].Values), "the default settings"), hasSettings: true}
	}
	return scope{text: fmt.Sprintf("in %s of %s", format.Integer(len(cases)), format.Count(len(all), "case"))}
}

// exclusiveValues returns the values of a property in some cases. It returns nil if there are too
// many values to name, or if any other case has one of them.
func exclusiveValues(cases, all []Case, property func(Case) string) []string {
	var values []string
	for _, r := range cases {
		if v := property(r); !slices.Contains(values, v) {
			values = append(values, v)
			if len(values) > mostNamed {
				return nil
			}
		}
	}
	matching := 0
	for _, r := range all {
		if slices.Contains(values, property(r)) {
			matching++
		}
	}
	if matching != len(cases) {
		return nil
	}
	return values
}

// groupScope names the given cases by their client groups. It names the individual
// operations instead if a group has only one case, or if only some of the group's cases
// are given.
func (w writer) groupScope(cases, all []Case) string {
	count := func(among []Case, is func(Case) bool) (n int) {
		for _, r := range among {
			if is(r) {
				n++
			}
		}
		return n
	}
	several := slices.ContainsFunc(all, func(r Case) bool { return r.Name != all[0].Name })
	var names []string
	for _, c := range cases {
		group, row := func(r Case) bool { return r.Group == c.Group }, func(r Case) bool { return r.Name == c.Name }
		name := c.Name
		switch {
		case several && count(cases, group) == count(all, group):
			name = c.Group
		case count(cases, row) < count(all, row):
			name += fmt.Sprintf(" (%d of %d settings)", count(cases, row), count(all, row))
			if count(cases, row) == 1 {
				name = fmt.Sprintf("%s (%s)", c.Name, selection.Name(w.Keys, c.Values))
			}
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	const most = 8
	if len(names) > most {
		names = append(names[:most-1], fmt.Sprintf("%d more", len(names)-most+1))
	}
	return "for " + List(names)
}
