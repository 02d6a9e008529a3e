package web

import (
	"cmp"
	"net/http"
	"strings"
	"time"
)

// trackingWriter is a ResponseWriter that tracks whether the response has started.
type trackingWriter struct {
	http.ResponseWriter
	page    bool // the page header has been written
	begun   bool
	root    string // the relative URL of the home page
	archive string // the path that commands name
	release func() // lets another request be computed
}

// rootFrom returns the URL of the home page, relative to the requested page.
func rootFrom(r *http.Request) string {
	return cmp.Or(strings.Repeat("../", strings.Count(r.URL.EscapedPath(), "/")-1), "./")
}

// redirect leads to an address such as /compare. Unlike [http.Redirect], it keeps the location relative.
func redirect(w http.ResponseWriter, r *http.Request, address string) error {
	w.Header().Set("Location", rootFrom(r)+address[1:])
	w.WriteHeader(http.StatusSeeOther)
	return nil
}

// relative makes the links in some HTML relative, so that they work under any path prefix
// of a proxy. Text content is never mistaken for a link, because its quotes are escaped.
func relative(html, root string) string {
	for _, attribute := range []string{` href="`, ` src="`, ` action="`} {
		html = strings.ReplaceAll(html, attribute+"/", attribute+root)
	}
	return html
}

// unbuffered tells nginx to pass a response on as it is written.
func unbuffered(w http.ResponseWriter) { w.Header().Set("X-Accel-Buffering", "no") }

func (w *trackingWriter) Write(b []byte) (int, error) {
	w.begun = true
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Now().Add(writeTime)) // test recorders do not support deadlines
	return w.ResponseWriter.Write(b)
}

func (w *trackingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
