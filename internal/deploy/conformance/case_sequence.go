package conformance

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/deploy/client"
)

// numbers checks the sequence numbers assigned to successive keys with one prefix.
type numbers struct {
	trial  *trial
	prefix []byte
	last   int64
	digits int // width that all numbers must have
}

func (t *trial) numbers(prefix []byte) *numbers { return &numbers{t, prefix, -1, 0} }

// next fails the case unless the key's number is greater than the previous number and has
// the same width.
func (n *numbers) next(key string) {
	digits, ok := strings.CutPrefix(key, string(n.prefix))
	number, err := strconv.ParseInt(digits, 10, 64)
	switch {
	case !ok || err != nil:
		n.trial.failAt(string(n.prefix), "create sequential returned %q: want %s followed by a number", key, n.prefix)
	case number <= n.last:
		n.trial.failAt(string(n.prefix), "the sequential key %s was assigned after the number %d had been acknowledged", key, n.last)
	case n.digits != 0 && len(digits) != n.digits:
		n.trial.failAt(string(n.prefix), "%s has a %d-digit sequence number, but an earlier key had %d digits: the keys would not sort in order",
			key, len(digits), n.digits)
	}
	n.last, n.digits = number, len(digits)
}

// sequence creates more than ten keys, so that it detects sequence numbers that are not
// padded to a fixed width.
func sequence(t *trial) (string, string) {
	const keys = 12
	all := t.sessions(3)
	numbers := t.numbers(t.key("s-"))
	for i := range keys {
		key, err := all[i%len(all)].CreateSequential(t.ctx, numbers.prefix, []byte(strconv.Itoa(i)))
		t.must("create sequential", err)
		numbers.next(key)
		t.reads(all[(i+1)%len(all)], []byte(key), strconv.Itoa(i), "its creation")
	}
	return "numbers are unique and increasing", fmt.Sprintf("%d keys from %d alternating sessions", keys, len(all))
}

func sequenceConcurrent(t *trial) (string, string) {
	return "numbers are unique and increasing", t.crowd(func(s *client.Session, _ int, prefix []byte) (string, error) {
		return s.CreateSequential(t.ctx, prefix, nil)
	})
}

// crowd creates sequential keys from several sessions concurrently and returns the detail
// text for the result.
func (t *trial) crowd(create func(s *client.Session, n int, prefix []byte) (string, error)) string {
	const sessions, keys = 5, 8
	given := make([][]string, sessions)
	t.together(t.sessions(sessions), func(i int, s *client.Session) {
		numbers := t.numbers(t.key("s-"))
		for n := range keys {
			key, err := create(s, n, numbers.prefix)
			t.must("create sequential", err)
			numbers.next(key)
			given[i] = append(given[i], key)
		}
	})
	all := slices.Sorted(slices.Values(slices.Concat(given...)))
	for i := range all[1:] {
		if all[i] == all[i+1] {
			t.failAt(string(t.key("s-")), "%s was assigned twice", all[i])
		}
	}
	t.lists(t.session(), t.key(""), all, "acknowledged creates")
	return fmt.Sprintf("%d keys from %d concurrent sessions", sessions*keys, sessions)
}
