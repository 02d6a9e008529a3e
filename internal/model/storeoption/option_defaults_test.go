package storeoption

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// night is an experiment with one run. `recorded` and `set` are the members of JSON objects.
type night struct {
	store         string
	nodes         int
	recorded, set string
}

type nights []night

func (n nights) Experiments(ctx context.Context, ids ...int64) ([]record.Experiment, error) {
	return []record.Experiment{{Plan: []byte(`{"runs":[{"options":{` + n[ids[0]].set + `}}]}`)}}, ctx.Err()
}

func (n nights) runs() (runs []record.Run) {
	for i, one := range n {
		id := int64(i)
		setup := []byte(`{"options":{` + one.recorded + `}}`)
		runs = append(runs, record.Run{ID: id, Experiment: id, StartedAt: time.Unix(id, 0), Store: one.store, Nodes: one.nodes, Setup: setup})
	}
	return runs
}

func TestAnAbsentOptionHasItsDefault(t *testing.T) {
	const five, nine = `"batch":"5"`, `"batch":"9"`
	for _, c := range []struct {
		name  string
		later nights
		want  string
	}{
		{"at its default", nights{{"a", 3, five, ""}}, "5"},
		{"always set", nights{{"a", 3, nine, nine}}, ""},
		{"set at first", nights{{"a", 3, nine, nine}, {"a", 3, five, ""}}, "5"},
		{"the default changes later", nights{{"a", 3, five, ""}, {"a", 3, nine, ""}}, "5"},
		{"the default depends on the nodes", nights{{"a", 1, nine, ""}, {"a", 3, five, ""}}, "5"},
		{"another store", nights{{"b", 3, five, ""}}, ""},
		{"corrupt plan", nights{{"a", 3, five, "?"}}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			all := append(nights{{"a", 3, "", ""}}, c.later...)
			got, err := Implied(t.Context(), all, all.runs())
			if err != nil || got[0]["option.batch"] != c.want || len(got) > 1 {
				t.Errorf("got %v, %v; want %q for the first run only", got, err, c.want)
			}
		})
	}
}

func TestAFailedReadIsReported(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	all := nights{{"a", 3, "", ""}, {"a", 3, `"batch":"5"`, ""}}
	_, err := Implied(ctx, all, all.runs())
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
