package conformance

import (
	"fmt"
	"strconv"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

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
