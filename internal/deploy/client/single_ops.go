package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/core/sample"
)

// openWithin bounds the opening of a store or session.
const openWithin = 30 * time.Second

// Store is a store that a plugin has opened for this client. Its sessions have a method
// for every optional operation. A method fails if the plugin does not support the
// operation.
type Store struct {
	grace  time.Duration
	stall  time.Duration // how long Clean may make no progress
	stream driverpb.Driver_ConverseClient
	hangUp context.CancelFunc
	ids    atomic.Int64
	opened atomic.Int32
	tell   func(Operation) // the observer; may be nil

	sending sync.Mutex
	mu      sync.Mutex
	waiting map[int64]chan *driverpb.Outcome
	ended   chan struct{}
	why     error // set before the channel `ended` is closed
}

// Open asks the plugin to open a store.
func (c *Client) Open(ctx context.Context, setup driver.Setup) (*Store, error) {
	document, err := json.Marshal(c.forDriver(setup))
	if err != nil {
		return nil, err
	}
	talking, hangUp := context.WithCancel(context.WithoutCancel(ctx))
	stream, err := c.rpc.Converse(talking)
	if err != nil {
		hangUp()
		return nil, err
	}
	s := &Store{
		grace: c.grace, stall: max(cleanStall, setup.Timeout), stream: stream, hangUp: hangUp,
		waiting: map[int64]chan *driverpb.Outcome{}, ended: make(chan struct{}),
	}
	go s.listen()
	ctx, cancel := context.WithTimeout(ctx, openWithin+c.grace)
	defer cancel()
	_, err = s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_OPEN_STORE, SetupJson: document, TimeoutNs: int64(openWithin)})
	if err != nil {
		s.HangUp()
		return nil, err
	}
	return s, nil
}

// listen delivers each outcome to the caller that waits for it.
func (s *Store) listen() {
	for {
		outcome, err := s.stream.Recv()
		if err != nil {
			s.why = fmt.Errorf("lost the connection to the plugin: %s", status.Convert(err).Message())
			close(s.ended)
			return
		}
		s.mu.Lock()
		to := s.waiting[outcome.Id]
		if outcome.Last {
			delete(s.waiting, outcome.Id)
		}
		s.mu.Unlock()
		if to == nil {
			continue // the caller has stopped waiting
		}
		select {
		case to <- outcome:
		case <-s.stream.Context().Done():
		}
		if outcome.Last {
			close(to)
		}
	}
}

// send sends an instruction and returns the channel for its outcomes.
func (s *Store) send(i *driverpb.Instruction) (<-chan *driverpb.Outcome, error) {
	i.Id = s.ids.Add(1)
	outcomes := make(chan *driverpb.Outcome, 16)
	s.mu.Lock()
	s.waiting[i.Id] = outcomes
	s.mu.Unlock()
	s.sending.Lock()
	defer s.sending.Unlock()
	defer time.AfterFunc(s.grace, s.hangUp).Stop() // Send blocks if the plugin does not read
	return outcomes, s.stream.Send(i)
}

// ask executes an instruction and reports it to the observer.
func (s *Store) ask(ctx context.Context, i *driverpb.Instruction) (*driverpb.Outcome, error) {
	from := time.Now()
	outcome, err := s.exchange(ctx, i)
	s.observed(i, outcome, err, from)
	return outcome, err
}

// exchange sends an instruction and waits for its outcome. If ctx ends, it cancels the
// instruction in the plugin and waits up to CancelWithin for the outcome.
func (s *Store) exchange(ctx context.Context, i *driverpb.Instruction) (*driverpb.Outcome, error) {
	i.Cancelled = ctx.Err() != nil
	outcomes, err := s.send(i)
	if err != nil {
		<-s.ended
		return nil, s.why
	}
	stopped := ctx.Done()
	var late <-chan time.Time
	for {
		select {
		case outcome := <-outcomes:
			if i.Verb == driverpb.Instruction_VERB_CLEAN && !outcome.Last {
				driver.ReportProgress(ctx)
				continue
			}
			return outcome, failureOf(outcome)
		case <-s.ended:
			return nil, s.why
		case <-stopped:
			stopped, late = nil, time.After(CancelWithin)
			if _, err := s.send(&driverpb.Instruction{Verb: driverpb.Instruction_VERB_CANCEL, Target: i.Id}); err != nil {
				return nil, err
			}
		case <-late:
			return nil, ErrDeaf
		}
	}
}

// CancelWithin is how soon a driver must return from an operation whose context has ended.
const CancelWithin = 10 * time.Second

// ErrDeaf is the error of an operation whose driver ignored the cancellation of its
// context.
var ErrDeaf = fmt.Errorf("the driver did not return within %v after its context ended", CancelWithin)

func failureOf(o *driverpb.Outcome) error {
	switch class := sample.Status(o.Status); {
	case o.Status == int32(sample.OK):
		return nil
	case int32(class) != o.Status || !class.Known(): // the conversion may have truncated the status
		return fmt.Errorf("the operation ended with the unknown status %d: %s", o.Status, o.Error)
	default:
		return driver.Classed(class, errors.New(o.Error))
	}
}

// keyOf returns the single key that an outcome must contain.
func keyOf(o *driverpb.Outcome, err error) (string, error) {
	if err == nil && len(o.Keys) != 1 {
		err = fmt.Errorf("the plugin returned %d keys, want only the key that it created", len(o.Keys))
	}
	if err != nil {
		return "", err
	}
	return o.Keys[0], nil
}

// end executes an instruction that closes a session or the store. Those calls have no
// context, so the grace period limits them.
func (s *Store) end(i *driverpb.Instruction) error {
	ctx, cancel := context.WithTimeout(context.Background(), s.grace)
	defer cancel()
	_, err := s.ask(ctx, i)
	if errors.Is(err, ErrDeaf) {
		return fmt.Errorf("the driver did not close a session or the store within %v", s.grace+CancelWithin)
	}
	return err
}

// Session opens a session.
func (s *Store) Session(ctx context.Context) (*Session, error) {
	ctx, cancel := context.WithTimeout(ctx, openWithin+s.grace)
	defer cancel()
	opened := &Session{store: s, number: s.opened.Add(1) - 1}
	_, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_OPEN_SESSION, Session: opened.number, TimeoutNs: int64(openWithin)})
	return opened, err
}

// Close closes the store in the plugin.
func (s *Store) Close() error {
	return s.end(&driverpb.Instruction{Verb: driverpb.Instruction_VERB_CLOSE_STORE})
}

// HangUp ends the stream, which closes the store and any open sessions.
func (s *Store) HangUp() {
	s.sending.Lock()
	_ = s.stream.CloseSend() // the call ends in any case
	s.sending.Unlock()
	select {
	case <-s.ended:
	case <-time.After(openWithin):
		s.hangUp()
		<-s.ended
	}
	s.hangUp()
}
