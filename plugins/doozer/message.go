package doozer

import (
	"encoding/binary"
	"fmt"
	"math"

	"google.golang.org/protobuf/encoding/protowire"
)

// This file implements the subset of Doozer's published protocol that the driver uses. See
// doc/proto.md and server/msg.proto in github.com/ha/doozerd.

// verb is the type of a request.
type verb uint64

const (
	verbGet    verb = 1
	verbSet    verb = 2
	verbDel    verb = 3
	verbRev    verb = 5
	verbWait   verb = 6
	verbGetdir verb = 14
)

// Special revision values.
const (
	absent  = 0             // the file does not exist
	clobber = -1            // write unconditionally
	latest  = math.MinInt64 // omit the field, which selects the current revision
)

type request struct {
	verb   verb
	path   []byte
	value  []byte // only for verbSet
	rev    int64
	offset int // only for verbGetdir
}

// tag identifies a request. It is constant, because a connection has only one request in
// flight.
const tag = 1

// frame appends the request in wire format, preceded by its length in four bytes.
func (r request) frame(b []byte) []byte {
	b = r.append(append(b, 0, 0, 0, 0))
	binary.BigEndian.PutUint32(b, uint32(len(b)-4))
	return b
}

func (r request) append(b []byte) []byte {
	number := func(field protowire.Number, n uint64) {
		b = protowire.AppendVarint(protowire.AppendTag(b, field, protowire.VarintType), n)
	}
	text := func(field protowire.Number, text []byte) {
		b = protowire.AppendBytes(protowire.AppendTag(b, field, protowire.BytesType), text)
	}
	number(1, tag)
	number(2, uint64(r.verb))
	if len(r.path) > 0 {
		text(4, r.path)
	}
	if r.verb == verbSet {
		text(5, r.value)
	}
	if r.verb == verbGetdir {
		number(7, uint64(r.offset))
	}
	if r.rev != latest {
		number(9, uint64(r.rev))
	}
	return b
}

// response is a decoded server response. Its slices point into the received message.
type response struct {
	tag    uint64
	flags  uint64
	rev    int64
	path   []byte
	value  []byte
	code   errorCode // 0 on success
	detail []byte    // error text, if the error code is `other`
}

// wasSet is the flag that marks a change as a write rather than a deletion.
const wasSet = 4

// parse decodes a message, skipping unknown fields.
func (r *response) parse(b []byte) error {
	*r = response{}
	for len(b) > 0 {
		field, kind, n := protowire.ConsumeTag(b)
		if n < 0 {
			return malformed(n)
		}
		b = b[n:]
		switch kind {
		case protowire.VarintType:
			var number uint64
			number, n = protowire.ConsumeVarint(b)
			r.number(field, number)
		case protowire.BytesType:
			var text []byte
			text, n = protowire.ConsumeBytes(b)
			r.text(field, text)
		default:
			n = protowire.ConsumeFieldValue(field, kind, b)
		}
		if n < 0 {
			return malformed(n)
		}
		b = b[n:]
	}
	return nil
}

func (r *response) number(field protowire.Number, number uint64) {
	switch field {
	case 1:
		r.tag = number
	case 2:
		r.flags = number
	case 3:
		r.rev = int64(number)
	case 100:
		r.code = errorCode(number)
	}
}

func (r *response) text(field protowire.Number, text []byte) {
	switch field {
	case 5:
		r.path = text
	case 6:
		r.value = text
	case 101:
		r.detail = text
	}
}

func malformed(n int) error {
	return fmt.Errorf("doozerd sent a malformed message: %w", protowire.ParseError(n))
}

// errorCode is the reason why a server rejected a request.
type errorCode uint64

const (
	readOnly     errorCode = 3
	tooLate      errorCode = 4 // the revision is no longer kept
	changed      errorCode = 5 // the file has a later revision than the request
	outOfRange   errorCode = 8
	notDirectory errorCode = 20
	noEntry      errorCode = 22
	other        errorCode = 127
)

var errorNames = map[errorCode]string{
	1: "TAG_IN_USE", 2: "UNKNOWN_VERB", readOnly: "READONLY", tooLate: "TOO_LATE", changed: "REV_MISMATCH", 6: "BAD_PATH",
	7: "MISSING_ARG", outOfRange: "RANGE", notDirectory: "NOTDIR", 21: "ISDIR", noEntry: "NOENT", other: "OTHER",
}

func (c errorCode) Error() string {
	if name, ok := errorNames[c]; ok {
		return "doozerd returned " + name
	}
	return fmt.Sprintf("doozerd returned error code %d", uint64(c))
}
