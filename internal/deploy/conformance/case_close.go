package conformance

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
)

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
