package conformance

import (
	"context"
	"fmt"
	"strconv"

	"github.com/benchctl/benchctl/core/client"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
)

// passed is the summary that the cases of the [Conduct] function report.
const passed = "passed"

// isolation checks that concurrent sessions do not interfere with each other.
func isolation(t *trial) (string, string) {
	const sessions, rounds = 8, 4
	all := t.sessions(sessions)
	t.together(all, func(i int, s *client.Session) {
		key := t.key(fmt.Sprint(i))
		t.must("create", s.Create(t.ctx, key, []byte("x")))
		for n := range rounds {
			value := fmt.Sprintf("%d-%d", i, n)
			t.must("set", s.Set(t.ctx, key, []byte(value)))
			t.reads(s, key, value, "a set concurrent with other sessions")
			t.want("create of a present key", s.Create(t.ctx, key, nil), driver.ErrExists)
		}
	})
	t.must("close", all[0].Close())
	for _, s := range all[1:] {
		t.reads(s, t.key("0"), fmt.Sprintf("0-%d", rounds-1), "the session that wrote it was closed")
	}
	return passed, fmt.Sprintf("%d concurrent sessions do not interfere with each other", sessions)
}

func closeTwice(t *trial) (string, string) {
	s, other := t.session(), t.session()
	t.must("create", s.Create(t.ctx, t.key("a"), []byte("1")))
	t.must("close", s.Close())
	t.must("closing a session for the second time", s.Close())
	t.reads(other, t.key("a"), "1", "the session that wrote it was closed")
	t.must("close", other.Close())
	t.must("closing the store", t.store.Close())
	t.must("closing the store for the second time", t.store.Close())
	return passed, "sessions and the store can be closed twice"
}

// reopen checks that opening and closing a second store changes nothing for the sessions of the first.
func reopen(t *trial) (string, string) {
	ctx, cancel := context.WithCancel(t.ctx)
	defer cancel()
	s := t.session()
	keys := [][]byte{t.key("lasting")}
	t.must("create", s.Create(t.ctx, keys[0], []byte("1")))
	if t.claims.can(sample.OpCreateEphemeral) {
		keys = append(keys, t.key("ephemeral"))
		t.must("create ephemeral", s.CreateEphemeral(t.ctx, keys[1], []byte("1")))
	}
	var events <-chan driver.WatchEvent
	if has(driver.CapabilityWatch)(t.claims) {
		var err error
		events, err = t.session().Watch(ctx, t.key("w/"))
		t.must("watch", err)
	}
	unaffected := func(step string) {
		written := t.key("w/" + step)
		t.must("create after a second store was "+step, s.Create(t.ctx, written, nil))
		if events != nil {
			t.saw(events, driver.Created, written)
		}
		t.current(s)
		for _, key := range keys {
			t.reads(s, key, "1", "a second store was "+step)
		}
	}
	second, err := t.plugin.Open(t.ctx, t.claims.setup)
	if err != nil {
		panic(notOffered("the store cannot be opened a second time: " + err.Error()))
	}
	defer second.HangUp()
	unaffected("opened")
	t.must("closing the second store", second.Close())
	unaffected("closed")
	return passed, "opening and closing a second store does not affect the sessions of the first"
}

func share(t *trial) (string, string) {
	const handles, rounds = 8, 5
	s, observer := t.session(), t.session()
	all := []*client.Session{s}
	for range handles {
		handle, err := s.Share(t.ctx)
		t.must("share", err)
		all = append(all, handle)
	}
	create := (*client.Session).Create
	ephemeral := t.claims.can(sample.OpCreateEphemeral)
	if ephemeral {
		create = (*client.Session).CreateEphemeral
	}
	t.together(all, func(i int, handle *client.Session) {
		key := t.key(strconv.Itoa(i))
		t.must("create through a handle", create(handle, t.ctx, key, nil))
		for round := range rounds {
			value := fmt.Sprintf("%d-%d", i, round)
			t.must("set through a handle", handle.Set(t.ctx, key, []byte(value)))
			t.reads(handle, key, value, "a set through a handle")
		}
	})
	for _, handle := range all[1:] {
		t.must("close of a handle", handle.Close())
	}
	key := t.key("1")
	t.must("set after the handles were closed", s.Set(t.ctx, key, []byte("after")))
	t.reads(observer, key, "after", "the handles were closed,")
	t.must("close", s.Close())
	if ephemeral {
		t.gone(observer, key, vanishWithin, "the session of its handle was closed")
	}
	return "several requests on one session", fmt.Sprintf("%d concurrent handles", handles)
}
