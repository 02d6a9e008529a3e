package web

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// longest is the maximum length of a selection, in bytes.
var longest = limits.WebSelectionLength.Int()

// selected reads the selection of a request.
func (s *Server) selected(r *http.Request) (*selection.Expression, error) {
	return s.parseSelection(r, r.FormValue("select"))
}

// parseSelection parses a selection from a request.
func (s *Server) parseSelection(r *http.Request, text string) (*selection.Expression, error) {
	text = strings.TrimSpace(text)
	if len(text) > longest {
		return nil, badRequestf("The selection is longer than %d characters.", longest)
	}
	open := func() (*archive.Archive, error) { return s.Archive, nil }
	expanded, err := results.Shorthand(r.Context(), open, time.Now()).Expand(text)
	if _, mistyped := errors.AsType[*selection.ShorthandError](err); mistyped {
		return nil, badRequestf("Selection %q: %v", text, err)
	}
	if err != nil {
		return nil, err
	}
	expression, err := selection.Parse(expanded.Text)
	if unknown, ok := errors.AsType[*selection.UnknownKey](err); ok {
		if keys, err := s.Archive.GivenKeys(r.Context()); err == nil { // on error, omit the spelling suggestion
			unknown.Meant(keys)
		}
		return nil, badRequestf("Selection %q: %v", text, unknown)
	}
	if err != nil {
		return nil, &badRequest{err.Error()}
	}
	return expression, nil
}

// find returns the ids of the selected runs, or nil if all are selected.
func (s *Server) find(ctx context.Context, e *selection.Expression) ([]int64, error) {
	ids, _, err := reader.Find(ctx, s.Archive, e)
	return ids, explainNoRuns(err)
}

const noRuns = "The archive has no runs yet: start one with `benchctl run`."

// explainNoRuns turns a NoRuns error into a message that explains why nothing matches.
func explainNoRuns(err error) error {
	var none *reader.NoRuns
	if !errors.As(err, &none) {
		return err
	}
	if none.Of == 0 {
		return &notFound{noRuns}
	}
	sentences := append([]string{fmt.Sprintf("No run of %d matches %q.", none.Of, none.Selection)}, describeUnmatched(none.Missing)...)
	return &notFound{strings.Join(sentences, " ")}
}

// describeUnmatched returns a sentence for each of the first terms that match no run.
func describeUnmatched(missing []selection.Missing) (sentences []string) {
	for _, m := range missing {
		ending := "."
		if m.Meant != "" {
			ending = ": did you mean " + m.Meant + "?"
		}
		sentences = append(sentences, "No run has "+m.Text+ending)
	}
	return tables.ShortList(sentences)
}

// withTerm adds a term to a selection.
func withTerm(to, term string) string {
	if term != "" && strings.Contains(to, "OR") {
		to = "(" + to + ")"
	}
	return strings.TrimSpace(to + " " + term)
}

// term formats key:value,value, with quotes where needed.
func term(key string, values ...string) string {
	if !plain.MatchString(key) || strings.Contains(key, ":") {
		key = strconv.Quote(key)
	}
	var words []string
	for _, value := range values {
		if !plain.MatchString(value) || strings.Contains(value, "..") || strings.HasPrefix(value, "/") {
			value = strconv.Quote(value)
		}
		words = append(words, value)
	}
	return key + ":" + strings.Join(words, ",")
}

// selectionForm is the run selection form that several pages share.
type selectionForm struct {
	Action string
	Select string
	Fields []field
	Button string
	Errors map[string]string // by the name of the field

	status int // that of the error, or 0
}

// field is an additional form field. If it has Values, it is a drop-down list.
type field struct {
	Name, Label, Value string
	Values             []string
	IsBox              bool
}

// fieldsOf returns some fields with the values of a request.
func fieldsOf(r *http.Request, names ...string) (fields []field) {
	for _, name := range names {
		f := field{Name: name, Label: labels[name], Value: r.FormValue(name), IsBox: name == "notes"}
		if name == "metric" {
			f.Values = append([]string{""}, comparison.MetricNames()...)
		}
		if f.Values != nil && !slices.Contains(f.Values, f.Value) {
			f.Values = append(f.Values, f.Value)
		}
		fields = append(fields, f)
	}
	return fields
}

// fieldError is an error in the value of one field.
type fieldError struct {
	error
	name string
}

func (e *fieldError) Unwrap() error { return e.error }

// inField attributes an error to a field, if the user can correct it there.
func inField(name string, err error) error {
	if errors.As(err, new(*badRequest)) || errors.As(err, new(*notFound)) {
		return &fieldError{err, name}
	}
	return err
}

// show puts an error beside its field. It returns the error if the form has no such field.
func (f *selectionForm) show(err error) error {
	wrong, isOfField := errors.AsType[*fieldError](err)
	if !isOfField || wrong.name != "select" && !slices.ContainsFunc(f.Fields, func(own field) bool { return own.Name == wrong.name }) {
		return err
	}
	f.Errors = map[string]string{wrong.name: errorText(err)}
	f.status, _ = statusOf(err)
	return nil
}

// formPage writes a form, and below it either the parts that answer it, or why there are none.
func (s *Server) formPage(w http.ResponseWriter, title frame, form selectionForm, parts []part, err error) error {
	err = form.show(err)
	if errors.As(err, new(*notFound)) {
		parts = []part{{"nothing", err.Error()}}
	} else if err != nil {
		return err
	}
	title.Status = form.status
	return s.page(w, title, append([]part{{"choosing", form}}, parts...)...)
}

// Keys returns the help table of selection keys.
func (selectionForm) Keys() tables.Named {
	t := tables.Named{Folds: true, Columns: []tables.Column{{Name: "key"}, {Name: "meaning"}}}
	for _, k := range selection.Keys {
		t.Rows = append(t.Rows, []string{k.Name, k.Help})
	}
	t.Rows = append(t.Rows,
		[]string{"param.NAME, option.NAME, env.NAME, label.NAME", "named settings of a run"},
		[]string{"since, until", "run start time, such as since:2026-01-31"},
		[]string{"last", "the newest N runs, such as last:5"})
	return t
}

// plain matches text that needs no quotes in a selection.
var plain = regexp.MustCompile(`^[A-Za-z0-9_@%+:./-]+$`)

// complete serves autocomplete suggestions for a selection.
func (s *Server) complete(w http.ResponseWriter, r *http.Request) error {
	text := r.FormValue("select")
	if len(text) > longest {
		return badRequestf("The selection is longer than %d characters.", longest)
	}
	before, begun := "", text
	if i := strings.LastIndexAny(text, " ("); i >= 0 {
		before, begun = text[:i+1], text[i+1:]
	}
	type completion struct {
		Text string `json:"text"` // the whole selection
		Help string `json:"help,omitempty"`
	}
	found := []completion{}
	for _, c := range selection.Complete(strings.Fields(before), begun, reader.Completions{Context: r.Context(), From: s.Archive}, plain.MatchString) {
		if len(found) == 100 {
			break
		}
		found = append(found, completion{before + c.Word, c.Help})
	}
	w.Header().Set("Content-Type", "application/json")
	return json.NewEncoder(w).Encode(found)
}
