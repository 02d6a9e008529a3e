package web

import (
	"context"
	"net/http"
	"regexp"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/results"
)

const (
	maxConcurrentPages = 4
	pageTimeout        = time.Minute     // the timeout for computing a page
	writeTime          = 2 * time.Minute // the timeout for sending each piece of a response
)

// limited applies the concurrency limit and the timeouts to a handler, and renders its errors.
func (s *Server) limited(answer func(http.ResponseWriter, *http.Request) error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), pageTimeout)
		defer cancel()
		select {
		case s.busy <- struct{}{}:
		case <-ctx.Done():
			http.Error(w, "The server is busy: try again.", http.StatusServiceUnavailable)
			return
		}
		out := &trackingWriter{ResponseWriter: w, root: rootFrom(r), archive: s.Archive.Path(), release: sync.OnceFunc(func() { <-s.busy })}
		defer out.release()
		asked := r.Clone(results.JudgeOnce(ctx))
		asked.URL.RawQuery = lineBreak.ReplaceAllString(r.URL.RawQuery, "%0A")
		if err := answer(out, asked); err != nil {
			s.fail(out, r, err)
		}
	})
}

// lineBreak matches a line break as a form sends it. A page would show the carriage return as an escape sequence,
// which the form would then send back as text.
var lineBreak = regexp.MustCompile(`(?i)%0D(%0A)?`)
