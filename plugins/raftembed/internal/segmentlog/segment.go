package segmentlog

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

const (
	suffix    = ".segment"
	spareName = "spare"
)

// segment is a file of the log.
type segment struct {
	number uint32
	file   *os.File
}

func segmentName(number uint32) string { return fmt.Sprintf("%010d%s", number, suffix) }

// segmentNumbers returns the sorted numbers of the segments in a directory.
func segmentNumbers(dir string) ([]uint32, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var numbers []uint32
	for _, e := range entries {
		name, ok := strings.CutSuffix(e.Name(), suffix)
		if !ok {
			continue
		}
		number, err := strconv.ParseUint(name, 10, 32)
		if err != nil {
			return nil, fmt.Errorf("invalid segment name %s", filepath.Join(dir, e.Name()))
		}
		numbers = append(numbers, uint32(number))
	}
	slices.Sort(numbers)
	for i, number := range numbers {
		if number != numbers[0]+uint32(i) {
			return nil, corruptionError(dir, segmentName(numbers[0]+uint32(i)), "is missing")
		}
	}
	return numbers, nil
}

// corruptionError describes data loss that only the operator can repair.
func corruptionError(dir, name, what string) error {
	return fmt.Errorf("%s %s: entries that this node has acknowledged are lost; "+
		"restore the directory from a backup, or remove the node from the cluster and add it again with an empty directory",
		filepath.Join(dir, name), what)
}

func (l *Log) active() *segment { return l.segments[len(l.segments)-1] }

// beginSegment starts a new segment, which repeats the stable store's values.
func (l *Log) beginSegment(number uint32) error {
	b := seal(appendBegin(begin(nil), l.end), 0, number, kindBegin, 0)
	for _, key := range slices.Sorted(maps.Keys(l.values)) {
		start := len(b)
		b = seal(appendValue(begin(b), []byte(key), l.values[key]), start, number, kindValue, 0)
	}
	s, err := l.takeSpare(number, b)
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.segments = append(l.segments, s)
	l.moveEnd(uint32(len(b)))
	l.settle(l.mark())
	return nil
}

// dropSegments retires the segments before the first entry.
func (l *Log) dropSegments() error {
	needed := l.active().number
	if len(l.positions) > 0 {
		needed = l.positions[0].segment
	}
	l.mu.Lock()
	n := int(needed - l.segments[0].number)
	dropped := slices.Clone(l.segments[:n])
	l.segments = slices.Delete(l.segments, 0, n)
	l.mu.Unlock()
	l.busy.Lock() // the flusher may still be syncing one of these files
	defer l.busy.Unlock()
	for _, s := range dropped {
		if err := l.retire(s); err != nil {
			return err
		}
	}
	return nil
}

// ensureSpare prepares a file to become the next segment. It writes the blocks instead of
// just reserving them, because the first write to a reserved block changes file system
// metadata, and each sync would then wait for the journal.
func (l *Log) ensureSpare() error {
	l.spareMu.Lock()
	defer l.spareMu.Unlock()
	if l.spare {
		return nil
	}
	file, err := os.OpenFile(l.path(spareName), os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(zero(file, 0, l.options.SegmentBytes), file.Sync(), file.Close()); err != nil {
		return err
	}
	l.spare = true
	return nil
}

// takeSpare writes content to the spare file and durably renames it to the given segment.
func (l *Log) takeSpare(number uint32, content []byte) (*segment, error) {
	if err := l.ensureSpare(); err != nil {
		return nil, err
	}
	l.spareMu.Lock()
	defer l.spareMu.Unlock()
	file, err := os.OpenFile(l.path(spareName), os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	if _, err = file.WriteAt(content, 0); err == nil {
		err = file.Sync()
	}
	if err == nil {
		err = os.Rename(l.path(spareName), l.path(segmentName(number)))
	}
	if err == nil {
		l.spare = false
		err = l.dir.Sync()
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return &segment{number, file}, nil
}

// retire either deletes a segment's file or keeps it as the spare. The file makes a good
// spare because its blocks are already written.
func (l *Log) retire(s *segment) error {
	l.spareMu.Lock()
	defer l.spareMu.Unlock()
	info, err := s.file.Stat()
	if err = errors.Join(err, s.file.Close()); err != nil {
		return err
	}
	if l.spare || info.Size() != l.options.SegmentBytes {
		return os.Remove(l.path(segmentName(s.number)))
	}
	if err := os.Rename(l.path(segmentName(s.number)), l.path(spareName)); err != nil {
		return err
	}
	l.spare = true
	return l.dir.Sync() // the rename must be durable before the file is overwritten
}

func zero(f *os.File, from, to int64) error {
	zeros := make([]byte, min(1<<20, max(to-from, 0)))
	for from < to {
		n, err := f.WriteAt(zeros[:min(int64(len(zeros)), to-from)], from)
		if err != nil {
			return err
		}
		from += int64(n)
	}
	return nil
}
