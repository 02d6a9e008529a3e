package web

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Beyond these limits, a list is no easier to use than a typed selection.
const (
	maxExperimentOptions = 200
	maxBoxes             = 50
)

// filterParameter names a filter in a URL even if none of its boxes is ticked.
const filterParameter = "filter"

// keptParameter marks a request whose boxes were ticked for another experiment.
const keptParameter = "kept"

// The boxes of the state match the column of the run list, in which an invalid run is not also complete.
const (
	stateKey     = "state"
	invalidState = string(record.SeverityInvalid)
)

// option is an entry of a drop-down list, or a box to tick.
type option struct {
	Value, Label string
	Chosen       bool
}

// filter has a box for each value of a selection key.
type filter struct {
	Key, Label string
	Boxes      []option
}

// filters is the state of the forms that select runs by clicking. In a URL, `experiment` and `select` limit the
// runs whose values are listed, and a parameter such as store=etcd ticks a box.
type filters struct {
	selectionForm
	Home        string     // the page to which the choice of an experiment leads
	Kept        url.Values // the parameters that this choice keeps
	Tab         string     // the chart that a change of the filters keeps, if it still applies
	Experiment  string     // empty for all
	Experiments []option
	Lists       []filter // drop-down lists
	Groups      []filter

	invalid error   // the error in the typed selection, if any
	scope   string  // selects the runs whose values are listed
	ids     []int64 // those runs, or nil for all
}

// experimentEntry is an experiment in the drop-down list.
type experimentEntry struct {
	id, suite string
	workloads []string
	runs      []int64
	hasResult bool
}

// experimentEntries returns the experiments that have runs, the newest first.
func (s *Server) experimentEntries(ctx context.Context) ([]*experimentEntry, error) {
	byID := map[string]*experimentEntry{}
	err := s.Archive.Values(ctx, []string{"experiment", "workload", "state"}, func(run int64, values []string) {
		e := byID[values[0]]
		if e == nil {
			e = &experimentEntry{id: values[0]}
			byID[e.id] = e
		}
		if !slices.Contains(e.workloads, values[1]) {
			e.workloads = append(e.workloads, values[1])
		}
		e.runs = append(e.runs, run)
		e.hasResult = e.hasResult || values[2] == string(record.Complete)
	})
	if err != nil {
		return nil, err
	}
	invocations, err := s.Archive.Invocations(ctx)
	var entries []*experimentEntry
	for _, i := range slices.Backward(invocations) {
		e := byID[strconv.FormatInt(i.Experiment, 10)]
		if e != nil {
			e.suite, _, _ = strings.Cut(i.Suite, "@")
			entries = append(entries, e)
		}
	}
	return entries, err
}

// readFilters lists the values of the keys, and those of the settings that vary in the chosen experiment. With
// `overTime`, that experiment stands for all runs of its workloads.
func (s *Server) readFilters(r *http.Request, entries []*experimentEntry, overTime bool, keys ...string) (*filters, error) {
	f := &filters{Experiment: r.FormValue("experiment")}
	f.Select = r.FormValue("select")
	chosen := f.listExperiments(entries)
	if chosen == nil && f.Experiment != "" {
		return nil, &notFound{fmt.Sprintf("The archive has no runs of experiment %.20q.", f.Experiment)}
	}
	if chosen != nil {
		varying, err := s.varyingKeys(r.Context(), chosen.runs)
		if err != nil {
			return nil, err
		}
		keys = append(keys, varying...)
		if overTime {
			f.scope = term("workload", chosen.workloads...)
		} else {
			f.scope = term("experiment", chosen.id)
			f.ids = chosen.runs
		}
	}
	f.invalid = inField("select", s.narrow(r, f))
	var err error
	f.Groups, err = s.readGroups(r, f.ids, keys)
	f.Kept = f.state()
	f.Kept.Del("experiment")
	f.Kept.Set(keptParameter, "yes")
	return f, err
}

// narrow limits the filters to the runs of the typed selection. After an error they still list the other runs.
func (s *Server) narrow(r *http.Request, f *filters) error {
	typed, err := s.selected(r)
	if err != nil {
		return err
	}
	scope := withTerm(typed.String(), f.scope)
	_, ids, err := s.findAmong(r, f.ids, scope)
	if err != nil {
		return err
	}
	f.Select = typed.String()
	f.scope = scope
	f.ids = ids
	return nil
}

// listExperiments fills the drop-down list, and returns the chosen experiment or nil.
func (f *filters) listExperiments(entries []*experimentEntry) (chosen *experimentEntry) {
	f.Experiments = []option{{Label: "all"}}
	for i, e := range entries {
		if e.id == f.Experiment {
			chosen = e
		}
		if i < maxExperimentOptions || e == chosen {
			label := e.id + " · " + cmp.Or(e.suite, strings.Join(e.workloads, ", "))
			f.Experiments = append(f.Experiments, option{e.id, label, e == chosen})
		}
	}
	return chosen
}

// varyingKeys returns the keys that tell the series of some runs apart.
func (s *Server) varyingKeys(ctx context.Context, ids []int64) (keys []string, err error) {
	c, err := reader.Runs(ctx, s.Archive, ids, &selection.Expression{}, difference.Needs{})
	if err != nil {
		return nil, explainNoRuns(err)
	}
	for _, w := range c.Workloads {
		keys = append(keys, w.Selected().Keys...)
	}
	return keys, nil
}

