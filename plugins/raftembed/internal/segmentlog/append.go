package segmentlog

import (
	"fmt"

	"github.com/hashicorp/raft"
)

// keptBuffer is the size of the largest buffer that is reused for the next append.
const keptBuffer = 4 << 20

// StoreLog appends an entry, durably.
func (l *Log) StoreLog(log *raft.Log) error { return l.StoreLogs([]*raft.Log{log}) }

// StoreLogs appends entries, durably.
//
// A gap after the last entry means that the node has installed a snapshot from the leader.
// The entries before the gap are then obsolete and are deleted, so the log never has gaps.
// Because Log handles this itself, it does not implement raft.MonotonicLogStore.
func (l *Log) StoreLogs(logs []*raft.Log) error {
	l.writing.Lock()
	defer l.writing.Unlock()
	if err := l.append(logs); err != nil {
		return err
	}
	return l.commit()
}

// Write appends entries without waiting until they are durable; use Wait for that. The
// entries can be read immediately.
func (l *Log) Write(logs []*raft.Log) error {
	l.writing.Lock()
	defer l.writing.Unlock()
	if err := l.append(logs); err != nil {
		return err
	}
	if l.options.NoSync {
		return l.commit()
	}
	l.wantFlush()
	return nil
}

func (l *Log) append(logs []*raft.Log) error {
	if len(logs) == 0 {
		return nil
	}
	if len(l.positions) > 0 && logs[0].Index > l.last()+1 {
		if err := l.appendBounds(logs[0].Index, 0); err != nil { // an empty range, which deletes all entries
			return err
		}
	}
	next, size := logs[0].Index, 0
	if len(l.positions) > 0 {
		next = l.last() + 1
	}
	for _, log := range logs {
		if log.Index != next {
			return fmt.Errorf("segmentlog: cannot append entry %d, the next index is %d", log.Index, next)
		}
		next++
		size += entrySize(log)
	}
	if err := l.reserve(size); err != nil {
		return err
	}
	at := l.end
	number := l.active().number
	stamp := l.stamp()
	for _, log := range logs {
		start := len(l.buffer)
		l.buffer = seal(appendEntry(begin(l.buffer), log), start, number, kindEntry, stamp)
	}
	if err := l.write(); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, log := range logs {
		size := uint32(entrySize(log))
		l.add(log.Index, position{number, at, size})
		l.recent.add(log)
		at += size
	}
	return nil
}

// DeleteRange deletes entries at either end of the log, durably.
func (l *Log) DeleteRange(from, to uint64) error {
	l.writing.Lock()
	defer l.writing.Unlock()
	if len(l.positions) == 0 || to < l.first || from > l.last() || from > to {
		return nil
	}
	first, last := l.first, l.last()
	switch {
	case from <= first:
		first = to + 1
	case to >= last:
		last = from - 1
	default:
		return fmt.Errorf("segmentlog: cannot delete entries %d to %d from the middle of the log, which holds entries %d to %d", from, to, first, last)
	}
	if err := l.appendBounds(first, last); err != nil {
		return err
	}
	if err := l.commit(); err != nil {
		return err
	}
	return l.dropSegments()
}

func (l *Log) appendBounds(first, last uint64) error {
	if err := l.reserve(paddedSize(16)); err != nil { // the payload is two 8-byte indexes
		return err
	}
	l.buffer = seal(appendBounds(begin(l.buffer), first, last), 0, l.active().number, kindBounds, l.stamp())
	if err := l.write(); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.keep(first, last)
	return nil
}

// reserve empties the buffer, and starts a new segment if size bytes do not fit in the
// current one.
func (l *Log) reserve(size int) error {
	if err := l.failed(); err != nil {
		return err
	}
	if size > maxRecord {
		return fmt.Errorf("segmentlog: append of %d bytes is too large", size)
	}
	l.buffer = l.buffer[:0]
	if cap(l.buffer) > keptBuffer {
		l.buffer = nil
	}
	if int64(l.end)+int64(size) <= l.options.SegmentBytes {
		return nil
	}
	if err := l.flush(); err != nil {
		return err
	}
	if err := l.beginSegment(l.active().number + 1); err != nil {
		return l.fail(err)
	}
	return nil
}

// write writes the buffer after the last record.
func (l *Log) write() error {
	if _, err := l.active().file.WriteAt(l.buffer, int64(l.end)); err != nil {
		return l.fail(err)
	}
	before := l.end
	l.moveEnd(before + uint32(len(l.buffer)))
	// Prepare the next segment in the background once this one is half full.
	if half := uint32(l.options.SegmentBytes / 2); before <= half && l.end > half {
		l.tasks.Go(func() { _ = l.ensureSpare() }) // on failure, takeSpare tries again and reports the error
	}
	return nil
}

// commit syncs the written records, unless NoSync is set.
func (l *Log) commit() error {
	if l.options.NoSync {
		l.settle(l.mark())
		return nil
	}
	return l.flush()
}

func (l *Log) flush() error {
	if err := l.syncSegment(l.active().file); err != nil {
		return l.fail(err)
	}
	l.settle(l.mark())
	return nil
}

func (l *Log) moveEnd(end uint32) {
	l.end = end
	l.written.Store(l.mark().position)
}

// mark returns the end of the written records.
func (l *Log) mark() mark {
	return mark{uint64(l.active().number)<<32 | uint64(l.end), l.last()}
}

// stamp returns the durable offset to store in a new record's header.
func (l *Log) stamp() uint32 {
	if l.options.NoSync {
		return 0
	}
	return uint32(l.durable().position) // a rollover syncs, so the position is in the current segment
}
