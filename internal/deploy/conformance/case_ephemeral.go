package conformance

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

// vanishWithin is how soon an ephemeral key must disappear after its session closes or
// expires.
const vanishWithin = 10 * time.Second

func ephemeralVanishes(t *trial) (string, string) {
	observer := t.session()
	closing := t.session()
	living := t.session()
	mine := t.key("mine")
	others := t.key("others")
	lasting := t.key("lasting")
	t.must("create ephemeral", closing.CreateEphemeral(t.ctx, mine, []byte("1")))
	t.must("create ephemeral", living.CreateEphemeral(t.ctx, others, []byte("2")))
	t.want("create ephemeral of a present key", living.CreateEphemeral(t.ctx, mine, nil), driver.ErrExists)
	t.reads(observer, mine, "1", "another session created it as ephemeral")
	t.must("set of an ephemeral key", closing.Set(t.ctx, mine, []byte("3")))
	t.must("set of another session's ephemeral key", observer.Set(t.ctx, mine, []byte("4")))
	t.must("create", closing.Create(t.ctx, lasting, []byte("5")))
	t.must("close", closing.Close())
	t.gone(observer, mine, vanishWithin, "its session was closed")
	t.reads(observer, others, "2", "another session was closed")
	t.reads(observer, lasting, "5", "closing the session that created it as a persistent key,")
	return "deleted when its session closes", "closing a session deletes its ephemeral keys and no others"
}

// ephemeralReplaced checks that a key created in place of a deleted ephemeral key is not
// removed when the original key's session closes.
func ephemeralReplaced(t *trial) (string, string) {
	observer := t.session()
	closing := t.session()
	living := t.session()
	last := t.key("last")
	replaced := map[string]func(key []byte) error{
		"own":     func(key []byte) error { return closing.Create(t.ctx, key, []byte("2")) },
		"lasting": func(key []byte) error { return living.Create(t.ctx, key, []byte("2")) },
		"living":  func(key []byte) error { return living.CreateEphemeral(t.ctx, key, []byte("2")) },
	}
	for name, create := range replaced {
		t.must("create ephemeral", closing.CreateEphemeral(t.ctx, t.key(name), []byte("1")))
		t.must("delete of an ephemeral key", observer.Delete(t.ctx, t.key(name)))
		t.must("create of a key that replaces a deleted ephemeral key", create(t.key(name)))
	}
	t.must("create ephemeral", closing.CreateEphemeral(t.ctx, last, nil))
	t.must("close", closing.Close())
	t.gone(observer, last, vanishWithin, "its session was closed")
	t.current(observer)
	for name := range replaced {
		t.reads(observer, t.key(name), "2", "closing the session that owned an earlier ephemeral key of the same name,")
	}
	return "deleted when its session closes", "a key that replaces a deleted ephemeral key survives the original session"
}

// ephemeralStays checks that an ephemeral key outlives the session timeout, which requires
// the driver to send keepalives.
func ephemeralStays(t *trial) (string, string) {
	wait := 2 * time.Second
	timeout, ok, err := t.claims.sessionTimeout()
	t.must("session-timeout", err)
	if ok {
		wait = timeout * 3 / 2
	}
	observer, owner := t.session(), t.session()
	key := t.key("a")
	t.must("create ephemeral", owner.CreateEphemeral(t.ctx, key, []byte("1")))
	for end := time.Now().Add(wait); time.Now().Before(end); time.Sleep(wait / 20) {
		t.reads(observer, key, "1", "it was created by a live session")
	}
	t.reads(observer, key, "1", fmt.Sprintf("its session lived for %v", wait))
	return "", fmt.Sprintf("the key remains while its session is alive (observed for %v)", wait)
}

