package segmentlog

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"

	"github.com/hashicorp/raft"
	"golang.org/x/sys/unix"
)

func (l *Log) open() error {
	if err := os.MkdirAll(l.dirPath, 0o700); err != nil {
		return err
	}
	var err error
	if l.dir, err = os.Open(l.dirPath); err != nil {
		return err
	}
	if err := unix.Flock(int(l.dir.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return fmt.Errorf("%s is in use: %w", l.dirPath, err)
	}
	if info, err := os.Stat(l.path(spareName)); err == nil {
		l.spare = info.Size() == l.options.SegmentBytes
	}
	numbers, err := segmentNumbers(l.dirPath)
	if err != nil {
		return err
	}
	if len(numbers) == 0 {
		return l.beginSegment(1)
	}
	for _, number := range numbers {
		if err := l.load(number, number == numbers[len(numbers)-1]); err != nil {
			return err
		}
	}
	return l.dropSegments()
}

// load replays a segment.
func (l *Log) load(number uint32, last bool) error {
	name := segmentName(number)
	file, err := os.OpenFile(l.path(name), os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	l.segments = append(l.segments, &segment{number, file})
	content, err := os.ReadFile(l.path(name))
	if err != nil {
		return err
	}
	end, err := l.replay(content, number)
	if err != nil {
		return err
	}
	l.moveEnd(uint32(end))
	if !last {
		return nil
	}
	if isCorrupt(content, end, number) {
		return corruptionError(l.dirPath, name, fmt.Sprintf("is corrupt at byte %d", end))
	}
	// The remaining bytes belong to a write that was never acknowledged. Zero them, so
	// that they cannot reappear after a shorter record is written over them.
	if len(bytes.TrimLeft(content[end:], "\x00")) > 0 {
		if err := zero(file, int64(end), int64(len(content))); err != nil {
			return err
		}
	}
	// The writes of a killed process may still be only in the page cache.
	return l.flush()
}

// replay applies a segment's records and returns their end offset.
func (l *Log) replay(content []byte, number uint32) (end int, err error) {
	for {
		r, size, ok := readRecord(content[end:], number)
		if !ok && end == 0 {
			return 0, corruptionError(l.dirPath, segmentName(number), "has no valid first record")
		}
		if !ok {
			return end, nil
		}
		if (end == 0) != (r.kind == kindBegin) { // the first record must be a kindBegin, and no other may be
			return 0, errMalformed
		}
		if err := l.replayRecord(r, position{number, uint32(end), uint32(size)}); err != nil {
			return 0, err
		}
		end += size
	}
}

// replayRecord applies one record.
func (l *Log) replayRecord(r record, p position) error {
	switch r.kind {
	case kindBegin:
		version, previousEnd, err := readBegin(r.payload)
		if err != nil {
			return err
		}
		if version != format {
			return fmt.Errorf("%s has unsupported format %d, want %d", l.path(segmentName(p.segment)), version, format)
		}
		if len(l.segments) > 1 && previousEnd != l.end {
			return corruptionError(l.dirPath, segmentName(p.segment-1), fmt.Sprintf("is corrupt at byte %d", l.end))
		}
	case kindEntry:
		var log raft.Log
		if err := readEntry(r.payload, &log); err != nil {
			return err
		}
		if len(l.positions) > 0 && log.Index != l.last()+1 {
			return corruptionError(l.dirPath, segmentName(p.segment), fmt.Sprintf("has entry %d after %d", log.Index, l.last()))
		}
		l.add(log.Index, p)
	case kindBounds:
		first, last, err := readBounds(r.payload)
		if err != nil {
			return err
		}
		l.keep(first, last)
	case kindValue:
		key, value, err := readValue(r.payload)
		if err != nil {
			return err
		}
		l.values[string(key)] = bytes.Clone(value)
	}
	return nil
}

// isCorrupt reports whether the invalid data at the offset `end` is corruption rather than
// a torn write. It is corruption if a later record says that this offset was already
// durable. The mere presence of a later record proves nothing, because any part of a torn
// write may be missing, not just its end.
func isCorrupt(content []byte, end int, number uint32) bool {
	for at := end + alignment; at+headSize <= len(content); at += alignment {
		synced := int64(binary.LittleEndian.Uint32(content[at+8:]))
		if synced <= int64(end) || synced > int64(at) {
			continue
		}
		if _, _, ok := readRecord(content[at:], number); ok {
			return true
		}
	}
	return false
}
