package engine

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/internal/model/warning"
)

// StopGrace is how long in-flight operations may take to return after a run is stopped.
const StopGrace = time.Second

// await waits until every thread has returned from the phase. After ctx ends it waits at
// most StopGrace, and returns the threads that still hang.
func await(ctx context.Context, threads int, returned <-chan int, stop *atomic.Bool) (hung []int) {
	back := make([]bool, threads)
	stopped := ctx.Done()
	var grace <-chan time.Time
	for left := threads; left > 0; {
		select {
		case thread := <-returned:
			back[thread] = true
			left--
		case <-stopped:
			stop.Store(true)
			stopped = nil
			grace = time.After(StopGrace)
		case <-grace:
			for thread, came := range back {
				if !came {
					hung = append(hung, thread)
				}
			}
			return hung
		}
	}
	return nil
}

func (e *engine) warnOfHungThreads() {
	if len(e.hung) == 0 {
		return
	}
	var threads []string
	for _, i := range e.hung[:min(len(e.hung), 10)] {
		threads = append(threads, fmt.Sprint("#", e.workers[i].thread))
	}
	some := strings.Join(threads, ", ")
	if more := len(e.hung) - 10; more > 0 {
		some += fmt.Sprintf(" and %d more", more)
	}
	e.warn(warning.ThreadsHung.New(warning.Count("threads", len(e.hung), "thread"), warning.Detail(some), warning.Duration("grace_ns", StopGrace)))
}
