package engine

import (
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestExclusion(t *testing.T) {
	for name, c := range map[string]struct {
		released, expired, failed bool
		lock                      string
		token                     int64
		want                      record.Result
	}{
		"in turn":                {released: true, lock: "a", token: 6, want: record.Held},
		"another lock":           {lock: "b", token: 1, want: record.Held},
		"two holders":            {lock: "a", token: 6, want: record.Violated},
		"overtaken":              {released: true, lock: "a", token: 4, want: record.Violated},
		"after an expiry":        {expired: true, lock: "a", token: 6, want: record.Undecided},
		"after a failed release": {failed: true, lock: "a", token: 6, want: record.Undecided},
	} {
		x := &exclusion{locks: map[string]holder{}}
		x.acquired("a", 0, 5)
		if c.released {
			x.releasing("a")
		}
		if c.failed {
			x.releaseFailed()
		}
		x.acquired(c.lock, 1, c.token)
		if got := x.verdict(c.expired, true); got.Result != c.want || got.Checked != 2 {
			t.Errorf("%s: %+v, want %s", name, got, c.want)
		}
	}
}
