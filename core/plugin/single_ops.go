package plugin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
)

// Converse executes single instructions: in order within a session, and concurrently
// across sessions.
func (s *server) Converse(stream driverpb.Driver_ConverseServer) error {
	first, err := stream.Recv()
	if err != nil {
		return err
	}
	if first.Verb != driverpb.Instruction_VERB_OPEN_STORE {
		return status.Error(codes.InvalidArgument, "the first instruction must open the store")
	}
	setup, err := s.setup(first.SetupJson)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(stream.Context())
	c := &conversation{
		ctx: ctx, stream: stream, timeout: setup.Timeout,
		sessions: map[int32]*conversing{}, cancels: map[int64]context.CancelFunc{},
	}
	defer func() {
		cancel()
		c.close()
	}()
	if err := c.open(s.driver, setup, first); err != nil {
		c.answer(&driverpb.Outcome{Id: first.Id, Last: true}, err)
		return nil
	}
	c.answer(&driverpb.Outcome{Id: first.Id, Last: true}, nil)
	for {
		instruction, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		c.take(instruction)
	}
}

// conversation is a store and sessions that are open for one caller.
type conversation struct {
	ctx     context.Context
	stream  driverpb.Driver_ConverseServer
	store   driver.Store
	timeout time.Duration
	running sync.WaitGroup // operations
	watches sync.WaitGroup

	sending  sync.Mutex
	mu       sync.Mutex
	sessions map[int32]*conversing
	cancels  map[int64]context.CancelFunc
}

// conversing is a session with its queue of instructions. The queue is unbounded, because
// blocking the stream could hold up the cancel instruction that would unblock the session.
type conversing struct {
	session driver.Session

	mu    sync.Mutex
	queue []queued
	more  chan struct{} // holds one token while the queue is not empty
}

// put adds an instruction.
func (c *conversing) put(next queued) {
	c.mu.Lock()
	c.queue = append(c.queue, next)
	c.mu.Unlock()
	select {
	case c.more <- struct{}{}:
	default:
	}
}

// take empties the queue.
func (c *conversing) take() []queued {
	c.mu.Lock()
	defer c.mu.Unlock()
	waiting := c.queue
	c.queue = nil
	return waiting
}

// queued is an instruction with the context under which it will be executed.
type queued struct {
	ctx         context.Context
	instruction *driverpb.Instruction
}

func (c *conversation) open(d driver.Driver, setup driver.Setup, i *driverpb.Instruction) error {
	ctx, cancel := context.WithTimeout(c.ctx, time.Duration(i.TimeoutNs))
	defer cancel()
	store, err := d.Open(ctx, setup)
	if err != nil {
		return err
	}
	if n, ok := store.(driver.Notifier); ok {
		n.Notify(func(driver.Incident) {}) // incidents are ignored, but drivers may rely on this call
	}
	c.store = store
	return nil
}

// take dispatches an instruction. The instructions of a session are queued in order.
func (c *conversation) take(i *driverpb.Instruction) {
	switch i.Verb {
	case driverpb.Instruction_VERB_CANCEL:
		c.cancel(i.Target)
		c.answer(&driverpb.Outcome{Id: i.Id, Last: true}, nil)
	case driverpb.Instruction_VERB_CLOSE_STORE:
		c.running.Go(func() { c.answer(&driverpb.Outcome{Id: i.Id, Last: true}, c.store.Close()) })
	case driverpb.Instruction_VERB_OPEN_SESSION:
		c.running.Go(func() { c.answer(&driverpb.Outcome{Id: i.Id, Last: true}, c.openSession(i)) })
	case driverpb.Instruction_VERB_CLEAN:
		ctx := c.cancellable(i)
		c.running.Go(func() {
			err := cleanPersistently(ctx, c.store, i.Key, c.progress(i))
			c.cancel(i.Id)
			c.answer(&driverpb.Outcome{Id: i.Id, Last: true}, err)
		})
	default:
		c.mu.Lock()
		session := c.sessions[i.Session]
		c.mu.Unlock()
		if session == nil {
			c.answer(&driverpb.Outcome{Id: i.Id, Last: true}, fmt.Errorf("session %d is not open", i.Session))
			return
		}
		session.put(queued{c.cancellable(i), i})
	}
}