// readGroups returns a filter for each key that has several values among the runs, or that the request names.
func (s *Server) readGroups(r *http.Request, ids []int64, offered []string) ([]filter, error) {
	named := slices.Concat(slices.Sorted(maps.Keys(r.Form)), r.Form[filterParameter])
	var keys, stored []string
	var seen []map[string]bool
	for _, name := range slices.Concat(offered, named) {
		_, known := selection.Lookup(name)
		if !known || name == "experiment" || !plain.MatchString(name) || slices.Contains(keys, name) {
			continue
		}
		keys = append(keys, name)
		if strings.HasPrefix(name, selection.OptionPrefix) && name != dimension.SharingKey {
			name = storeoption.StoredPrefix + name // an implied value would take reading all runs
		}
		stored = append(stored, name)
		seen = append(seen, map[string]bool{})
	}
	err := limits.SelectionKeys.Check(int64(len(keys)))
	if err != nil {
		return nil, &badRequest{err.Error()}
	}
	var names storename.Names
	reported := map[[2]string]bool{}
	asked := slices.Concat(stored, []string{"store", "store-version"})
	if slices.Contains(keys, stateKey) {
		asked = append(asked, selection.InvalidRun)
	}
	err = s.among(ids).Values(r.Context(), asked, func(_ int64, values []string) {
		for i, key := range keys {
			value := values[i]
			if key == stateKey && values[len(asked)-1] == "true" {
				value = invalidState
			}
			seen[i][value] = true
		}
		store := [2]string(values[len(stored):])
		if !reported[store] {
			reported[store] = true
			names.Add(store[0], store[1], true) // a box selects by the user's name, and not by a version
		}
	})
	var groups []filter
	for i, key := range keys {
		narrowed := slices.Contains(named, key)
		if r.Form.Has(keptParameter) { // boxes that these runs do not have would leave nothing to show
			narrowed = slices.ContainsFunc(r.Form[key], func(value string) bool { return seen[i][value] })
		}
		if !narrowed && (len(seen[i]) < 2 || len(seen[i]) > maxBoxes) {
			continue
		}
		group := filter{Key: key, Label: format.Capitalize(selection.Short(key))}
		order := func(a, b string) int { return selection.Order([]string{key}, []string{a}, []string{b}) }
		for _, value := range slices.SortedFunc(maps.Keys(seen[i]), order) {
			ticked := !narrowed || slices.Contains(r.Form[key], value)
			group.Boxes = append(group.Boxes, option{value, boxLabel(names, key, value), ticked})
		}
		groups = append(groups, group)
	}
	return groups, err
}

func boxLabel(names storename.Names, key, value string) string {
	switch {
	case value == "":
		return "not set"
	case key == "store":
		return names.Name(value)
	case key == dimension.SharingKey && value == dimension.NoSharing:
		return "one for each thread"
	case key == dimension.SharingKey:
		return value + " shared"
	}
	return value
}

func (f filter) ticked() (values []string) {
	for _, box := range f.Boxes {
		if box.Chosen {
			values = append(values, box.Value)
		}
	}
	return values
}

// state returns the URL parameters that restore the filters.
func (f *filters) state() url.Values {
	state := query(f.Select, plot.Options{})
	if f.Experiment != "" {
		state.Set("experiment", f.Experiment)
	}
	for _, group := range f.Groups {
		ticked := group.ticked()
		if len(ticked) == 0 {
			state.Add(filterParameter, group.Key)
		} else if len(ticked) < len(group.Boxes) {
			state[group.Key] = ticked
		}
	}
	return state
}

// filtered returns the selection that the filters stand for, and its runs. Without any, the error is a *notFound.
func (s *Server) filtered(r *http.Request, f *filters) (*selection.Expression, []int64, error) {
	if f.invalid != nil {
		return nil, nil, f.invalid
	}
	var terms []string
	for _, group := range f.Groups {
		ticked := group.ticked()
		if len(ticked) == 0 {
			return nil, nil, &notFound{"Tick at least one box under " + group.Label + "."}
		}
		if len(ticked) < len(group.Boxes) {
			terms = append(terms, term(group.Key, ticked...))
		}
		if group.Key == stateKey && slices.Contains(group.Boxes, option{Value: invalidState, Label: invalidState}) { // the box is not ticked
			terms = append(terms, "NOT "+term(stateKey, invalidState))
		}
	}
	text := f.scope
	if len(terms) > 0 {
		text = withTerm(text, strings.Join(terms, " "))
	}
	return s.findAmong(r, f.ids, text)
}

// findAmong evaluates a selection that matches no runs but the given ones. In both lists, nil stands for all runs.
func (s *Server) findAmong(r *http.Request, ids []int64, text string) (*selection.Expression, []int64, error) {
	e, err := s.parseSelection(r, text)
	if err != nil {
		return nil, nil, err
	}
	if e.Last() > 0 { // with another term, last:N reaches older runs
		ids = nil
	}
	found, _, err := reader.Find(r.Context(), s.among(ids), e)
	if found == nil {
		found = ids
	}
	return e, found, explainNoRuns(err)
}

// among returns a source that has the values of only some runs, so that a click does not search the whole archive.
func (s *Server) among(ids []int64) comparison.Source {
	if ids == nil {
		return s.Archive
	}
	return someRuns{s.Archive, ids}
}

type someRuns struct {
	*archive.Archive
	ids []int64
}

func (s someRuns) Values(ctx context.Context, keys []string, take func(int64, []string)) error {
	return s.ValuesOf(ctx, s.ids, keys, take)
}
