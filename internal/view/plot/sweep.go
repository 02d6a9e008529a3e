package plot

import (
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// overSettings is the value of [Options.Over] that turns a brief sweep into the slide of the varied settings.
const overSettings = "settings"

func (o Options) ofSettings() bool { return o.Brief && o.Over == overSettings }

// axis returns the name of a sweep's key, or "" if the chart chooses it.
func (o Options) axis() string {
	if o.ofSettings() {
		return ""
	}
	return o.Over
}

// swept returns the key that `over` names for a sweep's x axis. Without a name, exactly one key other than the node
// count must vary, or else only the node count.
func swept(runs []*comparison.ComparedRun, over string) (string, error) {
	keys := []string{"threads"} // all keys that can be swept
	for _, key := range selection.KeysOf(runs) {
		if strings.HasPrefix(key, selection.ParamPrefix) {
			keys = append(keys, key)
		}
	}
	vary := func(key string) bool { return selection.Differs(runs, key) }
	for _, key := range dimension.AxisKeys() {
		if vary(key) {
			keys = append(keys, key)
		}
	}
	varying := moreslices.Filter(keys, func(key string) bool { return isSwept(runs, key) })
	if len(varying) == 0 && vary("nodes") {
		varying = []string{"nodes"}
	}
	keys = append(keys, "nodes")
	settings := sweptSettings(runs)
	keys = append(keys, settings...)
	switch {
	case over == "" && len(varying) == 0 && len(settings) > 0:
		return "", usererr.WithValue(usererr.ChooseOver, settings[0],
			usererr.Errorf(ErrNothingSwept, "the selected runs differ in no parameter, only in %s", nameAll(settings)))
	case over == "" && len(varying) == 0:
		return "", usererr.With(usererr.RunSweep,
			usererr.Errorf(ErrNothingSwept, "nothing was swept: the selected runs all have the same parameters, threads and nodes"))
	case over == "" && len(varying) > 1:
		return "", usererr.WithValue(usererr.ChooseOver, nameOf(varying[0]),
			usererr.Errorf(ErrManySwept, "the selected runs differ in %s, but the chart can be drawn over only one of them",
				nameAll(varying)))
	case over == "":
		return varying[0], nil
	}
	i := slices.IndexFunc(keys, func(key string) bool { return over == key || over == nameOf(key) })
	if i < 0 { // the name as --option takes it, or without a prefix
		i = slices.IndexFunc(keys, func(key string) bool {
			return over == selection.Short(key) || slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool {
				return over == r.Store+"."+selection.Short(key)
			})
		})
	}
	if i < 0 && isSetting(over) && slices.Contains(selection.KeysOf(runs), over) {
		i = len(keys)
		keys = append(keys, over)
	}
	if i < 0 {
		return "", usererr.With(usererr.ChangeOver,
			usererr.Errorf(ErrOver, "cannot plot over %s: the selected runs have no such parameter, only %s", over, nameAll(keys)))
	}
	lacking := slices.IndexFunc(runs, func(r *comparison.ComparedRun) bool { return r.Origin == nil && r.Value(keys[i]) == "" })
	if lacking >= 0 && isSetting(keys[i]) {
		return "", usererr.Errorf(ErrOver, "cannot plot over %s: run %d of %s has no value for it; "+
			"select only the runs that have one, as in 'NOT %s:\"\"'",
			over, runs[lacking].ID, runs[lacking].Store, keys[i])
	}
	if !vary(keys[i]) {
		return "", usererr.With(usererr.ChangeOver,
			usererr.Errorf(ErrOver, "cannot plot over %s: it is %s in all selected runs, and a sweep needs at least two values", over, runs[0].Value(keys[i])))
	}
	return keys[i], nil
}

// sweptSettings returns the options and environment variables that differ between the runs of
// one store. They are series of a chart unless the user asks to plot over them.
func sweptSettings(runs []*comparison.ComparedRun) []string {
	stores := selection.GroupBy(runs, "store")
	return moreslices.Filter(selection.KeysOf(runs), func(key string) bool {
		return isSetting(key) && slices.ContainsFunc(stores, func(store selection.Group[*comparison.ComparedRun]) bool {
			return selection.Differs(store.Rows, key)
		})
	})
}

func isSetting(key string) bool {
	return strings.HasPrefix(key, selection.OptionPrefix) || strings.HasPrefix(key, selection.EnvPrefix)
}

// isSwept reports whether the runs were configured to differ in a key. With client groups,
// the thread count never counts as swept, because it is derived from the parameters.
func isSwept(runs []*comparison.ComparedRun, key string) bool {
	return selection.Differs(runs, key) && (key != "threads" || !slices.ContainsFunc(runs, (*comparison.ComparedRun).Grouped))
}

// The errors of a sweep.
var (
	ErrNothingSwept = errors.New("nothing swept") // the selected runs do not differ
	ErrManySwept    = errors.New("several swept parameters")
	ErrOver         = errors.New("sweep over") // the requested key is unknown or does not vary
)

// nameOf returns a key's display name. A parameter's prefix is dropped, unless the name
// could then be mistaken for another key.
func nameOf(key string) string {
	name := strings.TrimPrefix(key, selection.ParamPrefix)
	if name == "threads" || name == "nodes" {
		return key
	}
	return name
}

func nameAll(keys []string) string {
	return strings.Join(moreslices.Map(keys, nameOf), ", ")
}
