package cmdenv

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// Selected parses command-line arguments as a selection.
func Selected(ctx context.Context, from *archive.Archive, words []string) (*selection.Expression, error) {
	text := strings.Join(words, " ")
	expression, err := selection.Parse(text)
	if unknown, ok := errors.AsType[*selection.UnknownKey](err); ok {
		if keys, err := from.GivenKeys(ctx); err == nil { // otherwise report the error without a suggestion
			unknown.Meant(keys)
			if _, isMetric := metric.Find(unknown.Key); isMetric && len(unknown.Near) == 0 {
				return nil, metricAsKey(text, unknown.Key)
			}
			return nil, Usagef("selection %q: %w", text, unknown)
		}
	}
	if err != nil {
		return nil, &UsageError{err}
	}
	return expression, nil
}

// metricAsKey returns the error for a selection that tests a metric, as p99<10ms does.
func metricAsKey(text, name string) error {
	advice := "use `benchctl report --require TARGET`"
	for word := range strings.FieldsSeq(text) {
		if _, err := target.Parse(word); err == nil && strings.HasPrefix(word, name) {
			advice = "use `benchctl report --require " + escape.Shell(word) + "`"
		}
	}
	return Usagef("selection %q: runs are selected by their settings, not by a metric such as %s: to check a target, %s", text, name, advice)
}

// WarnOfUnmatched warns about selection terms that match no run. Such a term may be misspelled,
// even if other terms match.
func (a *App) WarnOfUnmatched(ctx context.Context, from *archive.Archive, missing []selection.Missing) {
	const maxNotes = 10
	var notes []string
	for i, m := range missing {
		if i == maxNotes {
			notes = append(notes, fmt.Sprintf("other values that match no run: %d", len(missing)-maxNotes))
			break
		}
		notes = append(notes, describeUnmatched(ctx, from, m))
	}
	tables.WriteNotes(a.Stderr, "!", notes)
}

func describeUnmatched(ctx context.Context, from *archive.Archive, m selection.Missing) string {
	text := m.Text + " matches no run"
	word := suggestTerm(ctx, from, m)
	if word != "" {
		text += fmt.Sprintf("; did you mean %s?", word)
	}
	return text
}

// suggestTerm suggests a correction for a term that matches no run, or returns "".
func suggestTerm(ctx context.Context, from *archive.Archive, m selection.Missing) string {
	if m.Key == "" {
		return m.Meant
	}
	keys, _ := from.GivenKeys(ctx) // on error there is no suggestion
	return nearestKey(m.Key, keys)
}

// nearestKey returns the closest key with the same prefix, or else a key with the same
// name under another prefix.
func nearestKey(key string, keys []string) string {
	name := selection.Short(key)
	kind := strings.TrimSuffix(key, name)
	var names []string
	for _, other := range keys {
		if strings.HasPrefix(other, kind) {
			names = append(names, selection.Short(other))
		}
	}
	if nearest := usererr.NearestWord(name, names); nearest != "" {
		return kind + nearest
	}
	if i := slices.IndexFunc(keys, func(other string) bool { return selection.Short(other) == name }); i >= 0 {
		return keys[i]
	}
	return ""
}

// ExplainNoRuns adds advice to the error for a selection that matches no runs.
func (a *App) ExplainNoRuns(ctx context.Context, from *archive.Archive, err error) error {
	var none *reader.NoRuns
	switch {
	case !errors.As(err, &none):
		return err
	case none.Of == 0:
		return fmt.Errorf("%s has no runs yet: make some with `benchctl run`", cmp.Or(none.In, a.ArchivePath))
	}
	in := ""
	both := ""
	list := "`benchctl runs`"
	if none.In != "" {
		in, both, list = " of "+none.In, ", which must match runs in both archives", fmt.Sprintf("`benchctl runs --archive %s`", escape.Shell(none.In))
	}
	named := moreslices.Filter(none.Alone, func(term string) bool { return term != none.Selection })
	var near []string
	for _, m := range none.Missing {
		key, _, _ := strings.Cut(m.Text, ":")
		if !slices.ContainsFunc(none.Alone, func(term string) bool { return strings.HasPrefix(term, key+":") }) {
			named = append(named, m.Text)
		}
		if word := suggestTerm(ctx, from, m); word != "" && !slices.Contains(near, word) {
			near = append(near, word)
		}
	}
	why := ""
	if len(named) > 0 {
		why = "; none has " + strings.Join(named, ", and none ")
	}
	if len(near) > 0 {
		why += fmt.Sprintf(" (did you mean %s?)", strings.Join(near, " or "))
	}
	return fmt.Errorf("no run%s matches %q%s%s: %s lists all %d", in, none.Selection, both, why, list, none.Of)
}

// Newest is the id that stands for the newest run or experiment.
const Newest = -1

// ParseNumber parses the number of a run or experiment, or "last".
func ParseNumber(text string) (int64, error) {
	if text == selection.Last {
		return Newest, nil
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err == nil && n < 1 {
		err = errors.New("numbers start at 1")
	}
	return n, err
}

// NoteOtherBuilds names the builds of a selected store that some selections omit.
func (a *App) NoteOtherBuilds(ctx context.Context, from *archive.Archive, selections ...*selection.Expression) {
	notes, err := compose.OtherBuilds(ctx, from, selections...)
	if err != nil { // a note must not change the exit code
		tables.WriteNotes(a.Stderr, "!", []string{"cannot list the stores that the selection omits: " + err.Error()})
	}
	tables.WriteNotes(a.Stderr, "·", notes)
}
