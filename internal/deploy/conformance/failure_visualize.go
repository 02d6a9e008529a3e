package conformance

import (
	"bytes"
	"fmt"
	"html"
	"os"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/benchctl/benchctl/internal/deploy/client"
)

// Draw uses Porcupine to write the history of a failed case as an HTML page with one row
// per session, and sets Picture to the path. It does nothing if the failure involves no
// operations. For a non-linearizable history, the page shows the longest partial
// linearizations.
func (r *Result) Draw(path string) error {
	page, err := r.HistoryPage()
	if err != nil || page == nil {
		return err
	}
	err = os.WriteFile(path, page, 0o644) //nolint:gosec // others may read it
	if err != nil {
		return err
	}
	r.Picture = path
	return nil
}

// HistoryPage returns the page that [Result.Draw] writes, or nil if there is none.
func (r *Result) HistoryPage() ([]byte, error) {
	f := r.failure
	if f == nil || len(f.shown) == 0 {
		return nil, nil
	}
	model := register(f.starts)
	_, info := porcupine.CheckOperationsVerbose(model, asked(f.judged), 0)
	var annotations []porcupine.Annotation
	for _, o := range f.shown {
		if !slices.ContainsFunc(f.judged, func(a access) bool { return a.same(o) }) {
			annotations = append(annotations, drawn(o))
		}
	}
	info.AddAnnotations(annotations)
	var page bytes.Buffer
	if err := porcupine.Visualize(model, info, &page); err != nil {
		return nil, err
	}
	headed := strings.NewReplacer(
		"<title>Porcupine</title>", "<title>"+r.Case+"</title>",
		`<div id="calc">`, "<p>"+html.EscapeString(r.Detail)+`</p><div id="calc">`,
	)
	return []byte(headed.Replace(page.String())), nil
}

// drawn returns the annotation for an operation that is not part of the linearizability
// check.
func drawn(o client.Operation) porcupine.Annotation {
	a := porcupine.Annotation{
		ClientId: o.Session, Start: o.From.UnixNano(), End: o.To.UnixNano(),
		Description: described(o), Details: html.EscapeString(some(o.Keys)),
	}
	if o.Event() { // events overlap the session's operations, so they get their own row
		a.Tag = fmt.Sprintf("watch of %d", o.Session)
	}
	return a
}

func described(o client.Operation) string {
	text := o.Name
	if len(o.Values) > 0 && o.Values[0] != nil {
		text += " " + shown(o.Values[0])
	}
	if answer := answer(o); answer != "" {
		text += " → " + answer
	}
	return text
}
