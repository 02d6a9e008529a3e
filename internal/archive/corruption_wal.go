package archive

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
)

// The latest commits are in SQLite's write-ahead log (the -wal file). SQLite reads the log
// up to the first invalid frame and treats the rest as stale, so corruption silently
// discards committed runs. The frames after the invalid frame are still in the file, and
// this code counts them.

const (
	logHeader   = 32
	frameHeader = 24
)

// logDamage describes corruption in a write-ahead log.
type logDamage struct {
	header bool  // the header is invalid, so the whole log is unreadable
	lost   int64 // transactions committed in or after the first corrupt frame
	last   bool  // the last transaction is incomplete
}

func (d logDamage) String() string {
	switch {
	case d.header:
		return "the write-ahead log has a corrupt header and cannot be read"
	case d.lost == 1:
		return "the write-ahead log is corrupt: 1 transaction is lost"
	case d.lost > 1:
		return fmt.Sprintf("the write-ahead log is corrupt: %d transactions are lost", d.lost)
	case d.last:
		return "the last transaction in the write-ahead log is incomplete or corrupt"
	}
	return ""
}

// lostSome describes the lost transactions, or returns "" if no loss is certain.
func (d logDamage) lostSome() string {
	if d.last {
		return ""
	}
	return d.String()
}

// readLog checks the write-ahead log of the archive at path. Another process may be
// writing the log, so it reports corruption only if two consecutive scans agree.
func readLog(path string) (logDamage, error) {
	name := resolveLinks(path) + "-wal"
	before, err := scanLog(name)
	for before != (logDamage{}) && err == nil {
		var again logDamage
		again, err = scanLog(name)
		if again == before {
			return again, err
		}
		before = again
	}
	return logDamage{}, err
}

func scanLog(name string) (found logDamage, err error) {
	f, err := os.Open(name)
	if errors.Is(err, os.ErrNotExist) {
		return found, nil
	}
	if err != nil {
		return found, err
	}
	defer f.Close()
	in := bufio.NewReaderSize(f, 1<<16)
	var header [logHeader]byte
	if _, err := io.ReadFull(in, header[:]); err != nil {
		return found, unlessEnded(err) // nothing was written yet
	}
	var order binary.ByteOrder = binary.LittleEndian
	magic, pageSize := binary.BigEndian.Uint32(header[:]), binary.BigEndian.Uint32(header[8:])
	if magic&1 == 1 { // the lowest bit gives the checksums' byte order
		order = binary.BigEndian
	}
	var sum checksum
	sum.add(order, header[:24])
	if magic&^1 != 0x377f0682 || pageSize < 512 || pageSize > 1<<16 || !sum.is(header[24:]) {
		_, err := in.ReadByte()
		found.header = err == nil
		return found, unlessEnded(err)
	}
	frame := make([]byte, frameHeader+pageSize)
	whole := true       // every frame so far is valid
	finished := true    // the last valid frame ends a transaction
	commits := int64(0) // 1 if the first invalid frame is a commit
	for {
		if _, err := io.ReadFull(in, frame); err != nil {
			found.last = found.last || !finished && found.lost == 0
			return found, unlessEnded(err)
		}
		ours := string(frame[8:16]) == string(header[16:24]) // a frame left from an earlier log has other salts
		commit := int64(0)
		if binary.BigEndian.Uint32(frame[4:]) != 0 { // only a commit frame states the size of the database
			commit = 1
		}
		switch {
		case whole:
			sum.add(order, frame[:8])
			sum.add(order, frame[frameHeader:])
			whole = ours && sum.is(frame[16:24])
			if whole {
				finished = commit > 0
				continue
			}
			found.last, commits = ours, commit
		case ours:
			if found.last { // another frame follows, so the invalid frame was not a torn write
				found.last, found.lost = false, commits
			}
			found.lost += commit
		}
	}
}

func unlessEnded(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil
	}
	return err
}

// checksum is SQLite's write-ahead log checksum, which is cumulative across frames.
type checksum [2]uint32

func (c *checksum) add(order binary.ByteOrder, data []byte) {
	for ; len(data) >= 8; data = data[8:] {
		c[0] += order.Uint32(data) + c[1]
		c[1] += order.Uint32(data[4:]) + c[0]
	}
}

func (c *checksum) is(stored []byte) bool {
	return c[0] == binary.BigEndian.Uint32(stored) && c[1] == binary.BigEndian.Uint32(stored[4:])
}