// cancellable returns a context that a later instruction can cancel.
func (c *conversation) cancellable(i *driverpb.Instruction) context.Context {
	ctx, cancel := context.WithCancel(c.ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cancels[i.Id] = cancel
	if i.Cancelled {
		cancel()
	}
	return ctx
}

func (c *conversation) openSession(i *driverpb.Instruction) error {
	ctx, cancel := context.WithTimeout(c.ctx, time.Duration(i.TimeoutNs))
	defer cancel()
	opened, err := c.store.Session(ctx, int(i.Session))
	if err != nil {
		return err
	}
	c.serve(i.Session, opened)
	return nil
}

// serve starts to execute the instructions of a session.
func (c *conversation) serve(number int32, opened driver.Session) {
	s := &conversing{session: opened, more: make(chan struct{}, 1)}
	c.mu.Lock()
	c.sessions[number] = s
	c.mu.Unlock()
	c.running.Go(func() {
		for {
			select {
			case <-s.more:
				for _, next := range s.take() {
					c.execute(next.ctx, s.session, next.instruction)
				}
			case <-c.ctx.Done():
				return
			}
		}
	})
}

// execute runs one instruction of a session and sends its outcome.
func (c *conversation) execute(ctx context.Context, s driver.Session, i *driverpb.Instruction) {
	if i.Verb == driverpb.Instruction_VERB_WATCH {
		c.watch(ctx, s, i)
		return
	}
	outcome := &driverpb.Outcome{Id: i.Id, Last: true}
	var err error
	if i.Verb == driverpb.Instruction_VERB_SHARE {
		err = c.share(s, i)
	} else {
		err = do(ctx, s, i, outcome)
	}
	c.cancel(i.Id)
	// Overwrite the buffers, to expose a driver that has retained them.
	scribble(i.Key)
	scribble(i.Value)
	for _, b := range slices.Concat(i.Keys, i.Values) {
		scribble(b)
	}
	c.answer(outcome, err)
}

func scribble(b []byte) {
	for i := range b {
		b[i] = '#'
	}
}

// watch sends one outcome when the watch is established, and then one for every change.
func (c *conversation) watch(ctx context.Context, s driver.Session, i *driverpb.Instruction) {
	watcher, ok := s.(driver.Watcher)
	if !ok {
		c.cancel(i.Id)
		c.answer(&driverpb.Outcome{Id: i.Id, Last: true}, errIncapable)
		return
	}
	events, err := watcher.Watch(ctx, i.Key)
	if err != nil {
		c.cancel(i.Id)
		c.answer(&driverpb.Outcome{Id: i.Id, Last: true}, err)
		return
	}
	c.answer(&driverpb.Outcome{Id: i.Id}, nil)
	c.watches.Go(func() {
		for e := range events {
			c.answer(&driverpb.Outcome{Id: i.Id, Change: &driverpb.Change{
				Type: string(e.Type), Key: e.Key, Value: e.Value, Missed: int64(e.Missed),
			}}, nil)
		}
		c.cancel(i.Id)
		c.answer(&driverpb.Outcome{Id: i.Id, Last: true}, nil)
	})
}

func (c *conversation) cancel(id int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if cancel, ok := c.cancels[id]; ok {
		cancel()
		delete(c.cancels, id)
	}
}

func (c *conversation) answer(outcome *driverpb.Outcome, err error) {
	if err != nil {
		outcome.Status, outcome.Error = int32(driver.Classify(err)), err.Error()
	}
	c.sending.Lock()
	defer c.sending.Unlock()
	_ = c.stream.Send(outcome) // if the caller is gone, Recv fails and ends the call
}

// close closes the sessions and the store that the caller left open. It waits only about
// one operation timeout, because the store may hang.
func (c *conversation) close() {
	done := make(chan struct{})
	go func() {
		defer close(done)
		c.running.Wait()
		// A handle has a higher number than its session, and must be closed first.
		for _, number := range slices.Backward(slices.Sorted(maps.Keys(c.sessions))) {
			_ = c.sessions[number].session.Close() // the caller is gone, so nobody could act on the error
		}
		if c.store != nil {
			_ = c.store.Close()
		}
		c.watches.Wait()
	}()
	select {
	case <-done:
	case <-time.After(engine.StopGrace + c.timeout):
	}
}