// ephemeralSequence creates ephemeral sequential keys from two sessions in turn, mixed
// with persistent sequential keys.
func ephemeralSequence(t *trial) (string, string) {
	const rounds = 4
	observer := t.session()
	leaving := t.session()
	living := t.session()
	numbers := t.numbers(t.key("s-"))
	var left, kept []string
	numbered := func(create func(ctx context.Context, prefix, value []byte) (string, error)) string {
		value := strconv.Itoa(len(left) + len(kept))
		key, err := create(t.ctx, numbers.prefix, []byte(value))
		t.must("create sequential", err)
		numbers.next(key)
		t.reads(observer, []byte(key), value, "its creation")
		return key
	}
	for range rounds {
		left = append(left, numbered(leaving.CreateEphemeralSequential))
		kept = append(kept, numbered(living.CreateEphemeralSequential))
		if t.claims.can(sample.OpCreateSequential) {
			kept = append(kept, numbered(leaving.CreateSequential))
		}
	}
	t.must("close", leaving.Close())
	for _, key := range left {
		t.gone(observer, []byte(key), vanishWithin, "its session was closed")
	}
	t.lists(observer, t.key(""), kept, "a session was closed")
	return "can also be sequential", fmt.Sprintf("%d keys from two alternating sessions; the closed session's keys were deleted", len(left)+len(kept))
}

// ephemeralSequenceShared checks that sequence numbers are unique across ephemeral and
// persistent keys with the same prefix.
func ephemeralSequenceShared(t *trial) (string, string) {
	lasting := t.claims.can(sample.OpCreateSequential)
	detail := t.crowd(func(s *client.Session, n int, prefix []byte) (string, error) {
		if lasting && n%4 == 3 {
			return s.CreateSequential(t.ctx, prefix, nil)
		}
		return s.CreateEphemeralSequential(t.ctx, prefix, nil)
	})
	return "can also be sequential", detail
}

// abandon checks that a dead client's ephemeral keys remain until its session expires.
func abandon(t *trial) (string, string) {
	timeout, ok, err := t.claims.sessionTimeout()
	t.must("session-timeout", err)
	if !ok {
		t.failf("the driver must declare the option session-timeout, which sets the lifetime of an abandoned session: see Abandoner")
	}
	observer := t.session()
	dying := t.session()
	living := t.session()
	idle := t.session()
	mine, others := t.key("mine"), t.key("others")
	t.must("create ephemeral", living.CreateEphemeral(t.ctx, others, []byte("2")))
	t.must("create", dying.Create(t.ctx, t.key("lasting"), []byte("3")))
	t.must("create ephemeral", dying.CreateEphemeral(t.ctx, t.key("replaced"), nil))
	t.must("delete", living.Delete(t.ctx, t.key("replaced")))
	t.must("create", living.Create(t.ctx, t.key("replaced"), []byte("4")))
	lived := time.Now()
	t.must("create ephemeral", dying.CreateEphemeral(t.ctx, mine, []byte("1"))) // also acts as a keepalive
	t.reads(observer, mine, "1", "its creation")
	t.current(observer)
	t.must("abandon", dying.Abandon())
	began := time.Now()
	t.must("closing an abandoned session", dying.Close())
	var stayed time.Duration
	for ; ; time.Sleep(timeout / 50) {
		t.sync(observer)
		_, err := observer.Get(t.ctx, mine)
		stayed = time.Since(began)
		if driver.Classify(err) == sample.NotFound {
			break
		}
		t.must("get", err)
		if stayed > timeout+vanishWithin {
			t.failf("the key %s of an abandoned session is still there after %v, with a session timeout of %v", mine, stayed.Round(time.Millisecond), timeout)
		}
	}
	if time.Since(lived) < timeout/2 {
		t.failf("the key %s of an abandoned session was gone after %v, with a session timeout of %v: Abandon must not notify the store",
			mine, stayed.Round(time.Millisecond), timeout)
	}
	for name, want := range map[string]string{"others": "2", "lasting": "3", "replaced": "4"} {
		t.reads(observer, t.key(name), want, "another session was abandoned")
	}
	t.must("operation after another session was abandoned", living.Set(t.ctx, others, []byte("5")))
	t.must("abandoning a session without ephemeral keys", idle.Abandon())
	t.must("closing an abandoned session", idle.Close())
	return "expires if its session is abandoned",
		fmt.Sprintf("the key was deleted %v after its session was abandoned, with a session timeout of %v", stayed.Round(10*time.Millisecond), timeout)
}
