package pages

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

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/report"
)

// A run is followed by what is committed of it to the archive, every half second: so it
// makes no difference who executes it, and its load knows nothing of those who look.
const (
	every   = time.Second
	seldom  = 10 * time.Second // on a machine that is so busy that looking takes long
	share   = 100              // what looking takes is at most one of so many parts of the time
	viewers = 200
	give    = 10 * time.Second // what a viewer has to take a view
)

// hub looks at the run that is under way while anybody looks at its pages, once for all.
type hub struct {
	ctx     context.Context
	archive *archive.Archive

	mu      sync.Mutex
	viewers map[chan []byte]bool
	latest  []byte // nil: nobody has looked yet
	follows bool
}

func newHub(ctx context.Context, from *archive.Archive) *hub {
	return &hub{ctx: ctx, archive: from, viewers: map[chan []byte]bool{}}
}

// errCrowded is the error of one viewer too many.
var errCrowded = errors.New("too many look at this already")

// join returns where views come. One that was not taken is replaced by the next.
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

func (h *hub) leave(mine chan []byte) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.viewers, mine)
}

// follow looks until nobody is left.
func (h *hub) follow() {
	f := &follower{archive: h.archive}
	for {
		began := time.Now()
		document, err := json.Marshal(f.look(h.ctx))
		if err != nil {
			document = []byte(`{"failed":"the view cannot be written"}`)
		}
		if !h.hand(document) {
			return
		}
		select {
		case <-h.ctx.Done():
			return
		case <-time.After(min(max(every, share*time.Since(began)), seldom)):
		}
	}
}

// hand gives a view to all viewers, and reports whether there are any.
func (h *hub) hand(document []byte) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.latest = document; len(h.viewers) == 0 {
		h.latest, h.follows = nil, false
		return false
	}
	for viewer := range h.viewers {
		select {
		case <-viewer: // nobody has taken the last one
		default:
		}
		viewer <- document // there is room: only this hands anything
	}
	return true
}

// events sends views as they come, as server-sent events.
func (s *Server) events(w http.ResponseWriter, r *http.Request) {
	mine, err := s.live.join()
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	defer s.live.leave(mine)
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
			_ = out.SetWriteDeadline(time.Now().Add(give)) // a recorder has none
			if _, err := fmt.Fprintf(w, "data: %s\n\n", document); err != nil || out.Flush() != nil {
				return
			}
		}
	}
}

// watch shows the run that is under way. Without scripts the page is asked for again.
func (s *Server) watch(w http.ResponseWriter, r *http.Request) error {
	f := &follower{archive: s.Archive}
	v := f.look(r.Context())
	if v.Failed != "" {
		return errors.New(v.Failed)
	}
	return s.page(w, frame{Title: "Live", Here: "Live"}, part{"live", v})
}

// Recent is the table of the last columns, for those who see no charts.
func (v view) Recent() report.Named {
	t := report.Named{Name: "The last seconds", Table: report.Table{Columns: []report.Column{
		{Name: "from", Right: true}, {Name: "operations a second", Right: true}, {Name: "failed a second", Right: true}, {Name: "p50", Right: true}, {Name: "p99", Right: true},
	}}}
	t.Rows = v.Table
	return t
}

// Happened are faults and events in the order of time.
func (v view) Happened() []mark {
	return slices.SortedStableFunc(slices.Values(slices.Concat(v.Faults, v.Events)), func(a, b mark) int { return cmp.Compare(a.At, b.At) })
}

// seconds writes a number of seconds.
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
