package nats

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go"

	"github.com/benchctl/benchctl/core/driver"
)

// bucketProbes returns a harmless request for each permission that operations need.
func (s *store) bucketProbes(l *layout) []*nats.Msg {
	at := subject(s.probeKey())
	consumer := stream + "." + consumerName(nats.NewInbox()) // no such consumer exists
	probes := []*nats.Msg{s.impossibleWrite(), bodiless("CONSUMER.CREATE." + consumer + "." + at), bodiless("CONSUMER.DELETE." + consumer)}
	if l.readsDirect(s.setup.Reads) {
		probes = append(probes, &nats.Msg{Subject: directGet + at})
	}
	if !l.directIsCurrent() {
		probes = append(probes, &nats.Msg{Subject: leaderGet})
	}
	return probes
}

// bodiless returns a JetStream API request without a body. Such a request creates nothing.
// Never use it to probe the permission to purge or delete something that exists: purges
// and deletions need no body, and ignore an invalid body.
func bodiless(api string) *nats.Msg { return &nats.Msg{Subject: "$JS.API." + api} }

// impossiblePurge returns a purge request that the server rejects, because "seq" and
// "keep" are mutually exclusive. The request's filter also matches no message.
func (s *store) impossiblePurge(name string) *nats.Msg {
	filter := subject(s.probeKey())
	if name == counters {
		filter = counterSubject(s.probeKey())
	}
	return &nats.Msg{Subject: "$JS.API.STREAM.PURGE." + name, Data: fmt.Appendf(nil, `{"filter": %q, "seq": 1, "keep": 1}`, filter)}
}

// impossibleDelete returns a stream deletion that the server rejects because it has a JSON
// body. It is sent only for a stream that was just found to be missing.
func impossibleDelete(name string) *nats.Msg {
	return &nats.Msg{Subject: "$JS.API.STREAM.DELETE." + name, Data: []byte(`{"probe": true}`)}
}

// mayAsk checks that the user may receive responses and read the account's limits.
func (s *session) mayAsk() error {
	return s.permitted(func() error {
		inbox, err := s.conn.SubscribeSync(s.conn.NewInbox() + ".*")
		if err != nil {
			return err
		}
		return errors.Join(inbox.Unsubscribe(), s.conn.Publish("$JS.API.INFO", nil))
	})
}

// mayPublish checks that the user may publish each of the messages.
func (s *session) mayPublish(probes ...*nats.Msg) error {
	for _, probe := range probes {
		if err := s.permitted(func() error { return s.conn.PublishMsg(probe) }); err != nil {
			return err
		}
	}
	return nil
}

// permitted calls the function `send` and returns an error if the server reports a
// permission violation. A forbidden request gets no response, so waiting for one would
// only time out. However, the server reports the violation before it responds to the next
// ping.
func (s *session) permitted(send func() error) error {
	before := s.conn.LastError()
	if err := cmp.Or(send(), s.conn.FlushTimeout(controlTimeout)); err != nil {
		return err
	}
	if err := s.conn.LastError(); errors.Is(err, nats.ErrPermissionViolation) && !errors.Is(err, before) {
		return driver.Refused(fmt.Errorf("%w: docs/stores/nats.md lists the permissions that a run needs", err))
	}
	return nil
}
