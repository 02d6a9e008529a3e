package conformance

import (
	"bytes"
	"fmt"
	"html"
	"os"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/benchctl/benchctl/core/client"
)

// Draw writes the history that shows why a case failed as a page for a browser, with
// a row for each session, and notes the file in Picture. A failure of which no
// operation tells is not drawn. Porcupine draws: of a history that is not linearizable
// it shows the orders that explain the most.
func (r *Result) Draw(path string) error {
	f := r.failure
	if f == nil || len(f.shown) == 0 {
		return nil
	}
	model := register(f.starts)
	_, info := porcupine.CheckOperationsVerbose(model, asked(f.judged), 0)
	var beside []porcupine.Annotation
	for _, o := range f.shown {
		if !slices.ContainsFunc(f.judged, func(a access) bool { return a.same(o) }) {
			beside = append(beside, drawn(o))
		}
	}
	info.AddAnnotations(beside)
	var page bytes.Buffer
	if err := porcupine.Visualize(model, info, &page); err != nil {
		return err
	}
	headed := strings.NewReplacer("<title>Porcupine</title>", "<title>"+r.Case+"</title>", `<div id="calc">`, "<p>"+html.EscapeString(r.Detail)+`</p><div id="calc">`)
	if err := os.WriteFile(path, []byte(headed.Replace(page.String())), 0o644); err != nil { //nolint:gosec // others may read it
		return err
	}
	r.Picture = path
	return nil
}

// drawn is an operation that is not judged.
func drawn(o client.Operation) porcupine.Annotation {
	a := porcupine.Annotation{
		ClientId: o.Session, Start: o.From.UnixNano(), End: o.To.UnixNano(),
		Description: described(o), Details: html.EscapeString(some(o.Keys)),
	}
	if o.Event() { // it comes beside what the session does meanwhile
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
