package conformance

import (
	"fmt"
	"math/rand/v2"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

func create(t *trial) (string, string) {
	s := t.session()
	other := t.session()
	key := t.key("a")
	t.must("create", s.Create(t.ctx, key, []byte("1")))
	t.want("create of a present key", s.Create(t.ctx, key, []byte("2")), driver.ErrExists)
	t.want("create of a present key by another session", other.Create(t.ctx, key, []byte("3")), driver.ErrExists)
	t.current(other)
	t.reads(other, key, "1", "creates that failed")
	return "fails if the key exists", ""
}

func set(t *trial) (string, string) {
	s := t.session()
	key := t.key("a")
	t.want("set of an absent key", s.Set(t.ctx, key, []byte("1")), driver.ErrNotFound)
	t.current(s)
	t.wantAbsent(s, key, "a set that failed")
	t.must("create", s.Create(t.ctx, key, []byte("1")))
	for _, v := range []string{"2", "a longer value", ""} {
		t.must("set", s.Set(t.ctx, key, []byte(v)))
		t.reads(s, key, v, "a set")
	}
	return "fails if the key is absent", ""
}

func remove(t *trial) (string, string) {
	s := t.session()
	key := t.key("a")
	t.want("delete of an absent key", s.Delete(t.ctx, key), driver.ErrNotFound)
	t.must("create", s.Create(t.ctx, key, []byte("1")))
	t.must("create", s.Create(t.ctx, t.key("ab"), []byte("2")))
	t.must("delete", s.Delete(t.ctx, key))
	t.current(s)
	t.wantAbsent(s, key, "its deletion")
	t.reads(s, t.key("ab"), "2", "the deletion of another key")
	t.want("second delete", s.Delete(t.ctx, key), driver.ErrNotFound)
	t.must("create after delete", s.Create(t.ctx, key, []byte("3")))
	t.reads(s, key, "3", "the key was created again")
	return "fails if the key is absent", ""
}

func get(t *trial) (string, string) {
	s, other := t.session(), t.session()
	t.wantAbsent(s, t.key("a"), "no writes")
	t.must("create", s.Create(t.ctx, t.key("a"), []byte("1")))
	for _, reader := range []*client.Session{s, other} {
		t.reads(reader, t.key("a"), "1", "a create")
	}
	t.wantAbsent(other, t.key("b"), "the creation of another key")
	return "fails if the key is absent", ""
}

// values checks that values are read back unchanged, even if the driver's buffers are
// reused.
func values(t *trial) (string, string) {
	s := t.session()
	big := make([]byte, t.claims.largestValue())
	source := rand.New(rand.NewPCG(1, 2))
	for i := range big {
		big[i] = byte(source.Uint32())
	}
	all := map[string][]byte{"empty": {}, "zeros": {0, 0, 0}, "text": []byte("ä\n\x00b"), "big": big}
	for name, value := range all {
		t.must("create with a value of "+name, s.Create(t.ctx, t.key(name), value))
	}
	for name, value := range all {
		t.reads(s, t.key(name), string(value), "other keys were written (a driver must not keep the caller's slices)")
	}
	return "", fmt.Sprintf("arbitrary binary values of up to %d bytes", len(big))
}

func list(t *trial) (string, string) {
	s := t.session()
	t.lists(s, t.key("nothing/"), nil, "no writes under the prefix")
	var want []string
	for i := range 12 {
		key := t.key(fmt.Sprintf("d/%02d", (i*7)%12))
		want = append(want, string(key))
		t.must("create", s.Create(t.ctx, key, nil))
	}
	for _, neighbour := range []string{"d2/x", "c/x", "dd"} {
		t.must("create", s.Create(t.ctx, t.key(neighbour), nil))
	}
	t.lists(s, t.key("d/"), want, "creations")
	t.must("delete", s.Delete(t.ctx, []byte(want[3])))
	t.lists(s, t.key("d/"), append(want[:3:3], want[4:]...), "a deletion")
	return "returns full keys in ascending order", ""
}

func put(t *trial) (string, string) {
	s := t.session()
	key := t.key("a")
	for _, v := range []string{"1", "2"} {
		t.must("put", s.Put(t.ctx, key, []byte(v)))
		t.reads(s, key, v, "a put")
	}
	t.want("create of a key that put had written", s.Create(t.ctx, key, nil), driver.ErrExists)
	return "creates or overwrites the key", ""
}
