package engine

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestExclusion(t *testing.T) {
	for name, c := range map[string]struct {
		inTurn, expired bool
		lock            string
		token           int64
		first, second   error // the answers to the releases
		want            record.Result
	}{
		"in turn":                         {inTurn: true, lock: "a", token: 6, want: record.Held},
		"in turn, with a failed release":  {inTurn: true, lock: "a", token: 6, first: driver.ErrUnavailable, want: record.Held},
		"another lock":                    {lock: "b", token: 1, want: record.Held},
		"two holders":                     {lock: "a", token: 6, want: record.Violated},
		"overtaken":                       {inTurn: true, lock: "a", token: 4, want: record.Violated},
		"another session has expired":     {expired: true, lock: "a", token: 6, want: record.Violated},
		"the holder's session expired":    {expired: true, lock: "a", token: 6, first: driver.ErrNotFound, want: record.Held},
		"a late grant to a dead session":  {inTurn: true, expired: true, lock: "a", token: 4, second: driver.ErrNotFound, want: record.Held},
		"the lock is gone without expiry": {lock: "a", token: 6, first: driver.ErrNotFound, want: record.Undecided},
		"a failed release":                {expired: true, lock: "a", token: 6, first: driver.ErrUnavailable, want: record.Undecided},
	} {
		e := newExclusion()
		release := func(lock string, thread int, err error) {
			e.releasing(lock, thread)
			e.released(lock, thread, err)
		}
		e.acquired("a", 0, 5)
		if c.inTurn {
			release("a", 0, c.first)
		}
		e.acquired(c.lock, 1, c.token)
		if !c.inTurn {
			release("a", 0, c.first)
		}
		release(c.lock, 1, c.second)
		if got := e.verdict(c.expired, true); got.Result != c.want || got.Checked != 2 {
			t.Errorf("%s: %+v, want %s", name, got, c.want)
		}
	}
}

func TestReleaseOfExpiredHolderDoesNotHideItsSuccessor(t *testing.T) {
	e := newExclusion()
	e.acquired("a", 0, 0)
	e.acquired("a", 1, 0)
	e.releasing("a", 0)
	e.released("a", 0, driver.ErrNotFound)
	e.acquired("a", 2, 0)
	for thread := 1; thread <= 2; thread++ {
		e.releasing("a", thread)
		e.released("a", thread, nil)
	}
	if got := e.verdict(true, true); got.Result != record.Violated {
		t.Errorf("%+v, want a violation", got)
	}
}
