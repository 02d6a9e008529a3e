package redis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
)

// events are the classes of keyspace notifications that watches and waits need: see
// notify-keyspace-events in redis.conf.
const (
	events        = "K$gxen"
	notifySetting = "notify-keyspace-events"
)

var errNoNotifications = driver.Classed(driver.Other, fmt.Errorf("the server does not send the required keyspace notifications: "+
	"add %s to its notify-keyspace-events, and keep the present flags, which other clients may need", events))

// subscription is a pooled connection that receives messages.
type subscription struct {
	conn     rueidis.DedicatedClient
	messages chan rueidis.PubSubMessage
	broken   <-chan error
	closed   chan struct{}
	release  func()
	timeout  time.Duration
}

// close unsubscribes and returns the connection to the pool. If the server does not reply,
// the connection is closed instead.
func (sub *subscription) close() {
	close(sub.closed)
	defer time.AfterFunc(sub.timeout, sub.conn.Close).Stop()
	sub.release()
}

// listen subscribes to a channel and, unless prefix is empty, to the notifications of the
// keys below prefix. It returns within the operation timeout, although the client
// library's pool ignores contexts.
func (s *store) listen(ctx context.Context, channel, prefix string) (*subscription, error) {
	within, cancel := context.WithTimeout(ctx, s.setup.Timeout)
	defer cancel()
	var sub *subscription
	done := make(chan error)
	go func() {
		sub = s.newSubscription()
		err := s.subscribe(within, sub.conn, channel, prefix)
		select {
		case done <- err:
			if err == nil {
				return
			}
		case <-within.Done():
		}
		sub.close()
	}()
	var err error
	select {
	case err = <-done:
		if err == nil {
			return sub, nil
		}
	case <-within.Done():
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	// The handshake of a new connection has the same timeout, which can expire first.
	if within.Err() != nil || errors.Is(err, context.DeadlineExceeded) {
		err = driver.ErrTimeout
	}
	err = classify(err)
	if driver.Classify(err) != driver.Other {
		s.suspectPrimary()
	}
	return nil, err
}

func (s *store) newSubscription() *subscription {
	sub := &subscription{messages: make(chan rueidis.PubSubMessage, watchBuffer), closed: make(chan struct{}), timeout: s.setup.Timeout}
	sub.conn, sub.release = s.shared.Dedicate()
	sub.broken = sub.conn.SetPubSubHooks(rueidis.PubSubHooks{OnMessage: func(m rueidis.PubSubMessage) {
		select {
		case sub.messages <- m:
		case <-sub.closed:
		}
	}})
	return sub
}

func (s *store) subscribe(ctx context.Context, conn rueidis.DedicatedClient, channel, prefix string) error {
	if err := conn.Do(ctx, conn.B().Subscribe().Channel(channel).Build()).Error(); err != nil {
		return err
	}
	if prefix != "" {
		if err := s.subscribeBelow(ctx, conn, prefix); err != nil {
			return err
		}
	}
	return s.enableNotifications(ctx)
}

// subscribeBelow subscribes to a pattern that covers at least the keys below a prefix. An
// ACL allows a pattern only if the ACL lists exactly that pattern, so a user who is
// confined to the root must subscribe to the whole root.
func (s *store) subscribeBelow(ctx context.Context, conn rueidis.DedicatedClient, prefix string) error {
	root := s.setup.Root() + "/"
	below := strings.HasPrefix(prefix, root)
	if !below || !s.rootPattern.Load() {
		err := conn.Do(ctx, conn.B().Psubscribe().Pattern(keyspace+prefix+"*").Build()).Error()
		if !below || errorCode(err) != "NOPERM" {
			return err
		}
		s.rootPattern.Store(true)
	}
	return conn.Do(ctx, conn.B().Psubscribe().Pattern(keyspace+root+"*").Build()).Error()
}

// enableNotifications turns keyspace notifications on at a deployed primary. They stay off
// until needed, because they slow every write. At an external primary, it checks that they
// are on but does not change the setting.
func (s *store) enableNotifications(ctx context.Context) (err error) {
	if s.notifies.Load() {
		return nil
	}
	s.enabling.Lock()
	defer s.enabling.Unlock()
	switch {
	case s.notifies.Load():
	case s.setup.External:
		err = s.visit(ctx, s.primary(), s.probeNotifications)
	default:
		err = s.shared.Do(ctx, s.shared.B().ConfigSet().ParameterValue().ParameterValue(notifySetting, events).Build()).Error()
	}
	s.notifies.Store(err == nil)
	return err
}

// sendsEvents reports whether a value of notify-keyspace-events includes the notifications
// that the driver uses. The alias A includes all of their classes except n.
func sendsEvents(setting string) bool {
	setting = strings.ReplaceAll(setting, "A", "$gxe")
	isMissing := func(class rune) bool { return !strings.ContainsRune(setting, class) }
	return !strings.ContainsFunc("K$gxn", isMissing)
}

// probeNotifications checks that the server sends notifications and that the user may receive
// them. Hosted servers do not offer CONFIG GET. There it lets a probe key expire, and checks
// which notifications arrive.
func (s *store) probeNotifications(client rueidis.Client) error {
	key := s.private("probe") + "/" + newID()
	conn, release := client.Dedicate()
	defer release()
	var received sync.Map
	conn.SetPubSubHooks(rueidis.PubSubHooks{OnMessage: func(m rueidis.PubSubMessage) { received.Store(m.Message, true) }})
	do := func(command rueidis.Completed) error { return conn.Do(background, command).Error() }
	if err := cmp.Or(do(conn.B().Subscribe().Channel(keyspace+key).Build()), do(conn.B().Exists().Key(key).Build())); err != nil {
		return err
	}
	config, err := conn.Do(background, conn.B().ConfigGet().Parameter(notifySetting).Build()).AsStrMap()
	if setting, shown := config[notifySetting]; err == nil && shown {
		if !sendsEvents(setting) {
			return errNoNotifications
		}
		return nil
	}
	err = do(conn.B().Set().Key(key).Value("").PxMilliseconds(1).Build())
	for exists := true; exists && err == nil; time.Sleep(time.Millisecond) {
		exists, err = conn.Do(background, conn.B().Exists().Key(key).Build()).AsBool()
	}
	// All notifications arrive before the reply to a later command.
	if err := cmp.Or(err, do(conn.B().Exists().Key(key).Build())); err != nil {
		return err
	}
	for _, event := range []string{created, set, "expire", "expired"} { // the classes n, $, g and x
		if _, ok := received.Load(event); !ok {
			return errNoNotifications
		}
	}
	return nil
}
