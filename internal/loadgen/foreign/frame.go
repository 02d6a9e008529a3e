package foreign

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
)

// The kinds of frames.
const (
	documents  = 1 // a JSON request or response
	operations = 2 // operations to execute, or their results
	changes    = 3 // watch events
	incidents  = 4 // a session incident, in JSON
)

// Operation codes that frames use in addition to those of core/sample.
const (
	opNothing                   = sample.Op(0)
	opGetVersion                = sample.Op(129)
	opCreateEphemeralSequential = sample.Op(130)
	opSync                      = sample.Op(131)
	opAwaitPresent              = sample.Op(132)
	opAwaitAbsent               = sample.Op(133)
)

// Header sizes of a frame and of its parts, in bytes.
const (
	frameHead     = 4 + 1         // length of the rest, kind
	operationHead = 1 + 2 + 4 + 8 // operation, lengths of key and value, intended start
	resultHead    = 1 + 8 + 8 + 4 // status, start, latency, length of the data
	changeHead    = 1 + 4 + 2 + 4 // type, changes missed before, length of key and value
	memberHead    = 2 + 4         // a key of a transaction: lengths of key and value
)

// largest is the maximum size of a frame's body, in bytes.
const largest = 64 << 20

var order = binary.BigEndian

// appendOperation appends an operation. The argument `at` is the intended start on the
// driver's clock, or 0 to start immediately.
func appendOperation(to []byte, op sample.Op, at int64, key, value []byte) []byte {
	to = append(to, byte(op))
	to = order.AppendUint16(to, uint16(len(key)))
	to = order.AppendUint32(to, uint32(len(value)))
	to = order.AppendUint64(to, uint64(at))
	to = append(to, key...)
	return append(to, value...)
}

// appendMember appends a key of a transaction with its value.
func appendMember(to, key, value []byte) []byte {
	to = order.AppendUint16(to, uint16(len(key)))
	to = order.AppendUint32(to, uint32(len(value)))
	to = append(to, key...)
	return append(to, value...)
}

// result is the result of one operation, timed on the driver's clock.
type result struct {
	status  sample.Status
	start   int64
	latency time.Duration
	data    []byte // the data that was read, or the error text
}

var errShort = errors.New("the frame is truncated")

// cutResult decodes the first result in body, and returns the rest of body.
func cutResult(body []byte) (r result, rest []byte, err error) {
	if len(body) < resultHead {
		return r, nil, errShort
	}
	size := uint64(order.Uint32(body[17:]))
	rest = body[resultHead:]
	if uint64(len(rest)) < size {
		return r, nil, errShort
	}
	r = result{
		status: sample.Status(body[0]), start: int64(order.Uint64(body[1:])), latency: time.Duration(order.Uint64(body[9:])), data: rest[:size:size],
	}
	switch {
	case r.status > sample.Other:
		return r, nil, fmt.Errorf("unknown status %d", body[0])
	case r.latency < 0 || r.start < 0:
		return r, nil, fmt.Errorf("invalid timing: an operation began at %d and took %d ns", r.start, int64(r.latency))
	}
	return r, rest[size:], nil
}

// changeTypes maps wire codes to watch event types.
var changeTypes = [...]driver.WatchType{driver.Created, driver.Changed, driver.Deleted}

// cutChange decodes the first watch event in body, and returns the rest of body.
func cutChange(body []byte) (e driver.WatchEvent, rest []byte, err error) {
	if len(body) < changeHead {
		return e, nil, errShort
	}
	key, value := uint64(order.Uint16(body[5:])), uint64(order.Uint32(body[7:]))
	rest = body[changeHead:]
	if uint64(len(rest)) < key+value {
		return e, nil, errShort
	}
	if int(body[0]) >= len(changeTypes) {
		return e, nil, fmt.Errorf("unknown event type %d", body[0])
	}
	e = driver.WatchEvent{Type: changeTypes[body[0]], Missed: int(order.Uint32(body[1:])), Key: string(rest[:key])}
	if e.Type != driver.Deleted {
		e.Value = bytes.Clone(rest[key : key+value])
	}
	return e, rest[key+value:], nil
}
