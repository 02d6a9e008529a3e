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
	// heartbeat is the interval of a consumer's idle heartbeats. After two missed
	// heartbeats, the consumer is considered lost.
	heartbeat = time.Second
	// inactiveThreshold is how long a server keeps an unused consumer that was not
	// deleted.
	inactiveThreshold = 10 * time.Second
	// deleteConsumer is the prefix of the subject that deletes a consumer. The consumer's
	// name follows the prefix.
	deleteConsumer = "$JS.API.CONSUMER.DELETE." + stream + "."
)

// consumer is a push consumer that reads the messages of some subjects in order. A pull
// consumer would need a second request, and the connected server drops that request if it
// does not yet know which server hosts the consumer.
type consumer struct {
	session  *session
	name     string
	messages *nats.Subscription
	pending  uint64 // messages in the stream that have not been read yet
	read     uint64
	last     uint64 // revision of the last message read
}

// consumerName derives a unique consumer name from an inbox.
func consumerName(inbox string) string { return "benchctl-" + inbox[len(nats.InboxPrefix):] }

func (s *session) consume(ctx context.Context, config jetstream.ConsumerConfig) (*consumer, error) {
	config.DeliverSubject, config.IdleHeartbeat = s.conn.NewInbox(), heartbeat
	config.AckPolicy = jetstream.AckNonePolicy
	config.Replicas = 1
	config.MemoryStorage = true
	config.InactiveThreshold = inactiveThreshold
	messages, err := s.conn.SubscribeSync(config.DeliverSubject)
	if err != nil {
		return nil, err
	}
	// Choose the name here, so that the consumer can be deleted even if the response is
	// lost.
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

// delete deletes the consumer and waits for the response, as the official client does
// after a list. A stream allows 1,000 consumers by default, so lists must not create
// consumers faster than they are deleted.
func (c *consumer) delete(ctx context.Context) {
	s := c.session
	if _, err := s.conn.RequestWithContext(ctx, deleteConsumer+c.name, nil); err == nil {
		s.mu.Lock()
		delete(s.consumers, c.name)
		s.mu.Unlock()
	}
	c.stop()
}

// stop deletes the consumer without waiting for the response. It may be called twice.
func (c *consumer) stop() {
	_ = c.messages.Unsubscribe() // fails only if the subscription has already ended
	c.session.mu.Lock()
	defer c.session.mu.Unlock()
	c.session.forget(c.name)
}

// stopConsumers deletes the session's remaining consumers. It must be called before the
// connection is closed.
func (s *session) stopConsumers() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name := range s.consumers {
		s.forget(name)
	}
}

// forget sends the request to delete a consumer, at most once. The caller holds the lock.
func (s *session) forget(name string) {
	if s.consumers[name] {
		delete(s.consumers, name)
		_ = s.conn.Publish(deleteConsumer+name, nil) // without a connection the consumer expires
	}
}

// next waits for a message. After an error, the caller must continue with a new consumer
// that starts after c.last.
func (c *consumer) next(ctx context.Context) (*nats.Msg, error) {
	for {
		message, err := c.within(ctx, 2*heartbeat)
		if err != nil {
			return nil, err
		}
		if message.Header.Get("Status") != "" { // an idle heartbeat
			if sent := message.Header.Get("Nats-Last-Consumer"); sent != "" && sent != strconv.FormatUint(c.read, 10) {
				return nil, errDropped
			}
			continue
		}
		metadata, err := message.Metadata()
		if err != nil {
			return nil, err
		}
		c.read++
		if metadata.Sequence.Consumer != c.read {
			return nil, errDropped
		}
		c.pending, c.last = metadata.NumPending, metadata.Sequence.Stream
		return message, nil
	}
}

func (c *consumer) within(ctx context.Context, maxWait time.Duration) (*nats.Msg, error) {
	ctx, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	return c.messages.NextMsgWithContext(ctx)
}

var errDropped = driver.Classed(driver.Unavailable, errors.New("a message from the server was lost in transit"))
