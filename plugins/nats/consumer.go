package nats

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	// heartbeat is how often a server that has nothing to say tells that it is
	// there. After two that are missing another one is asked.
	heartbeat = time.Second
	// forgotten is how long a server keeps a consumer whose deletion has not reached it.
	forgotten = 10 * time.Second
	// deleteConsumer is the subject that deletes the consumer whose name is appended.
	deleteConsumer = "$JS.API.CONSUMER.DELETE." + stream + "."
)

// consumer reads the messages of some subjects in their order, which a server sends by
// itself. To ask for them would be a second request, and one that is lost where a server
// does not know yet which other has the consumer.
type consumer struct {
	session  *session
	name     string
	messages *nats.Subscription
	pending  uint64 // messages that are there and have not been read
	read     uint64
	last     uint64 // revision of the last one that was read
}

// consumerName returns a name that is as unique as the inbox.
func consumerName(inbox string) string { return "benchctl-" + inbox[len(nats.InboxPrefix):] }

func (s *session) consume(ctx context.Context, config jetstream.ConsumerConfig) (*consumer, error) {
	config.DeliverSubject, config.IdleHeartbeat = s.conn.NewInbox(), heartbeat
	config.AckPolicy, config.Replicas, config.MemoryStorage, config.InactiveThreshold = jetstream.AckNonePolicy, 1, true, forgotten
	messages, err := s.conn.SubscribeSync(config.DeliverSubject)
	if err != nil {
		return nil, err
	}
	// The name is chosen here, so that the consumer can be deleted even if the answer is lost.
	config.Name = consumerName(config.DeliverSubject)
	c := &consumer{session: s, name: config.Name, messages: messages, last: config.OptStartSeq - 1}
	s.mu.Lock()
	s.consumers[c.name] = true
	s.mu.Unlock()
	err = messages.SetPendingLimits(-1, -1) // a list may be long
	if err == nil {
		var made jetstream.PushConsumer
		if made, err = s.js.CreateOrUpdatePushConsumer(ctx, stream, config); err == nil {
			c.pending = made.CachedInfo().NumPending
			return c, nil
		}
	}
	c.stop()
	return nil, err
}

// delete deletes the consumer and waits for the answer, as the official client does after a
// list. A stream takes 1,000 consumers by default, and lists must not outrun their deletion.
func (c *consumer) delete(ctx context.Context) {
	s := c.session
	if _, err := s.conn.RequestWithContext(ctx, deleteConsumer+c.name, nil); err == nil {
		s.mu.Lock()
		delete(s.consumers, c.name)
		s.mu.Unlock()
	}
	c.stop()
}

// stop deletes the consumer without waiting for the answer. It may be called twice.
func (c *consumer) stop() {
	_ = c.messages.Unsubscribe() // fails only if the subscription has already ended
	c.session.mu.Lock()
	defer c.session.mu.Unlock()
	c.session.forget(c.name)
}

// stopConsumers deletes the consumers of watches and waits before the connection is closed.
func (s *session) stopConsumers() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name := range s.consumers {
		s.forget(name)
	}
}

// forget sends the deletion of a consumer, once. The caller holds the lock.
func (s *session) forget(name string) {
	if s.consumers[name] {
		delete(s.consumers, name)
		_ = s.conn.Publish(deleteConsumer+name, nil) // without a connection the consumer expires
	}
}

// next waits for a message. Its error says that others have to be read from another
// consumer, beginning after the last.
func (c *consumer) next(ctx context.Context) (*nats.Msg, error) {
	for {
		message, err := c.within(ctx, 2*heartbeat)
		if err != nil {
			return nil, err
		}
		if message.Header.Get("Status") != "" { // the server is there
			if sent := message.Header.Get("Nats-Last-Consumer"); sent != "" && sent != strconv.FormatUint(c.read, 10) {
				return nil, errDropped
			}
			continue
		}
		told, err := message.Metadata()
		if err != nil {
			return nil, err
		}
		if c.read++; told.Sequence.Consumer != c.read {
			return nil, errDropped
		}
		c.pending, c.last = told.NumPending, told.Sequence.Stream
		return message, nil
	}
}

func (c *consumer) within(ctx context.Context, most time.Duration) (*nats.Msg, error) {
	ctx, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	return c.messages.NextMsgWithContext(ctx)
}

var errDropped = driver.Classed(driver.Unavailable, errors.New("the server has dropped a message on its way"))
