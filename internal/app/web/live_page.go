package web

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// The live view polls the archive, to which a run commits every half second. It therefore works
// for a run in any process, and the load generator is unaware of viewers.
const (
	every   = time.Second
	seldom  = 10 * time.Second // the longest poll interval, used on a busy machine
	share   = 100              // polling may take at most 1/share of the elapsed time
	viewers = 200
	give    = 10 * time.Second // the write timeout for one view
)

// hub polls the run in progress on behalf of all viewers, for as long as at least one
// viewer is connected.
type hub struct {
	ctx     context.Context
	archive *archive.Archive

	mu      sync.Mutex
	viewers map[chan []byte]bool
	latest  []byte // nil before the first poll
	follows bool
}

func newHub(ctx context.Context, from *archive.Archive) *hub {
	return &hub{ctx: ctx, archive: from, viewers: map[chan []byte]bool{}}
}

// errCrowded is returned when the viewer limit is reached.
var errCrowded = errors.New("too many live viewers")

// join returns a channel of views. A view that the viewer has not yet received is replaced
// by the next view.
func (h *hub) join() (chan []byte, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.viewers) == viewers {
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

// follow polls until no viewer is left.
func (h *hub) follow() {
	f := &follower{archive: h.archive}
	for {
		began := time.Now()
		document, err := json.Marshal(f.snapshot(h.ctx))
		if err != nil {
			document = []byte(`{"failed":"cannot encode the live view"}`)
		}
		if !h.broadcast(document) {
			return
		}
		select {
		case <-h.ctx.Done():
			return
		case <-time.After(min(max(every, share*time.Since(began)), seldom)):
		}
	}
}

// broadcast sends a view to all viewers, and reports whether there are any viewers.
func (h *hub) broadcast(document []byte) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.latest = document; len(h.viewers) == 0 {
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

// events streams views as server-sent events.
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
	for {
		select {
		case <-r.Context().Done():
			return
		case <-s.live.ctx.Done():
			return
		case document := <-mine:
			_ = out.SetWriteDeadline(time.Now().Add(give)) // test recorders do not support deadlines
			if _, err := fmt.Fprintf(w, "data: %s\n\n", document); err != nil || out.Flush() != nil {
				return
			}
		}
	}
}

// watch shows the run in progress. Without JavaScript, the page reloads itself.
func (s *Server) watch(w http.ResponseWriter, r *http.Request) error {
	f := &follower{archive: s.Archive}
	v := f.snapshot(r.Context())
	if v.Failed != "" {
		return errors.New(v.Failed)
	}
	return s.page(w, frame{Title: "Live", Here: "Live"}, part{"live", v})
}

// Recent returns the latest columns as a table, the text alternative to the charts.
func (v view) Recent() tables.Named {
	t := tables.Named{Name: "Recent seconds", Table: tables.Table{Columns: []tables.Column{
		{Name: "from", Right: true}, {Name: "ops/s", Right: true}, {Name: "failed ops/s", Right: true}, {Name: "p50", Right: true}, {Name: "p99", Right: true},
	}}}
	t.Rows = v.Table
	return t
}

// Happened returns the faults and events in chronological order.
func (v view) Happened() []mark {
	return slices.SortedStableFunc(slices.Values(slices.Concat(v.Faults, v.Events)), func(a, b mark) int { return cmp.Compare(a.At, b.At) })
}

// seconds formats a number of seconds.
func seconds(n int) string { return format.ExactDuration(time.Duration(n) * time.Second) }

// tabulate writes the last columns as rows, the newest first.
func (v *view) tabulate() {
	const rows = 8
	all := v.Load[0]
	for i := len(all.Ops) - 1; i >= max(0, len(all.Ops)-rows); i-- {
		row := []string{seconds(i * int(v.Width)), format.Number(all.Ops[i]), format.Number(v.Errors[i]), "–", "–"}
		for j, of := range []curve{all.P50, all.P99} {
			if !math.IsNaN(of[i]) {
				row[3+j] = format.Duration(time.Duration(of[i] * float64(time.Millisecond)))
			}
		}
		v.Table = append(v.Table, row)
	}
	v.Table = slices.Clip(v.Table)
}
