package segmentlog

import (
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// mark is a position in the log.
type mark struct {
	position uint64 // segment number in the high 32 bits, offset in the low 32 bits
	index    uint64 // index of the last entry before the position
}

// flusher syncs in the background and tracks the durable position.
type flusher struct {
	wanted  chan struct{}
	closing chan struct{}
	broken  chan error    // has capacity 1; receives the first write or sync error
	busy    sync.Mutex    // held while a file is synced; taken after Log.writing
	written atomic.Uint64 // position of the end of the written records
	synced  atomic.Uint64 // copy of the index in the field `to`

	state   sync.Mutex // guards the fields below
	changed *sync.Cond
	to      mark
	err     error // permanent, because the file's state is unknown after a failed write
}

func newFlusher() *flusher {
	f := &flusher{wanted: make(chan struct{}, 1), closing: make(chan struct{}), broken: make(chan error, 1)}
	f.changed = sync.NewCond(&f.state)
	return f
}

func (l *Log) wantFlush() {
	select {
	case l.wanted <- struct{}{}:
	default:
	}
}

func (l *Log) flushWanted() {
	for {
		select {
		case <-l.closing:
			return
		case <-l.wanted:
		}
		l.writing.Lock()
		file, to := l.active().file, l.mark()
		l.busy.Lock()
		l.writing.Unlock()
		if l.durable().position < to.position && l.failed() == nil {
			if err := l.syncSegment(file); err != nil {
				_ = l.fail(err)
			} else {
				l.settle(to)
			}
		}
		l.busy.Unlock()
	}
}

// syncSegment makes a segment's records durable, and reports how long that took.
func (l *Log) syncSegment(file *os.File) error {
	began := time.Now()
	err := syncData(file)
	if l.options.OnSync != nil {
		l.options.OnSync(time.Since(began))
	}
	return err
}

// settle records that everything before a mark is durable.
func (f *flusher) settle(to mark) {
	f.state.Lock()
	defer f.state.Unlock()
	if to.position >= f.to.position {
		f.to = to
		f.synced.Store(to.index)
		f.changed.Broadcast()
	}
}

func (f *flusher) durable() mark {
	f.state.Lock()
	defer f.state.Unlock()
	return f.to
}

// fail records the first error, and returns its argument.
func (f *flusher) fail(err error) error {
	f.state.Lock()
	defer f.state.Unlock()
	if f.err == nil && !errors.Is(err, errClosed) {
		f.broken <- err
	}
	if f.err == nil || errors.Is(err, errClosed) {
		f.err = err
	}
	f.changed.Broadcast()
	return err
}

func (f *flusher) failed() error {
	f.state.Lock()
	defer f.state.Unlock()
	return f.err
}

// Broken returns a channel that receives the first write or sync error. After that, the
// log rejects writes until it is reopened.
func (l *Log) Broken() <-chan error { return l.broken }

// Synced returns the index up to which all entries are durable.
func (l *Log) Synced() uint64 { return l.synced.Load() }

// Wait blocks until a written entry is durable or has been deleted.
func (l *Log) Wait(index uint64) error {
	if l.synced.Load() >= index {
		return nil
	}
	position := l.written.Load()
	l.state.Lock()
	defer l.state.Unlock()
	for l.to.index < index && l.to.position < position {
		if l.err != nil {
			return l.err
		}
		l.changed.Wait()
	}
	return nil
}
