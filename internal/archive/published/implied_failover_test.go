package published_test

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestNoFailover(t *testing.T) {
	for name, c := range map[string]struct {
		store                    string
		nodes                    int
		external, declared, want bool
	}{
		"declared":                    {store: "postgres", nodes: 3, declared: true, want: true},
		"undeclared":                  {store: "postgres", nodes: 3},
		"Redis of an earlier release": {store: "redis/old", nodes: 3, want: true},
		"Redis without replicas":      {store: "redis", nodes: 1},
		"an existing Redis":           {store: "redis", nodes: 3, external: true},
	} {
		var r record.Run
		r.Store = c.store
		r.Nodes = c.nodes
		got := published.NoFailover(&r, &driver.Setup{External: c.external}, &driver.Guarantees{NoFailover: c.declared})
		if got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
