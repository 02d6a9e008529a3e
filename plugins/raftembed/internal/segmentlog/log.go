// Package segmentlog stores a Raft node's log, term and vote in append-only files. It
// implements raft.LogStore and raft.StableStore.
//
// Entries, deletions of entries and stable-store values are all appended as records to the
// last segment, and each new segment repeats the current values. So one sync of one file
// makes everything durable, and a crash always leaves a prefix of the written records.
// Once all entries of the oldest segment are deleted, its file is reused.
package segmentlog

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

var (
	// raft recognises errNotFound by its text.
	errNotFound = errors.New("not found")
	errClosed   = errors.New("segmentlog: closed")
)

// Options configures a log. The zero value selects the defaults.
type Options struct {
	SegmentBytes int64 // size of a segment; 8 MiB if 0
	NoSync       bool  // do not fsync appends
	// OnSync, if set, receives the duration of each fsync of appended entries.
	OnSync func(time.Duration)
}

// Log is an open log.
type Log struct {
	dirPath string
	dir     *os.File // holds the directory's flock
	options Options

	writing sync.Mutex // held while appending; guards the two fields below
	buffer  []byte
	end     uint32 // offset of the end of the last segment's records

	mu        sync.RWMutex // guards the fields below; writers also hold the mutex `writing`
	segments  []*segment   // oldest first
	first     uint64       // index of positions[0]
	positions []position
	recent    recent
	values    map[string][]byte

	spareMu sync.Mutex
	spare   bool // a spare file exists

	*flusher
	tasks sync.WaitGroup
}

// position locates an entry's record.
type position struct{ segment, offset, size uint32 }

// Open opens the log in a directory, creating it if necessary.
func Open(dirPath string, options Options) (*Log, error) {
	if options.SegmentBytes == 0 {
		options.SegmentBytes = 8 << 20
	}
	l := &Log{
		dirPath: dirPath, options: options,
		recent: newRecent(), values: map[string][]byte{},
		flusher: newFlusher(),
	}
	if err := l.open(); err != nil {
		return nil, fmt.Errorf("open the log: %w", errors.Join(err, l.closeFiles()))
	}
	l.tasks.Go(l.flushWanted)
	return l, nil
}

func (l *Log) path(name string) string { return filepath.Join(l.dirPath, name) }

// add appends an entry to the in-memory index.
func (l *Log) add(index uint64, p position) {
	if len(l.positions) == 0 {
		l.first = index
	}
	l.positions = append(l.positions, p)
}

// keep removes all entries from the in-memory index, except those with first <= index <= last.
func (l *Log) keep(first, last uint64) {
	// The kept entries are l.positions[from:to].
	from := min(max(first, l.first)-l.first, uint64(len(l.positions)))
	to := from
	if last >= l.first+from {
		to = min(last+1-l.first, uint64(len(l.positions)))
	}
	l.positions = slices.Delete(l.positions, int(to), len(l.positions))
	l.positions = slices.Delete(l.positions, 0, int(from))
	l.first += from
	l.recent.keep(l.first, l.first+uint64(len(l.positions)))
}

// last returns the index of the newest entry, or first-1 if the log is empty.
func (l *Log) last() uint64 { return max(l.first+uint64(len(l.positions)), 1) - 1 }

// Close closes the log. It appends a final record that marks all earlier records as
// durable, so that recovery can distinguish corruption from a torn write.
func (l *Log) Close() error {
	l.writing.Lock()
	err := l.failed()
	if errors.Is(err, errClosed) {
		l.writing.Unlock()
		return nil
	}
	if err == nil {
		err = l.flush()
	}
	if err == nil {
		err = l.appendBounds(l.first, l.last())
	}
	if err == nil {
		err = l.flush()
	}
	_ = l.fail(errClosed)
	l.writing.Unlock()

	close(l.closing)
	l.tasks.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	return errors.Join(err, l.closeFiles())
}

func (l *Log) closeFiles() error {
	var errs []error
	for _, s := range l.segments {
		errs = append(errs, s.file.Close())
	}
	l.segments = nil
	if l.dir != nil {
		errs = append(errs, l.dir.Close())
	}
	return errors.Join(errs...)
}

var _ interface {
	raft.LogStore
	raft.StableStore
} = (*Log)(nil)
