package conformance

import (
	"fmt"
	"strconv"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

func compareAndSet(t *trial) (string, string) {
	s := t.session()
	other := t.session()
	key := t.key("a")
	_, err := s.CompareAndSet(t.ctx, key, []byte("0"), 1)
	t.want("compare-and-set of an absent key", err, driver.ErrNotFound)
	_, _, err = s.GetVersion(t.ctx, key)
	t.want("get-version of an absent key", err, driver.ErrNotFound)
	t.must("create", s.Create(t.ctx, key, []byte("1")))
	var first int64
	t.look(s, func() (string, string) {
		value, version, err := s.GetVersion(t.ctx, key)
		if err != nil || string(value) != "1" {
			return string(key), fmt.Sprintf("get-version of %s returned the value %s instead of 1 (%v)", key, shown(value), err)
		}
		first = version
		return "", ""
	})
	second, err := s.CompareAndSet(t.ctx, key, []byte("2"), first)
	t.must("compare-and-set with the version from get-version", err)
	_, err = other.CompareAndSet(t.ctx, key, []byte("3"), first)
	t.want("compare-and-set with a stale version", err, driver.ErrConflict)
	_, err = other.CompareAndSet(t.ctx, key, []byte("4"), second)
	t.must("compare-and-set with the version from the previous compare-and-set", err)
	t.reads(s, key, "4", "compare-and-set")
	return "fails if the key has changed", ""
}

// compareAndSetContended increments a counter from several sessions and checks that no
// increment is lost.
func compareAndSetContended(t *trial) (string, string) {
	const sessions, counts = 4, 5
	key := t.key("counter")
	all := t.sessions(sessions)
	t.must("create", all[0].Create(t.ctx, key, []byte("0")))
	for _, s := range all {
		t.reads(s, key, "0", "its creation")
	}
	t.together(all, func(_ int, s *client.Session) {
		for n := 0; n < counts; {
			text, version, err := s.GetVersion(t.ctx, key)
			if t.claims.nonMonotonic() && driver.Classify(err) == sample.NotFound {
				continue // a stale read from before the key was created
			}
			t.must("get-version", err)
			count, err := strconv.Atoi(string(text))
			t.must("parsing the counter's value", err)
			_, err = s.CompareAndSet(t.ctx, key, []byte(strconv.Itoa(count+1)), version)
			switch driver.Classify(err) {
			case sample.OK:
				n++
			case sample.Conflict: // another session won, or the read was stale
			default:
				t.must("compare-and-set", err)
			}
		}
	})
	t.reads(all[0], key, strconv.Itoa(sessions*counts), fmt.Sprintf("%d sessions made %d increments each", sessions, counts))
	return "fails if the key has changed", fmt.Sprintf("%d increments by %d sessions, none lost", sessions*counts, sessions)
}
