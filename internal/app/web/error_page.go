package web

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// notFound is an error with HTTP status 404.
type notFound struct{ text string }

func (e *notFound) Error() string { return e.text }

// badRequest is an error in the request, with HTTP status 400.
type badRequest struct{ text string }

func (e *badRequest) Error() string { return e.text }

func badRequestf(text string, args ...any) error { return &badRequest{fmt.Sprintf(text, args...)} }

// fail renders an error, below any part of the page that was already sent.
func (s *Server) fail(w *trackingWriter, r *http.Request, err error) {
	if r.Context().Err() != nil && !errors.Is(err, context.DeadlineExceeded) {
		return // the client has disconnected
	}
	if w.begun && !w.page {
		panic(http.ErrAbortHandler) // so that the browser sees an incomplete download
	}
	status, title := statusOf(err)
	if !w.begun {
		w.Header().Del("Content-Disposition")
		_ = s.begin(w, frame{Title: title, Status: status}) // fails only if the client has disconnected
	}
	_ = execute(w, "failed", errorText(err))
	if w.page {
		_ = s.end(w)
	}
}

// statusOf returns the HTTP status of an error, and the title of its page.
func statusOf(err error) (status int, title string) {
	switch {
	case errors.As(err, new(*notFound)), errors.Is(err, archive.ErrNoRun), errors.Is(err, archive.ErrNoExperiment):
		return http.StatusNotFound, "Not found"
	case errors.As(err, new(*badRequest)):
		return http.StatusBadRequest, "Invalid request"
	}
	return http.StatusInternalServerError, "Request failed"
}

func errorText(err error) string {
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Sprintf("the request took longer than %s: select fewer runs", format.ExactDuration(pageTimeout))
	}
	return input.Shorten(secret.Input.Hide(err.Error()))
}
