package sharedconn

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

type conn struct{ index, closes int }

func (c *conn) Close() error {
	c.closes++
	return nil
}

func dial(index int) (*conn, error) { return &conn{index: index}, nil }

func with(connections string) driver.Setup {
	return driver.Setup{Options: map[string]string{driver.OptionConnections: connections}}
}

func join(t *testing.T, pool *Pool[*conn], setup driver.Setup, number int) (*conn, func()) {
	t.Helper()
	c, leave, err := pool.Join(t.Context(), setup, number, dial)
	if err != nil {
		t.Fatal(err)
	}
	return c, leave
}

func TestSessionsAreAssignedRoundRobin(t *testing.T) {
	for option, want := range map[string][]int{"": {0, 1, 2, 3, 3}, "0": {0, 1, 2, 3, 3}, "1": {0}, "3": {0, 1, 2}} {
		var pool Pool[*conn]
		var dialed []int
		seen := map[*conn]bool{}
		for _, number := range []int{0, 1, 2, 3, 3} {
			c, _ := join(t, &pool, with(option), number)
			if !seen[c] {
				seen[c] = true
				dialed = append(dialed, c.index)
			}
		}
		if !slices.Equal(dialed, want) {
			t.Errorf("connections=%s: dialed %v, want %v", option, dialed, want)
		}
	}
}

func TestLastSessionClosesTheConnection(t *testing.T) {
	var pool Pool[*conn]
	c, first := join(t, &pool, with("1"), 0)
	_, second := join(t, &pool, with("1"), 1)
	first()
	first()
	if c.closes != 0 {
		t.Fatal("the connection was closed while a session used it")
	}
	second()
	next, _ := join(t, &pool, with("1"), 0)
	if c.closes != 1 || next == c {
		t.Errorf("closed %d times, reused: %t", c.closes, next == c)
	}
}

func TestFailedDialDoesNotAffectOtherSessions(t *testing.T) {
	var pool Pool[*conn]
	refused := errors.New("refused")
	_, _, err := pool.Join(t.Context(), with("1"), 0, func(int) (*conn, error) {
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		_, _, err := pool.Join(ended, with("1"), 1, dial)
		if !errors.Is(err, context.Canceled) {
			t.Errorf("a session that waits for the dial: %v", err)
		}
		return nil, refused
	})
	if !errors.Is(err, refused) {
		t.Errorf("the session that dials: %v", err)
	}
	c, leave := join(t, &pool, with("1"), 0)
	leave()
	if c.closes != 1 {
		t.Errorf("the next connection was closed %d times", c.closes)
	}
}

func TestDeclare(t *testing.T) {
	for _, test := range []struct {
		option             string
		own, shared, lacks int
		rejected           bool
	}{
		{option: "", own: 1},
		{option: "0", own: 1},
		{option: "3", shared: 3, lacks: 2},
		{option: "-1", own: 1, rejected: true},
		{option: "10001", own: 1, rejected: true},
	} {
		g := driver.Guarantees{Connections: 1}
		err := Declare(&g, with(test.option), "x", driver.CapabilityAbandon)
		if (err != nil) != test.rejected || g.Connections != test.own || g.SharedConnections != test.shared || len(g.Lacks) != test.lacks {
			t.Errorf("connections=%s: %+v, %v", test.option, g, err)
		}
	}
}
