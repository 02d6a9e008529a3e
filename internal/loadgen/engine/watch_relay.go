package engine

import (
	"bytes"
	"encoding/gob"
	"errors"
	"fmt"
	"sync"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/loadgen/verify/ledger"
)

// relay gives watchers the times of writes made by other load generators.
// During a phase with watchers, benchctl polls each load generator's relay a few times a
// second and forwards the result to the others.
type relay struct {
	acks    []*acks   // by thread number, for the whole run
	own     []*worker // the local threads
	written changes   // changes by the remote threads that have finished
	ledgers []*ledger.Ledger

	mu       sync.Mutex
	told     []int64 // by local thread, the first write that has not been sent yet
	missing  int     // remote threads that have not reported their end
	complete chan struct{}
}

// writes holds the writes of one load generator since the previous poll.
type writes struct {
	First   int // number of the first thread
	Threads []written
	Over    *over // nil until the phase is over
}

// written holds consecutive writes of one thread.
type written struct {
	First int64 // number of the first write
	Times []writeTimes
}

// over is a load generator's summary of a phase that its threads have finished.
type over struct {
	Changes changes
	Ledgers []*ledger.Ledger // by thread
}

func newRelay(own []*worker, all []*acks) *relay {
	r := &relay{
		acks:     all,
		own:      own,
		ledgers:  make([]*ledger.Ledger, len(all)),
		told:     make([]int64, len(own)),
		missing:  len(all) - len(own),
		complete: make(chan struct{}),
	}
	for i, w := range own {
		r.told[i] = w.operations.LastWrite() + 1
	}
	if r.missing == 0 {
		close(r.complete)
	}
	return r
}

// pass merges the other load generators' writes, and returns the new writes of the local
// threads.
func (r *relay) pass(a protocol.Acknowledgements) ([]byte, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, m := range a.Memories {
		if err := r.take(m); err != nil {
			return nil, fmt.Errorf("decode another load generator's acknowledged writes: %w", err)
		}
	}
	if r.missing == 0 {
		return nil, nil // all load generators, including this one, reported their end in the previous poll
	}
	news := writes{First: r.own[0].thread}
	some := a.Over
	for i, w := range r.own {
		since := w.acks.since(r.told[i])
		r.told[i] = since.First + int64(len(since.Times))
		news.Threads = append(news.Threads, since)
		some = some || len(since.Times) > 0
	}
	if !some {
		return nil, nil
	}
	if a.Over {
		news.Over = &over{Changes: changesOf(r.own)}
		for _, w := range r.own {
			news.Over.Ledgers = append(news.Over.Ledgers, w.written)
		}
	}
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(news); err != nil {
		return nil, fmt.Errorf("encode the acknowledged writes: %w", err)
	}
	return data.Bytes(), nil
}

func (r *relay) take(m protocol.Memory) error {
	var news writes
	if err := gob.NewDecoder(bytes.NewReader(m.Data)).Decode(&news); err != nil {
		return err
	}
	if news.First < 0 || news.First+len(news.Threads) > len(r.acks) || news.Over != nil && len(news.Over.Ledgers) != len(news.Threads) {
		return errors.New("the load generator's threads do not belong to this run")
	}
	for i, w := range news.Threads {
		r.acks[news.First+i].extend(w)
		for n, times := range w.Times {
			r.acks[news.First+i].put(w.First+int64(n), times)
		}
	}
	if news.Over == nil {
		return nil
	}
	r.written.add(news.Over.Changes)
	for i, l := range news.Over.Ledgers {
		l.Widen(m.Unsure)
		r.ledgers[news.First+i] = l
	}
	r.missing -= len(news.Threads)
	if r.missing == 0 {
		close(r.complete)
	}
	return nil
}

// since returns the writes numbered `from` and higher, as far as the buffer still holds
// them.
func (a *acks) since(from int64) written {
	next := a.next.Load()
	w := written{First: max(from, next-int64(len(a.slots)))}
	for n := w.First; n < next; n++ {
		times, _ := a.find(n) // an unknown write was never sent
		w.Times = append(w.Times, times)
	}
	return w
}

// extend updates the range of known writes of a remote thread.
func (a *acks) extend(w written) {
	if len(w.Times) == 0 {
		return
	}
	if a.next.Load() == 0 {
		a.first.Store(w.First)
	}
	a.next.Store(w.First + int64(len(w.Times)))
}
