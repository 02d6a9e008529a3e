package raftstore

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"
)

// A frame is a four-byte little-endian length followed by that many bytes. A request frame
// holds one byte of flags, an eight-byte little-endian timeout in nanoseconds, and a
// command. A response frame holds a result. See plugins/raftembed/protocol.md.
const (
	maxFrame      = 64 << 20
	frameHead     = 4 // length
	requestHead   = 9 // flags and timeout
	flagForwarded = 1 // set by a node that forwards a request to the presumed leader
)

// errFrame usually means that the peer speaks another protocol.
var errFrame = errors.New("invalid frame")

// readFrame reads a frame into b, which grows as needed.
func readFrame(r *bufio.Reader, b []byte) ([]byte, error) {
	var head [frameHead]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return b, err
	}
	size := binary.LittleEndian.Uint32(head[:])
	if size > maxFrame {
		return b, fmt.Errorf("%w of %d bytes", errFrame, size)
	}
	if uint32(cap(b)) < size {
		b = make([]byte, size)
	}
	b = b[:size]
	_, err := io.ReadFull(r, b)
	return b, err
}

// beginFrame and endFrame build a frame in b.
func beginFrame(b []byte) []byte { return append(b[:0], 0, 0, 0, 0) }

func endFrame(b []byte) []byte {
	binary.LittleEndian.PutUint32(b, uint32(len(b)-frameHead))
	return b
}

// appendRequest builds the frame of a request in b.
func appendRequest(b []byte, c *command, flags byte, timeout time.Duration) []byte {
	b = append(beginFrame(b), flags)
	b = binary.LittleEndian.AppendUint64(b, uint64(timeout))
	return endFrame(appendCommand(b, c))
}

// readRequest decodes the content of a request frame. The command's slices point into b.
func readRequest(b []byte) (c command, flags byte, timeout time.Duration, err error) {
	if len(b) < requestHead {
		return c, 0, 0, errCommand
	}
	c, _, err = readCommand(b[requestHead:])
	return c, b[0], time.Duration(binary.LittleEndian.Uint64(b[1:])), err
}

// appendResponse builds the frame of a result in b.
func appendResponse(b []byte, r *result) []byte { return endFrame(appendResult(beginFrame(b), r)) }
