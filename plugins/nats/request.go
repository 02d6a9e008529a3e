package nats

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
)

// The requests in this file are the ones that JetStream clients send for the key-value
// API, without the client library's retries and timers.

const (
	leaderGet = "$JS.API.STREAM.MSG.GET." + stream
	directGet = "$JS.API.DIRECT.GET." + stream + "."
)

// A message marks a key as deleted if its header `operation` has the value `deletion`.
const (
	operation = "KV-Operation"
	deletion  = "DEL"
)

// subject returns the subject that stores a key. NATS separates subject tokens with dots,
// which keys may contain, so dots and slashes are swapped.
func subject(key []byte) string {
	text := append([]byte(subjects), key[1:]...)
	swap(text[len(subjects):])
	return string(text)
}

// keyOf is the inverse of subject.
func keyOf(subject string) string {
	text := []byte(subject[len(subjects)-1:])
	swap(text)
	return string(text)
}

func swap(text []byte) {
	for i, c := range text {
		switch c {
		case '/':
			text[i] = '.'
		case '.':
			text[i] = '/'
		}
	}
}

// entry is the state of a key in the bucket.
type entry struct {
	value    []byte
	revision uint64 // revision of the last change; 0 if the key was never written
	present  bool
}

func newEntry(revision uint64, header nats.Header, value []byte) entry {
	gone := header.Get(operation) != "" || header.Get(jetstream.MarkerReasonHeader) != ""
	return entry{value: value, revision: revision, present: !gone}
}

// read reads a key from any replica, so the result may be stale.
func (s *session) read(ctx context.Context, subject string) (entry, error) {
	resp, err := s.conn.RequestWithContext(ctx, directGet+subject, nil)
	if err != nil {
		return entry{}, err
	}
	switch status := resp.Header.Get("Status"); status {
	case "":
	case "404":
		return entry{}, nil
	default:
		return entry{}, fmt.Errorf("the server returned status %s %s", status, resp.Header.Get("Description"))
	}
	revision, err := strconv.ParseUint(resp.Header.Get(jetstream.SequenceHeader), 10, 64)
	return newEntry(revision, resp.Header, resp.Data), err
}

// readLeader reads a key from the stream's leader.
func (s *session) readLeader(ctx context.Context, subject string) (entry, error) {
	request, err := json.Marshal(map[string]string{"last_by_subj": subject})
	if err != nil {
		return entry{}, err
	}
	resp, err := s.conn.RequestWithContext(ctx, leaderGet, request)
	if err != nil {
		return entry{}, err
	}
	var found struct {
		Message struct {
			Revision uint64 `json:"seq"`
			Header   []byte `json:"hdrs"`
			Value    []byte `json:"data"`
		} `json:"message"`
		Error *jetstream.APIError `json:"error"`
	}
	if err := json.Unmarshal(resp.Data, &found); err != nil {
		return entry{}, err
	}
	switch {
	case found.Error == nil:
	case found.Error.ErrorCode == jetstream.JSErrCodeMessageNotFound:
		return entry{}, nil
	default:
		return entry{}, found.Error
	}
	var header nats.Header
	if len(found.Message.Header) > 0 {
		if header, err = nats.DecodeHeadersMsg(found.Message.Header); err != nil {
			return entry{}, err
		}
	}
	return newEntry(found.Message.Revision, header, found.Message.Value), nil
}

// errChanged means that a conditional write failed because the key's revision has changed.
var errChanged = errors.New("the key's revision has changed")

// onRevision makes a write conditional on the key's revision. Revision 0 means that the
// key was never written.
func onRevision(message *nats.Msg, revision uint64) *nats.Msg {
	if message.Header == nil {
		message.Header = nats.Header{}
	}
	message.Header.Set(jetstream.ExpectedLastSubjSeqHeader, strconv.FormatUint(revision, 10))
	return message
}

// written is a stream's acknowledgement of a published message.
type written struct {
	Revision uint64              `json:"seq"`
	Value    string              `json:"val"` // new value, if the message incremented a counter
	Error    *jetstream.APIError `json:"error"`
}

// publish sends a message to a stream and waits for the acknowledgement.
func (s *session) publish(ctx context.Context, message *nats.Msg) (written, error) {
	resp, err := s.conn.RequestMsgWithContext(ctx, message)
	if err != nil {
		return written{}, err
	}
	var ack written
	if err := json.Unmarshal(resp.Data, &ack); err != nil {
		return written{}, err
	}
	switch {
	case ack.Error == nil:
		return ack, nil
	case ack.Error.ErrorCode == jetstream.JSErrCodeStreamWrongLastSequence, ack.Error.ErrorCode == jetstream.JSErrCodeStreamWrongLastSequenceConstant:
		return written{}, errChanged
	}
	return written{}, ack.Error
}

// write sends a change, and returns its revision.
func (s *session) write(ctx context.Context, message *nats.Msg) (uint64, error) {
	ack, err := s.publish(ctx, message)
	return ack.Revision, err
}

// writeAll publishes messages as one atomic batch.
func (s *session) writeAll(ctx context.Context, messages []*nats.Msg) error {
	batch := nats.NewInbox()[len(nats.InboxPrefix):] // a unique ID
	last := len(messages) - 1
	for i, message := range messages {
		message.Header.Set("Nats-Batch-Id", batch)
		message.Header.Set("Nats-Batch-Sequence", strconv.Itoa(i+1))
		if i == last {
			message.Header.Set("Nats-Batch-Commit", "1")
		} else if err := s.conn.PublishMsg(message); err != nil {
			return err
		}
	}
	_, err := s.write(ctx, messages[last])
	return err
}

// unreachable lists the errors that mean that no server could be reached.
var unreachable = []error{
	nats.ErrNoResponders, nats.ErrDisconnected, nats.ErrConnectionClosed, nats.ErrConnectionReconnecting,
	nats.ErrReconnectBufExceeded, nats.ErrNoServers, nats.ErrStaleConnection,
}

func classify(err error) error {
	for _, e := range unreachable {
		if errors.Is(err, e) {
			return driver.Classed(driver.Unavailable, err)
		}
	}
	if outOfSpace(err) {
		return driver.Classed(driver.Other, fmt.Errorf("%w: %w", driver.ErrNoSpace, err))
	}
	var apiErr *jetstream.APIError
	if errors.As(err, &apiErr) && apiErr.Code == statusUnavailable { // for example, there is no leader
		return driver.Classed(driver.Unavailable, err)
	}
	return err
}
