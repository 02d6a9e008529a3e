package web

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// The live view polls the archive, to which a run commits every half second. It therefore works
// for a run in any process, and the load generator is unaware of viewers.
const (
	minPollInterval = time.Second
	maxPollInterval = 10 * time.Second // reached on a busy machine
	pollBackoff     = 100              // the pause after a poll is this many times as long as the poll
	maxViewers      = 200
	viewTimeout     = 10 * time.Second // the write timeout for one view
)

// hub polls the run in progress on behalf of all viewers, for as long as at least one
// viewer is connected.
type hub struct {
	ctx    context.Context
	server *Server

	mu      sync.Mutex
	viewers map[chan []byte]bool
	latest  []byte // nil before the first poll
	follows bool   // a goroutine is running follow
	over    bool   // the last view has been sent
}

// errCrowded is returned when the viewer limit is reached.
var errCrowded = errors.New("too many live viewers")

// join returns a channel of views. A view that the viewer has not yet received is replaced
// by the next view.
func (h *hub) join() (chan []byte, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.viewers) == maxViewers {
		return nil, errCrowded
	}
	mine := make(chan []byte, 1)
	h.viewers[mine] = true
	if !h.follows {
		h.follows = true
		go h.follow()
	} else if h.latest != nil {
		mine <- h.latest
	}
	return mine, nil
}

func (h *hub) unsubscribe(mine chan []byte) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.viewers, mine)
}

func (h *hub) watched() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.viewers) > 0
}

// follow polls until no viewer is left.
func (h *hub) follow() {
	f := &follower{server: h.server, archive: h.server.Archive}
	for {
		began := time.Now()
		if !h.broadcast(f.snapshot(h.ctx)) {
			return
		}
		select {
		case <-h.ctx.Done():
			return
		case <-time.After(min(max(minPollInterval, pollBackoff*time.Since(began)), maxPollInterval)):
		}
	}
}

// broadcast sends a view to all viewers, and reports whether any is waiting for more.
func (h *hub) broadcast(v view) bool {
	document, err := json.Marshal(v)
	if err != nil {
		document = []byte(`{"failed":"cannot encode the live view"}`)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.over {
		return false
	}
	h.over = v.Last
	h.latest = document
	if len(h.viewers) == 0 {
		h.latest, h.follows = nil, false
		return false
	}
	for viewer := range h.viewers {
		select {
		case <-viewer: // drop the unread previous view
		default:
		}
		viewer <- document // cannot block: the buffer is empty and senders hold mu
	}
	return true
}

// events streams views as server-sent events. An event's id is the server's time, because the browser's clock may differ.
func (s *Server) events(w http.ResponseWriter, r *http.Request) {
	mine, err := s.live.join()
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	defer s.live.unsubscribe(mine)
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("Cache-Control", "no-store")
	unbuffered(w)
	out := http.NewResponseController(w)
	send := func(document []byte) bool {
		_ = out.SetWriteDeadline(time.Now().Add(viewTimeout)) // test recorders do not support deadlines
		_, err := fmt.Fprintf(w, "id: %d\ndata: %s\n\n", time.Now().UnixMilli(), document)
		return err == nil && out.Flush() == nil
	}
	for r.Context().Err() == nil && s.live.ctx.Err() == nil {
		select {
		case <-r.Context().Done():
		case <-s.live.ctx.Done():
		case document := <-mine:
			if !send(document) {
				return
			}
		}
	}
	select {
	case document := <-mine: // the server queues its last view just before it stops
		send(document)
	default:
	}
}

// watch shows the run in progress. Without JavaScript, the page reloads itself.
func (s *Server) watch(w http.ResponseWriter, r *http.Request) error {
	f := &follower{server: s, archive: s.Archive}
	v := f.snapshot(r.Context())
	if v.Failed != "" {
		return errors.New(v.Failed)
	}
	v.Exits = s.Exits
	return s.page(w, frame{Title: "Live", Here: "Live"}, part{"live", v})
}

// Recent returns the latest columns as a table, the text alternative to the charts.
func (v view) Recent() tables.Named {
	t := tables.Named{Name: "Recent seconds", Columns: []tables.Column{
		{Name: "from", Right: true}, {Name: "ops/s", Right: true}, {Name: "failed ops/s", Right: true}, {Name: "p50", Right: true}, {Name: "p99", Right: true},
	}}
	t.Rows = v.Table
	return t
}

// Age returns the seconds since the end of the view's data.
func (v view) Age() int64 {
	return max(int64(time.Since(time.UnixMilli(v.Until)).Round(time.Second).Seconds()), 0)
}

// seconds formats a number of seconds.
func seconds(n int) string { return format.ExactDuration(time.Duration(n) * time.Second) }

// tabulate writes the last columns as rows, the newest first.
func (v *view) tabulate() {
	const rows = 8
	for i := len(v.Ops) - 1; i >= max(0, len(v.Ops)-rows); i-- {
		row := []string{seconds(i * int(v.Width)), format.Number(v.Ops[i]), format.Number(v.Errors[i]), "–", "–"}
		for j, of := range []curve{v.P50, v.P99} {
			if !math.IsNaN(of[i]) {
				row[3+j] = format.Duration(time.Duration(of[i] * float64(time.Millisecond)))
			}
		}
		v.Table = append(v.Table, row)
	}
}
