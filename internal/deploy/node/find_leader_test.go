package node

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestLeaderWithoutProbes(t *testing.T) {
	type finder = func(context.Context, []string) (int, error)
	names := func(endpoint string) finder {
		return func(_ context.Context, endpoints []string) (int, error) {
			return slices.Index(endpoints, endpoint), nil
		}
	}
	calls := 0
	for name, c := range map[string]struct {
		find         finder
		leader, want string
		waits        bool
	}{
		"a running node":         {find: names("c:1"), leader: "c"},
		"a paused node":          {find: names("a:1"), want: "named a, which is down or paused", waits: true},
		"a negative index":       {find: names("d:1"), want: "index -1 for 3 endpoints", waits: true},
		"an index past the last": {find: func(context.Context, []string) (int, error) { return 3, nil }, want: "index 3", waits: true},
		"an error with a secret": {find: func(context.Context, []string) (int, error) { return 0, errors.New("bad hunter2") }, want: "bad (secret)", waits: true},
		"no finder":              {want: "neither LeaderFinder nor Node.Leads"},
		"a stub":                 {find: func(context.Context, []string) (int, error) { return 0, errors.ErrUnsupported }, want: "neither LeaderFinder nor Node.Leads"},
		"the paused node is listed last": {leader: "b", find: func(_ context.Context, endpoints []string) (int, error) {
			return slices.Index(endpoints, "a:1") - 2, nil
		}},
		"a call that hangs is repeated": {leader: "b", find: func(ctx context.Context, _ []string) (int, error) {
			calls++
			if calls == 1 {
				<-ctx.Done()
			}
			return 0, ctx.Err()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cluster := &Cluster{findLeader: c.find, secret: "hunter2"}
				for _, name := range []string{"a", "b", "c"} {
					cluster.nodes = append(cluster.nodes, &member{Name: name, Endpoint: name + ":1", running: true, paused: name == "a"})
				}
				ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
				defer cancel()
				leader, err := cluster.Leader(ctx)
				if leader != c.leader || (err == nil) != (c.want == "") || errors.Is(err, context.DeadlineExceeded) != c.waits {
					t.Fatalf("got %q, %v", leader, err)
				}
				if err != nil && !strings.Contains(err.Error(), c.want) {
					t.Errorf("got %v, want %q", err, c.want)
				}
			})
		})
	}
}
